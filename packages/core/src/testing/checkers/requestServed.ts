/**
 * Checks that the block of a free, requested address reaches any node within the plugin's wait (part of invariant L8).
 */

import { formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import { allowedEstate, isMovableOfflineBlock } from '../../cluster/blocks/index.ts';
import { demandOf, isDemand } from '../../cluster/contract/index.ts';
import { blockKey, estateOf, isOfflineBlock } from '../../cluster/state/index.ts';
import { containing, type Estate } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { quorumOf } from '../../register/quorum.ts';
import type { Checker, Machine } from '../contract/index.ts';
import {
  excusesDoubleGrant,
  givesWhatIsThere,
  hasNoGuardians,
  recordExcuse,
} from '../truth/index.ts';
import { isOutsideNamedRanges, mustKeepRange } from './hostRanges.ts';
import { blockTimeoutMs, isHealthy, maxRequestGapMs, recoveryGraceMs } from './notStarved.ts';
import { isOutsideZone } from './outsideZone.ts';

/**
 * Checks, once the faults have ended, that the block of a requested address arrives if it is available. A block that is
 * in use, in cooldown, in hold-down or permanently offline is not available.
 */
export function requestServed(): Checker {
  const waits = new Map<string, { readonly sinceMs: number; readonly lastMs: number }>();
  return {
    invariant: 'L8',
    says: 'a container gets a free address that it requests, on any node',
    stepped(node, input) {
      if (!isDemand(input)) return undefined;
      const { requested } = demandOf(input);
      if (requested === undefined) return undefined;
      const { nowMs, healedAtMs = Number.POSITIVE_INFINITY } = node.cluster;
      const pool = node.state?.pools.get(input.pool);
      if (nowMs - healedAtMs < recoveryGraceMs || pool === undefined) return undefined;
      const block = formatPrefix(blockOf(bookPool(pool), prefixOf(requested)));
      const key = `${node.name} ${blockKey(pool.name, block)}`;
      const previousWait = waits.get(key);
      waits.delete(key);
      const location = mayReceiveBlock(node, pool, block)
        ? locateFreeBlock(node, pool, block)
        : undefined;
      if (location === undefined) return undefined;
      const sinceMs =
        previousWait && nowMs - previousWait.lastMs <= maxRequestGapMs
          ? previousWait.sinceMs
          : nowMs;
      waits.set(key, { sinceMs, lastMs: nowMs });
      if (nowMs - sinceMs < blockTimeoutMs) return undefined;
      return `a container on ${node.name} waits without success for ${requested}, and ${location}`;
    },
  };
}

function mayReceiveBlock(node: Machine, pool: Pool, block: Cidr): boolean {
  const { cluster, state, member } = node;
  if (state === undefined || !isHealthy(node) || hasNoGuardians(cluster, member)) return false;
  if (state.blocks.get(blockKey(pool.name, block))?.phase === 'open') return false;
  if (pool.quota !== undefined || state.explicitTuning.quota !== undefined) return false;
  if (isOutsideNamedRanges(node, pool.name, block)) return false;
  if (pool.disabled === true || state.fences.get(pool.name) !== undefined) return false;
  if (isOutsideZone(node, pool.name) && recordExcuse(cluster, 'a pool outside the zone', 'L8'))
    return false;
  return !excusesDoubleGrant(cluster, 'L8', { pool: pool.name, prefix: block });
}

/** Describes which node has the block, for a violation message. Undefined if the block could not move to `node`. */
function locateFreeBlock(node: Machine, pool: Pool, block: Cidr): string | undefined {
  const { cluster } = node;
  const blockUseIn = (estate: Estate): string | undefined =>
    containing(estate.holdings, pool.name, prefixOf(block))?.use;
  for (const owner of cluster.nodes) {
    const { name, member, state } = owner;
    if (state === undefined) {
      // Skip a block that a census took, although the force-forgotten member's register still lists it.
      if (cluster.givenUp.hasAll(member, { pool: pool.name, prefix: block })) continue;
      const [estate] = cluster.registers.of(member);
      if (estate && blockUseIn(estate) === 'reserve' && hasGuardiansUp(owner))
        return `${name} is down and has it in reserve`;
    } else if (isHealthy(owner) && !givesWhatIsThere(cluster, member, node.member)) {
      const use = blockUseIn(allowedEstate('requested', state, estateOf(state)));
      if (use === 'reserve') return `${name} has it in reserve`;
      if (use === 'committed' && isBlockIdle(owner, pool, block))
        return `${name} has it open and unused`;
    }
  }
  return undefined;
}

function isBlockIdle(node: Machine, { name }: Pool, block: Cidr): boolean {
  const { run, state, cluster } = node;
  const usage = run.stock?.(name, [], cluster.nowMs).find(({ prefix }) => prefix === block);
  if (state === undefined || mustKeepRange(node, { pool: name, prefix: block })) return false;
  if (
    isOfflineBlock(state, name, block) &&
    !isMovableOfflineBlock(state, { pool: name, prefix: block })
  )
    return false;
  return usage?.used === 0 && usage.cooldownMs === 0;
}

/** True if a quorum of the owner's guardians runs. */
export function hasGuardiansUp(owner: Machine): boolean {
  const { cluster, member } = owner;
  if (cluster.liars.has(member) || cluster.nodesOf(member).length > 1) return false;
  return cluster.registers.setsOf(member).every((set) => {
    const guardians = set.members.flatMap((each) => cluster.nodesOf(each.member));
    return guardians.filter(isHealthy).length >= quorumOf(set);
  });
}
