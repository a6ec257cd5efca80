/** What the agent tells plugins about its ability to allocate. */
import { prefixOf } from '@hedgerow/core/address';
import { exclusionsHash } from '@hedgerow/core/internal/claims';
import {
  areBlocksConfirmed,
  isIsolated,
  type NodeState,
  pinnedBlocksOf,
} from '@hedgerow/core/internal/cluster';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { isAllocatingState } from '../../member/status/allocating.ts';
import { removalAdvice } from '../../member/status/recovery.ts';
import { isCausedByOutage, isUnansweredDial } from '../../support/outage.ts';
import type { Readiness } from '../rundir/index.ts';
import { missingHostsText, waitsForHosts } from './missingHosts.ts';

const noContainersReason =
  'it serves no containers: name another pool, or allocate with `hedgerow addr add`';

/**
 * Builds a pool's entry in agent.json. It says whether the node is ready without an open block, and why the latest
 * search for space found none.
 */
function poolReadinessEntry(state: NodeState, pool: string): Readiness['pools'][string] {
  const { quarantined, isLeaving, small, onDemand, searches } = state;
  if (quarantined || isLeaving) return {};
  const isOnDemand = small.has(pool) === true || onDemand.has(pool) === true;
  const onDemandField = isOnDemand ? { isOnDemand } : {};
  const { shortage, excluded = [] } =
    [...searches.values()]
      .filter((search) => search.pool === pool)
      .sort((a, b) => a.requestedAtMs - b.requestedAtMs)
      .at(-1) ?? {};
  if (shortage === undefined) return onDemandField;
  const requestId = exclusionsHash(excluded.map(prefixOf));
  return {
    ...onDemandField,
    shortage: { kind: shortage.kind, checkedMs: shortage.checkedWallMs, wish: requestId },
  };
}

/** What the node waits for, apart from space. `outage` replaces the entries that it explains. */
function waitingReasonsOf(
  { state, waiting }: Status,
  outage: string | undefined,
): readonly string[] {
  const entries = waiting.filter(({ code }) => code !== 'space');
  const stateReasons = isAllocatingState(state) ? [] : [state];
  if (outage === undefined) return [...stateReasons, ...entries.map(({ message }) => message)];
  const others = entries.filter((each) => !isUnansweredDial(each) && !isCausedByOutage(each));
  return [
    ...(state === 'joining' ? [] : stateReasons),
    outage,
    ...others.map(({ message }) => message),
  ];
}

/** What agent.json tells plugins. */
export function readinessOf(
  parts: Pick<Parts, 'audience' | 'blocks' | 'env' | 'options' | 'shell' | 'tasks' | 'transport'>,
  status: Status,
): Readiness {
  const { env, shell } = parts;
  const { allocationLeftMs } = parts.tasks.isolation;
  const outage = missingHostsText(status, env.replica.members, (lost) =>
    removalAdvice(parts, lost),
  );
  const pools: Record<string, Readiness['pools'][string]> = {};
  const alarms = status.alarms.map(({ message }) => message);
  // A quarantined node gets no more space, so the plugin's error must name the alarms.
  const quarantineReason = shell.state.quarantined ? alarms.join('; ') : '';
  for (const { name } of parts.blocks.pools()) {
    const spaceWait = status.waiting.find((each) => each.code === 'space' && each.pool === name);
    const outageReason = spaceWait && waitsForHosts(status.state, spaceWait) ? outage : undefined;
    const reason = quarantineReason || outageReason || spaceWait?.message;
    const isBlocked = spaceWait?.cause === 'no-quorum' || spaceWait?.cause === 'storage';
    const reasonFields =
      reason === undefined ? {} : { reason, ...(isBlocked ? { isBlocked } : {}) };
    pools[name] = { ...reasonFields, ...poolReadinessEntry(shell.state, name) };
  }
  for (const { name } of status.sharedNames?.pools ?? [])
    pools[name] = { isDurableOnly: true, reason: noContainersReason };
  const ready = isAllocatingState(status.state);
  const hasConfirmedBlocks = areBlocksConfirmed(shell.state);
  const offlineUntilMs = shell.state.offline?.untilMs;
  const pinned = pinnedBlocksOf(shell.state, env).map(({ prefix }) => prefix);
  return {
    ready,
    confirmed: hasConfirmedBlocks,
    ...(pinned.length > 0 && { pinned }),
    ...(shell.state.offline?.hasOpenedPins && { isOnPins: true }),
    ...(allocationLeftMs && { leftMs: allocationLeftMs }),
    ...(isIsolated(shell.state) ? { isIsolated: true } : {}),
    ...(offlineUntilMs === undefined ? {} : { offlineUntilMs }),
    reasons: [...alarms, ...waitingReasonsOf(status, outage)],
    pools,
  };
}
