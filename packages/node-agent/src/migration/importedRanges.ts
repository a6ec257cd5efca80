/** Makes the subnets of a host's old allocator its ranges when an import begins, and drops them when it is undone. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { type Cidr, overlaps, prefixOf } from '@hedgerow/core/address';
import { isRangeInUse, ownRanges } from '@hedgerow/core/internal/cluster';
import { namedRangesIn } from '@hedgerow/core/internal/pool';
import { hostOf } from '../containers/feature.ts';
import type { MigrationStep } from '../contract/migrations.ts';
import {
  importedRangesNote,
  loadImportedRanges,
  loadNamedRanges,
  parseRangeOption,
} from '../member/runtime/namedRanges.ts';
import type { Parts } from '../member/runtime/parts.ts';

/** Returns the imported ranges after a valid step, or undefined if the step changes none. Codes: `bad-option`, and those of the store. */
export function importedRangesAfter(
  parts: Parts,
  step: MigrationStep,
): Result<readonly Cidr[] | undefined> {
  const { state } = parts.shell;
  const pool = state.pools.get(step.pool);
  if (pool === undefined || state.namedRanges === undefined) return ok(undefined);
  const before = loadImportedRanges(parts.state);
  if (!before.ok) return before;
  if (step.step === 'undo') {
    const returned = namedRangesIn(pool, before.value);
    const isReturned = (range: Cidr): boolean =>
      returned.includes(range) &&
      step.range.some((each) => overlaps(prefixOf(each), prefixOf(range)));
    return ok(
      before.value.some(isReturned) ? before.value.filter((each) => !isReturned(each)) : undefined,
    );
  }
  const parsed = parseRangeOption(step.step === 'begin' ? step.subnets : []);
  if (!parsed.ok) return parsed;
  const subnets = namedRangesIn(pool, parsed.value);
  if (subnets.length === 0) return ok(undefined);
  const option = parseRangeOption(parts.options.ranges);
  const configured = namedRangesIn(pool, option.ok ? option.value : []);
  const unnamed = subnets.find((each) => !configured.includes(each));
  if (configured.length > 0 && unnamed !== undefined)
    return refuse(
      'bad-option',
      `The old allocator has ${unnamed}, but this host takes only ${configured.join(', ')} of pool ${pool.name}. Add ${unnamed} to the option "range", and restart the agent. Nothing was changed.`,
    );
  // Keep the ranges that the host's other networks use already.
  const inUse = ownRanges(state)
    .filter((range) => range.pool === pool.name)
    .map(({ prefix }) => prefix)
    .filter((prefix) => isRangeInUse(state, { pool: pool.name, prefix }));
  return ok([...new Set([...before.value, ...inUse, ...subnets])]);
}

/** Stores the result of `importedRangesAfter`, and applies it. Codes: those of the store. */
export function storeImportedRanges(
  parts: Parts,
  ranges: readonly Cidr[] | undefined,
): Result<void> {
  if (ranges === undefined) return ok(undefined);
  const stored = parts.state.store.putNotes({
    [importedRangesNote]: ranges.join(' ') || undefined,
  });
  if (!stored.ok) return stored;
  const named = loadNamedRanges(parts, hostOf(parts)?.pools ?? []);
  if (!named.ok) return named;
  parts.shell.dispatch({ type: 'namedRanges', ranges: named.value });
  hostOf(parts)?.poolFiles.write();
  return ok(undefined);
}
