/** An operator frees an address of the name that it follows. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { bitsOf, formatAddress, parseAddress } from '@hedgerow/core/address';
import { keptAt } from '@hedgerow/core/internal/names';
import type { DroppedName } from '../../contract/addresses.ts';
import type { Parts } from '../runtime/parts.ts';

/** Refusals: `address`, `not-kept`. */
export function dropName({ pools, shell }: Parts, text: string): Result<DroppedName> {
  const parsed = parseAddress(text);
  if (!parsed.ok) return refuse('address', parsed.error.message);
  const address = formatAddress(parsed.value);
  const prefix = `${address}/${bitsOf(parsed.value.family)}`;
  const kept = pools.map(({ name }) => keptAt(shell.state, name, prefix)).find(Boolean);
  if (kept === undefined) {
    const why = 'Only a sticky pool of single-address blocks keeps addresses across nodes.';
    return refuse('not-kept', `${address} does not follow a name, so nothing was changed. ${why}`);
  }
  shell.dispatch({ type: 'dropName', pool: kept.pool, prefix });
  return ok({ address, pool: kept.pool, wasInUse: kept.releasedAtMs === undefined });
}
