/** Shows the names of `durable=only` pools in the reports that also show containers. */
import { ok, type Result } from '@hedgerow/core';
import { type Address, formatAddress, sizeOf } from '@hedgerow/core/address';
import { blockOf, bookPool, explainReserved, reservedReason } from '@hedgerow/core/book';
import type { Pool } from '@hedgerow/core/pool';
import type { AddressDetail } from '../../contract/addresses.ts';
import type {
  AddressPage,
  ClusterAddress,
  ClusterAddressDetail,
  MissingMember,
  PoolTotals,
} from '../../contract/clusterView.ts';
import { sharedHolder, sharedRow } from '../../contract/sharedRows.ts';
import { matchesName } from '../../support/addresses.ts';
import { eachInTurns } from '../../support/turns.ts';
import type { Parts } from '../runtime/parts.ts';
import { durablePools } from '../runtime/poolKinds.ts';
import { namedMember } from '../status/peers.ts';
import { tallyShared } from './sharedCounts.ts';
import { findShared } from './sharedNames.ts';

type Dependencies = Pick<Parts, 'env' | 'sharedNames'>;

/** Returns the entry that marks a report as stale, because no quorum of the name log has confirmed it. */
function noQuorum({ env }: Dependencies): MissingMember {
  return { ...namedMember(env, env.signer.member), reason: 'unconfirmed', stale: true };
}

/** Describes an address from this node's replica of the name log, without asking a quorum. */
export function showShared(
  { sharedNames }: Dependencies,
  pool: Pool,
  address: Address,
): AddressDetail {
  const [selectionPool, text] = [bookPool(pool), formatAddress(address)];
  const block = blockOf(selectionPool, address);
  const reason = reservedReason(selectionPool, block, address);
  const binding = sharedNames.table.byAddress(pool.name, text);
  return {
    address: text,
    pool: pool.name,
    durableOnly: true,
    ...(reason && { reserved: explainReserved(selectionPool, block, reason) }),
    ...(binding && { holder: { ...sharedHolder(binding.name), claim: '', netnsState: 'unknown' } }),
  };
}

/** Like `showShared`, after a read from a quorum. */
export async function showConfirmed(
  parts: Dependencies,
  pool: Pool,
  address: Address,
): Promise<Result<ClusterAddressDetail>> {
  const read = await findShared(parts, {
    pools: [pool.name],
    address: formatAddress(address),
    allowStale: true,
  });
  if (!read.ok) return read;
  return ok({
    ...showShared(parts, pool, address),
    ...(read.value.stale && { missing: noQuorum(parts) }),
  });
}

/**
 * Lists the allocations of `durable=only` pools that match the name filter `text`. Every member stores them all, so the
 * page lists each one once, under this node.
 */
export async function sharedPage(parts: Dependencies, text: string): Promise<Result<AddressPage>> {
  const pools = durablePools(parts).map(({ name }) => name);
  const found = await findShared(parts, { pools, allowStale: true });
  if (!found.ok) return found;
  const node = namedMember(parts.env, parts.env.signer.member);
  const addresses: ClusterAddress[] = [];
  await eachInTurns(found.value.allocations, (allocation) => {
    const row = sharedRow(allocation);
    if (matchesName(row, text)) addresses.push({ ...row, node });
  });
  return ok({ addresses, missing: found.value.stale ? [noQuorum(parts)] : [] });
}

/** The totals of a pool according to this replica. */
export async function sharedTotals(parts: Dependencies, pool: Pool): Promise<PoolTotals> {
  const selectionPool = bookPool(pool);
  const bindings = parts.sharedNames.table.list(pool.name);
  const tally = await tallyShared(pool, bindings);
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
    missing: parts.sharedNames.status()?.state === 'serving' ? [] : [noQuorum(parts)],
  };
}
