/** L19: a member that asks for a range gets a free one, even if its owner is off. */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import { overlapSize } from '../../cluster/blocks/index.ts';
import { demandOf, isDemand } from '../../cluster/contract/index.ts';
import { unusablePrefixes } from '../../cluster/state/index.ts';
import { ofUse } from '../../estate/index.ts';
import { hasHostRanges } from '../../pool/pool.ts';
import type { Pool } from '../../pool/types.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { excusesDoubleGrant, givesWhatIsThere, hasNoGuardians } from '../truth/index.ts';
import { isOutsideNamedRanges } from './hostRanges.ts';
import { isHealthy, maxRequestGapMs, recoveryGraceMs } from './notStarved.ts';
import { isOutsideZone } from './outsideZone.ts';
import { hasGuardiansUp } from './requestServed.ts';

/** A block must open within this time, so that a call that waits 10 s can still pin it. Milliseconds. */
const rangeTimeoutMs = 9_000;

/** A series of requests of one node, during which it opened no block and the same owners had free ranges. */
interface Wait {
  readonly sinceMs: number;
  readonly lastMs: number;
  readonly openCount: number;
  readonly owners: readonly Machine[];
}

/** Checks each wait for a range, once the faults have ended. Dead members stay dead. */
export function freeRangeWithinReach(): Checker {
  const waits = new Map<string, Wait>();
  return {
    invariant: 'L19',
    says: 'a member that asks for a range gets a free one within 10 s, even if its owner is off',
    stepped(node, input) {
      const { nowMs, healedAtMs = Number.POSITIVE_INFINITY } = node.cluster;
      if (!isDemand(input) || nowMs - healedAtMs < recoveryGraceMs) return undefined;
      const { requested, excluded = [] } = demandOf(input);
      const pool = node.state?.pools.get(input.pool);
      if (requested !== undefined || pool === undefined || !mayGetRange(node, pool))
        return undefined;
      const key = `${node.name} ${pool.name}`;
      const openCount = countOpenBlocks(node, pool);
      const owners = node.cluster.nodes.filter((each) => hasFreeRange(each, node, pool, excluded));
      const previous = waits.get(key);
      const steadyOwners = owners.filter((each) => previous?.owners.includes(each));
      const isSameWait =
        previous?.openCount === openCount &&
        nowMs - previous.lastMs <= maxRequestGapMs &&
        steadyOwners.length > 0;
      const sinceMs = isSameWait ? previous.sinceMs : nowMs;
      waits.set(key, {
        sinceMs,
        lastMs: nowMs,
        openCount,
        owners: isSameWait ? steadyOwners : owners,
      });
      if (nowMs - sinceMs < rangeTimeoutMs) return undefined;
      return `${node.name} waits for a range of ${pool.name}, and ${steadyOwners[0]?.name} has a free one`;
    },
  };
}

function countOpenBlocks({ state }: Machine, { name }: Pool): number {
  return [...(state?.blocks.values() ?? [])].filter(({ pool }) => pool === name).length;
}

/** True for a healthy node that takes ranges of the pool, needs one, and is not restricted by its configuration. */
function mayGetRange(node: Machine, pool: Pool): boolean {
  const { cluster, member, program, state } = node;
  if (!state?.wanted.has(pool.name) || (program === undefined && !hasHostRanges(pool)))
    return false;
  if (!isHealthy(node) || hasNoGuardians(cluster, member)) return false;
  if (pool.quota !== undefined || state.explicitTuning.quota !== undefined) return false;
  if (isOutsideZone(node, pool.name) || isOutsideNamedRanges(node, pool.name)) return false;
  return state.fences.get(pool.name) === undefined;
}

/** True if the owner's register has reserve that the requester could use, and the owner or its guardians can write. */
function hasFreeRange(
  owner: Machine,
  requester: Machine,
  pool: Pool,
  excluded: readonly Cidr[],
): boolean {
  const { cluster, member } = owner;
  const isGuarded = cluster.registers.setsOf(member).length > 0;
  const mayWrite = owner.isUp ? isHealthy(owner) : isGuarded && hasGuardiansUp(owner);
  if (!mayWrite || givesWhatIsThere(cluster, member, requester.member)) return false;
  const withheld = [owner, requester].flatMap(({ state }) =>
    state ? unusablePrefixes(state, pool.name) : [],
  );
  const usable = usableBlocks(bookPool(pool), [...excluded.map(prefixOf), ...withheld]);
  const holdings = cluster.registers.of(member)[0]?.holdings ?? [];
  return ofUse(holdings, pool.name, 'reserve').some(
    ({ prefix }) =>
      overlapSize(prefixOf(prefix), usable) > 0n &&
      !cluster.givenUp.hasAll(member, { pool: pool.name, prefix }) &&
      !excusesDoubleGrant(cluster, 'L19', { pool: pool.name, prefix }),
  );
}
