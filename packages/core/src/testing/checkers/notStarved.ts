/** L8: a container gets an address if any node has a block to spare, and a pool is called full only if it is. */

import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import { allowedEstate, overlapSize } from '../../cluster/blocks/index.ts';
import { demandOf, isDemand } from '../../cluster/contract/index.ts';
import { estateOf, isOfflineBlock, isSticky, type NodeState } from '../../cluster/state/index.ts';
import { ofUse } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Checker, Machine } from '../contract/index.ts';
import {
  excusesDoubleGrant,
  givesWhatIsThere,
  hasNoGuardians,
  hasNoQuorum,
  recordExcuse,
} from '../truth/index.ts';
import { findRangeInPhase, isOutsideNamedRanges, mustKeepRange } from './hostRanges.ts';
import { isOutsideZone } from './outsideZone.ts';

/** After the last fault, connections and registers get this long to recover. Milliseconds. */
export const recoveryGraceMs = 120_000;
/** The milliseconds within which a block must arrive: the plugin's wait, minus the interval between its attempts. */
export const blockTimeoutMs = 4_500;
/** Block requests at most this far apart belong to one wait. */
export const maxRequestGapMs = 1_100;

/** A series of unserved block requests of one node, and the blocks that were available throughout. */
interface UnservedWait {
  readonly sinceMs: number;
  readonly lastMs: number;
  readonly available: readonly string[];
}

/** Space that its owner could grant. */
interface SpareSpace {
  readonly prefix: Cidr;
  readonly description: string;
}

/**
 * Checks, once the faults have ended, that a waiting container gets an address if one is available. An address in
 * cooldown, in a partly used block, in a range or in an offline block is not available. Nor is one that is kept for a name, while
 * an unused block is in cooldown.
 */
export function noStarvedNode(): Checker {
  const waits = new Map<Machine, Map<string, UnservedWait>>();
  const checkedShortages = new WeakSet<object>();
  let lastReleaseMs = Number.NEGATIVE_INFINITY;
  return {
    invariant: 'L8',
    says: 'a container gets an address if any node has a block to spare',
    claimed: (node) => void waits.delete(node),
    freed({ cluster }) {
      lastReleaseMs = cluster.nowMs;
    },
    stepped(node, input) {
      const { cluster, state } = node;
      const { nowMs, healedAtMs = Number.POSITIVE_INFINITY } = cluster;
      if (nowMs - healedAtMs < recoveryGraceMs || state === undefined) return undefined;
      if (input.type === 'message' && input.message.type === 'stock')
        return nowMs - lastReleaseMs < maxRequestGapMs
          ? undefined
          : checkFullPoolReports(node, state, checkedShortages);
      if (!isDemand(input)) return undefined;
      const { requested, excluded = [] } = demandOf(input);
      if (requested !== undefined) return undefined;
      const waitsByPool = waits.get(node) ?? new Map<string, UnservedWait>();
      waits.set(node, waitsByPool);
      const availableNow = grantableBlocks(node, input.pool, excluded);
      const previousWait = waitsByPool.get(input.pool);
      const stillAvailable =
        previousWait?.available.filter((each) => availableNow.includes(each)) ?? [];
      const isSameWait =
        previousWait !== undefined &&
        nowMs - previousWait.lastMs <= maxRequestGapMs &&
        stillAvailable.length > 0;
      const wait = isSameWait
        ? { ...previousWait, available: stillAvailable }
        : { sinceMs: nowMs, available: availableNow };
      waitsByPool.set(input.pool, { ...wait, lastMs: nowMs });
      if (nowMs - wait.sinceMs < blockTimeoutMs) return undefined;
      return `a container on ${node.name} waits in vain for an address of ${input.pool}, and ${stillAvailable[0]}`;
    },
  };
}

/**
 * Returns the blocks of the pool `name` that could be granted to this node. Returns none if the node still has a free
 * address, or may not receive space.
 */
