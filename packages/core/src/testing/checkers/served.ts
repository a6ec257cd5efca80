/** L2: a request for space succeeds if any reachable member has reserve. */
import { covers, prefixOf, sizeOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { allowedEstate } from '../../cluster/blocks/index.ts';
import { awaitsConfirmation } from '../../cluster/register/index.ts';
import { blockKey, fencedPrefixes, type NodeState } from '../../cluster/state/index.ts';
import { ofUse } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Checker, World } from '../contract/index.ts';
import {
  excusesDoubleGrant,
  givesWhatIsThere,
  hasNoGuardians,
  hasNoQuorum,
  recordExcuse,
} from '../truth/index.ts';
import { isOutsideZone } from './outsideZone.ts';

/**
 * At the end of a run every node requests a block, and may still be waiting only for a valid reason. Byzantine members
 * are exempt: their counters conflict with those of others, which therefore do not trade with them.
 */
export function spaceRequestsServed(): Checker {
  return {
    invariant: 'L2',
    says: 'a request for space succeeds if any reachable member has reserve',
    settled(cluster) {
      for (const node of cluster.nodes) {
        const { state } = node;
        if (state === undefined || state.quarantined || cluster.liars.has(node.member)) continue;
        if (state.isLeaving) continue;
        for (const pool of cluster.poolNames) {
          if (!state.wanted.has(pool) || state.fences.get(pool)?.state === 'open') continue;
          if (isOutsideZone(node, pool) && recordExcuse(cluster, 'a pool outside the zone', 'L2'))
            continue;
          const availableReserveText = describeAvailableReserve(cluster, pool, state);
          if (availableReserveText === undefined || hasNoQuorum(cluster, node.member)) continue;
          if (hasNoGuardians(cluster, node.member) || hasReachedQuota(cluster, state, pool))
            continue;
          if (isUnconfirmedSoleSurvivor(cluster, state, 'L2')) continue;
          return `${node.name} still waits for a block of ${pool}, and ${availableReserveText}`;
        }
      }
      return checkBlocksOpened(cluster);
    },
  };
}

/**
 * True for a starting node without guardians whose other members are all off. It waits for an operator, which the check
 * of the recovery steps (L5) covers.
 */
export function isUnconfirmedSoleSurvivor(
  cluster: World,
  state: NodeState,
  invariant: string,
): boolean {
  if (!awaitsConfirmation(state)) return false;
  if (cluster.nodes.some(({ member, isUp }) => isUp && member !== state.member)) return false;
  cluster.excuse(invariant, 'a starting node that no member can confirm');
  return true;
}

/** True if the node has reached its quota of this pool. */
function hasReachedQuota(
  cluster: World,
  { member, pools, tuning }: NodeState,
  name: string,
): boolean {
  const { prefix, quota = tuning.quota * 100 } = pools.get(name) as Pool;
  const owned = cluster.registers
    .of(member)
    .flatMap(({ holdings }) => holdings)
    .filter(({ pool }) => pool === name)
    .reduce((sum, holding) => sum + Number(sizeOf(prefixOf(holding.prefix))), 0);
  return quota < 100 && owned * 100 >= Number(sizeOf(prefixOf(prefix))) * quota;
}

/** Finds a block that is committed in a register but not open in the run directory, so that no node can use it. */
function checkBlocksOpened(cluster: World): string | undefined {
  for (const { name, member, state } of cluster.nodes) {
    if (state?.booted !== true || state.quarantined || state.isLeaving) continue;
    if (cluster.liars.has(member) || cluster.nodesOf(member).length > 1) continue;
    for (const { pool, prefix, use } of cluster.registers.of(member)[0]?.holdings ?? []) {
      if (use !== 'committed' || state.blocks.has(blockKey(pool, prefix))) continue;
      if (excusesDoubleGrant(cluster, 'L2', { pool, prefix }) || hasNoQuorum(cluster, member))
        continue;
      return `${prefix} of ${pool} is committed to ${name}, which does not open it`;
    }
  }
  return undefined;
}

function describeAvailableReserve(
  cluster: World,
  pool: string,
  requester: NodeState,
): string | undefined {
  for (const { name, member, state } of cluster.nodes) {
    if (state === undefined || state.quarantined || cluster.liars.has(member)) continue;
    if (state.isLeaving) continue;
    // Do not count addresses that are kept for sticky names as reserve. Their owner grants them only when a container
    // keeps waiting for an address.
    const reserve = cluster.registers
      .of(member)
      .flatMap((estate) =>
        ofUse(allowedEstate('automatic', state, estate).holdings, pool, 'reserve'),
      )
      .filter(
        ({ prefix }) =>
          !areAllAddressesSticky(state, pool, prefix) && !isFenced(requester, pool, prefix),
      )
      .find(
        ({ prefix }) =>
          !hasOrphanedAllocations(state, prefix) &&
          !excusesDoubleGrant(cluster, 'L2', { pool, prefix }),
      );
    if (reserve === undefined || hasNoQuorum(cluster, member)) continue;
    if (!givesWhatIsThere(cluster, member, requester.member))
      return `${name} has ${reserve.prefix} in reserve`;
  }
  return undefined;
}

/**
 * True if every address of the prefix is kept for a sticky name. The checker computes this itself, because a bug in the
 * reducer's filter could otherwise hide available reserve from it.
 */
function areAllAddressesSticky({ names }: NodeState, pool: string, prefix: Cidr): boolean {
  const bindings = [...(names?.kept.values() ?? [])].filter(
    (each) => each.pool === pool && covers(prefixOf(prefix), prefixOf(each.prefix)),
  );
  return bindings.length >= sizeOf(prefixOf(prefix));
}

/** True if the node must not allocate any address of the prefix, because an ended migration still holds them. */
function isFenced(state: NodeState, pool: string, prefix: Cidr): boolean {
  return fencedPrefixes(state, pool).some((fenced) => covers(fenced, prefixOf(prefix)));
}

/** True if containers of an earlier membership on this machine hold the whole prefix: see the alarm `strays`. */
function hasOrphanedAllocations({ blocks }: NodeState, prefix: Cidr): boolean {
  return [...blocks.values()].some(
    (block) =>
      block.phase === 'lost' && block.used > 0 && covers(prefixOf(block.prefix), prefixOf(prefix)),
  );
}
