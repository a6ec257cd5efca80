/** Compares the addresses that are live on this host with the claims in the run directory. */
import { type Address, contains, formatPrefix, prefixOf } from '@hedgerow/core/address';
import { blockOf, bookPool, reservedReason } from '@hedgerow/core/book';
import { holderAt, recordPath } from '@hedgerow/core/claims';
import { containing } from '@hedgerow/core/estate';
import type { Pool } from '@hedgerow/core/pool';
import { type AddressesSeen, whereSeen } from '../../host/leaks/index.ts';
import { nodeFiles } from '../../rundir/index.ts';
import { eachInTurns } from '../../support/turns.ts';
import { placeOf } from '../runtime/assemble.ts';
import type { Held } from '../runtime/held.ts';
import type { Parts } from '../runtime/parts.ts';
import { withoutHostsHere } from '../runtime/poolsHere.ts';

/**
 * The live addresses in this node's space that have no claim, by their text. After an incomplete look, those that are held already
 * count as live.
 */
export async function unclaimed(
  parts: Parts,
  { addresses, unseen }: AddressesSeen,
): Promise<ReadonlyMap<string, Held>> {
  const found = new Map<string, Held>();
  const { pools } = parts;
  let withoutHosts: readonly Pool[] | undefined;
  const live = addresses.map((each) => ({ ...each, where: whereSeen(each) }));
  await eachInTurns([...(unseen === undefined ? [] : parts.held), ...live], (each) => {
    const { address, text, where } = each;
    const at = pools.findIndex(({ prefix }) => contains(prefixOf(prefix), address));
    const pool = pools[at];
    if (pool === undefined || !needsHold(parts, pool, address)) return;
    withoutHosts ??= withoutHostsHere({ ...parts, pools }, [], []);
    // Gateways, hosts and exclusions are never allocated. An operator may widen the ranges at any time.
    const book = bookPool(withoutHosts[at] ?? pool);
    if (
      (reservedReason(book, blockOf(book, address), address) ?? 'outside-range') === 'outside-range'
    )
      found.set(text, { pool: pool.name, address, text, where });
  });
  return found;
}

function needsHold(parts: Parts, pool: Pool, address: Address): boolean {
  const block = blockOf(bookPool(pool), address);
  const holding = containing(parts.shell.state.register.value.estate.holdings, pool.name, block);
  // An address that is promised to another node belongs to a VM that runs on both.
  if (holding === undefined || holding.promisedTo !== undefined) return false;
  // A claim in the reserve is left from an earlier member of this machine, and does not keep the block here.
  const { phase } = parts.shell.state.blocks.get(`${pool.name} ${formatPrefix(block)}`) ?? {};
  if (holding.use === 'reserve' && phase === 'lost') return true;
  const place = placeOf(parts);
  const holder = holderAt(nodeFiles, place, { pool: pool.name, block, address });
  if (holder === undefined) return true;
  // The next sweep releases an entry without a record.
  return typeof nodeFiles.lstat(recordPath(place, holder.attachment, holder.claim)) === 'string';
}