function grantableBlocks(
  node: Machine,
  name: string,
  excluded: readonly Cidr[],
): readonly string[] {
  const { cluster, state, member, run } = node;
  const pool = state?.pools.get(name);
  if (state === undefined || pool === undefined || !isHealthy(node)) return [];
  if (isOutsideZone(node, name) && recordExcuse(cluster, 'a pool outside the zone', 'L8'))
    return [];
  if (isOutsideNamedRanges(node, name)) return [];
  const doubted = findRangeInPhase(node, name, 'closed');
  if (doubted && excusesDoubleGrant(cluster, 'L8', doubted)) return [];
  if (hasNoGuardians(cluster, member) || state.fences.get(name) !== undefined) return [];
  if (pool.quota !== undefined || state.explicitTuning.quota !== undefined) return [];
  if (run.stock?.(name, excluded, cluster.nowMs).some(({ free }) => free > 0) !== false) return [];
  const donors = cluster.nodes.filter(
    (other) => isHealthy(other) && !givesWhatIsThere(cluster, other.member, member),
  );
  const isAnyBlockInCooldown = donors.some((other) => hasCoolingBlock(other, pool, excluded));
  const spare = donors.flatMap((other) => [
    ...spareReserve(other, pool, excluded),
    ...idleBlocks(other, pool, excluded),
  ]);
  const available = spare.filter(
    ({ prefix }) => !(isAnyBlockInCooldown && isSticky(state, name, prefix)),
  );
  if (available.length === 0 && spare.length > 0)
    cluster.excuse('L8', 'an address that is kept for a name');
  return available.map(({ description }) => description);
}

/** True if the node has an unused block that becomes spare when its cooldown ends. */
function hasCoolingBlock(
  { run, cluster }: Machine,
  pool: Pool,
  excluded: readonly Cidr[],
): boolean {
  const blocks = run.stock?.(pool.name, excluded, cluster.nowMs) ?? [];
  return blocks.some(({ used, free, cooldownMs }) => used === 0 && free > 0 && cooldownMs > 0);
}

/** True for a running, honest member that can write to its register. */
export function isHealthy({ cluster, member, state }: Machine): boolean {
  if (state?.booted !== true || state.quarantined || state.isLeaving) return false;
  if (cluster.liars.has(member) || cluster.nodesOf(member).length > 1) return false;
  return !hasNoQuorum(cluster, member);
}

function spareReserve(
  { name, state, cluster }: Machine,
  pool: Pool,
  excluded: readonly Cidr[],
): readonly SpareSpace[] {
  if (state === undefined) return [];
  const usablePrefixes = usableBlocks(bookPool(pool), excluded.map(prefixOf));
  return ofUse(allowedEstate('requested', state, estateOf(state)).holdings, pool.name, 'reserve')
    .filter(({ prefix }) => overlapSize(prefixOf(prefix), usablePrefixes) > 0n)
    .filter(({ prefix }) => !excusesDoubleGrant(cluster, 'L8', { pool: pool.name, prefix }))
    .map(({ prefix }) => ({ prefix, description: `${name} has ${prefix} in reserve` }));
}

function idleBlocks(node: Machine, pool: Pool, excluded: readonly Cidr[]): readonly SpareSpace[] {
  const { name, state, cluster, run } = node;
  if (state === undefined) return [];
  return (run.stock?.(pool.name, excluded, cluster.nowMs) ?? [])
    .filter(({ used, free, cooldownMs }) => used === 0 && free > 0 && cooldownMs === 0)
    .filter(({ prefix }) => !isOfflineBlock(state, pool.name, prefix))
    .filter(({ prefix }) => !mustKeepRange(node, { pool: pool.name, prefix }))
    .filter(({ prefix }) => !excusesDoubleGrant(cluster, 'L8', { pool: pool.name, prefix }))
    .map(({ prefix }) => ({ prefix, description: `${name} has ${prefix} open and unused` }));
}

function checkFullPoolReports(
  { cluster, name }: Machine,
  state: NodeState,
  checkedShortages: WeakSet<object>,
): string | undefined {
  if (cluster.liars.size > 0) return undefined;
  for (const { pool: poolName, excluded, shortage } of state.searches.values()) {
    const pool = state.pools.get(poolName);
    if (shortage?.kind !== 'full' || checkedShortages.has(shortage) || pool === undefined) continue;
    checkedShortages.add(shortage);
    const other = cluster.nodes
      .filter(isHealthy)
      .find(
        (each) =>
          spareReserve(each, pool, excluded).length > 0 ||
          each.run.stock?.(poolName, excluded, cluster.nowMs).some(({ free }) => free > 0),
      );
    if (other !== undefined)
      return `${name} calls ${poolName} full, and ${other.name} has a free address`;
  }
  return undefined;
}
