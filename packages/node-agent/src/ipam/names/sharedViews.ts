/** Shows the names of `durable=only` pools in the reports that also show containers. */
import { ok, type Result } from '@hedgerow/core';
import { type Address, formatAddress, sizeOf } from '@hedgerow/core/address';
import { blockOf, bookPool, explainReserved, reservedReason } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressDetail } from '../../contract/addresses.ts';
import type {
  AddressPage,
  ClusterAddress,
  ClusterAddressDetail,
  MissingMember,
  PoolTotals,
} from '../../contract/clusterView.ts';
import { durableNameHolderFields, durableOnlyAddressRow } from '../../contract/sharedRows.ts';
import type { DurablePoolViews } from '../../member/addresses/durablePoolViews.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { durablePools } from '../../member/runtime/poolKinds.ts';
import { namedMember } from '../../member/status/peers.ts';
import { matchesName } from '../../support/addresses.ts';
import { eachInTurns } from '../../support/turns.ts';
import { sharedNamesOf } from '../state.ts';
import { findDurableOnly } from './methods.ts';
import { countUnallocated, durableOnlyPoolCounts } from './sharedCounts.ts';

type Dependencies = Pick<Parts, 'audience' | 'env' | 'features'>;

/** What the member's reports read from the name log. */
export function nameLogViews(parts: Dependencies): DurablePoolViews {
  return {
    nameCount: (pool) => sharedNamesOf(parts).table.count(pool),
    nameAt: (pool, address) => sharedNamesOf(parts).table.byAddress(pool, address)?.name,
    show: (pool, address) => showDurableOnlyAddress(parts, pool, address),
    showConfirmed: (pool, address) => showConfirmedAddress(parts, pool, address),
    page: (text) => durableOnlyNamesPage(parts, text),
    counts: () => durableOnlyPoolCounts(parts),
    totals: (pool) => durableOnlyTotals(parts, pool),
  };
}

/** Returns the entry that marks a report as stale, because no quorum of the name log has confirmed it. */
function noQuorumMarker({ env }: Dependencies): MissingMember {
  return { ...namedMember(env, env.signer.member), reason: 'unconfirmed', stale: true };
}

/** Describes an address from this node's replica of the name log, without asking a quorum. */
function showDurableOnlyAddress(parts: Dependencies, pool: Pool, address: Address): AddressDetail {
  const [selectionPool, text] = [bookPool(pool), formatAddress(address)];
  const block = blockOf(selectionPool, address);
  const reason = reservedReason(selectionPool, block, address);
  const binding = sharedNamesOf(parts).table.byAddress(pool.name, text);
  return {
    address: text,
    pool: pool.name,
    durableOnly: true,
    ...(reason && { reserved: explainReserved(selectionPool, block, reason) }),
    ...(binding && {
      holder: { ...durableNameHolderFields(binding.name), claim: '', netnsState: 'unknown' },
    }),
  };
}

/** Like `showDurableOnlyAddress`, after a read from a quorum. */
async function showConfirmedAddress(
  parts: Dependencies,
  pool: Pool,
  address: Address,
): Promise<Result<ClusterAddressDetail>> {
  const lookupResult = await findDurableOnly(parts, {
    pools: [pool.name],
    address: formatAddress(address),
    allowStale: true,
  });
  if (!lookupResult.ok) return lookupResult;
  return ok({
    ...showDurableOnlyAddress(parts, pool, address),
    ...(lookupResult.value.stale && { missing: noQuorumMarker(parts) }),
  });
}

/**
 * Lists the allocations of `durable=only` pools that match the name filter `text`. Every member stores them all, so the
 * page lists each one once, under this node.
 */
async function durableOnlyNamesPage(
  parts: Dependencies,
  text: string,
): Promise<Result<AddressPage>> {
  const pools = durablePools(parts).map(({ name }) => name);
  const found = await findDurableOnly(parts, { pools, allowStale: true });
  if (!found.ok) return found;
  const node = namedMember(parts.env, parts.env.signer.member);
  const addresses: ClusterAddress[] = [];
  await eachInTurns(found.value.allocations, (allocation) => {
    const row = durableOnlyAddressRow(allocation);
    if (matchesName(row, text)) addresses.push({ ...row, node });
  });
  return ok({ addresses, missing: found.value.stale ? [noQuorumMarker(parts)] : [] });
}

/** The totals of a pool according to this replica. */
async function durableOnlyTotals(parts: Dependencies, pool: Pool): Promise<PoolTotals> {
  const selectionPool = bookPool(pool);
  const bindings = sharedNamesOf(parts).table.list(pool.name);
  const tally = await countUnallocated(pool, bindings);
  const free = tally.free + tally.static;
  const size = sizeOf(selectionPool.prefix);
  return {
    pool: pool.name,
    size: `${size}`,
    inUse: `${bindings.length}`,
    kept: '0',
    cooldown: '0',
    heldDown: '0',
    withheld: `${tally.withheld}`,
    free: `${free}`,
    neverAllocatable: `${size - free - tally.withheld - BigInt(bindings.length)}`,
    unknown: '0',
    missing: sharedNamesOf(parts).status()?.state === 'serving' ? [] : [noQuorumMarker(parts)],
  };
}
