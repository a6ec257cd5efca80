/** The status of this node's offline blocks, and of the blocks that forgotten members pin. */
import type { NodeState, Waiting } from '@hedgerow/core/internal/cluster';
import {
  departedPins,
  isDraining,
  isServingOffline,
  isStaticBlock,
  keepsRanges,
  membersBlockingPins,
  offlineBlocksOf,
  offlineValidity,
  pinnedBlocksOf,
  wantedOfflineBlockCount,
} from '@hedgerow/core/internal/cluster';
import { endPinsCommand, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { OfflineStatus, Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';
import { namedMember } from './peers.ts';
import { commandLineName } from './recovery.ts';

type Sources = Pick<Parts, 'env' | 'shell'>;

/** The status of the offline blocks. Empty without `offlineBlocks`. */
export function offlineStatus(sources: Sources): Pick<Status, 'offline'> {
  const { env } = sources;
  const { state } = sources.shell;
  const blocks = offlineBlocksOf(state, env);
  const wantedBlockCount = (name: string): number => {
    const poolBlocks = blocks.filter(({ pool }) => pool === name);
    // A draining node takes no new offline blocks.
    if (isDraining(state)) return poolBlocks.length;
    return (
      wantedOfflineBlockCount(state, name) +
      poolBlocks.filter((each) => isStaticBlock(state, each)).length
    );
  };
  const maxWantedBlocks = Math.max(0, ...[...state.pools.keys()].map(wantedBlockCount));
  if (maxWantedBlocks === 0) return {};
  const pinned = pinnedBlocksOf(state, env);
  const validity =
    blocks.length === 0 ? ({ state: 'unconfirmed' } as const) : offlineValidity(state, env);
  const expires = 'untilMs' in validity && pinned.length === 0;
  const usableState = isServingOffline(state) ? 'in-use' : 'standby';
  return {
    offline: {
      wanted: maxWantedBlocks,
      blocks,
      state: validity.state === 'valid' || pinned.length > 0 ? usableState : validity.state,
      ...(expires && { until: isoTime(validity.untilMs) }),
      ...(state.offline?.isFitted && { isAuto: true }),
      ...(state.offline?.pins && { pinned, ...pinBlockersField(sources) }),
    },
  };
}

/** True if this node chooses its offline blocks automatically, and keeps none in this pool, which allocates. */
export function isTooSmallForOffline(state: NodeState, pool: Pool): boolean {
  // Every range is an offline block, whatever the pool's size.
  if (!state.offline?.isFitted || pool.disabled || keepsRanges(state, pool)) return false;
  return wantedOfflineBlockCount(state, pool.name) === 0;
}

function pinBlockersField({ shell: { state }, env }: Sources): Pick<OfflineStatus, 'pinAwaits'> {
  const members = membersBlockingPins({ state, env });
  const awaitedNames = members.map((member) => commandLineName(env.replica.members, member));
  return awaitedNames.length === 0 ? {} : { pinAwaits: awaitedNames };
}

/** The forgotten members that still pin blocks. */
export function pinStatus(sources: Sources): Pick<Status, 'pins'> {
  const { env } = sources;
  const pins = departedPins(env).map(({ member, blocks }) => ({
    ...namedMember(env, member),
    blocks,
    command: releasePinsCommand(sources, member),
  }));
  return pins.length === 0 ? {} : { pins };
}

/** Returns the command that frees a forgotten member's addresses, in the form that works on this node. */
export function releasePinsCommand(
  { shell, env }: Pick<Sources, 'shell' | 'env'>,
  forgotten: string,
): string {
  const { members, admissions } = env.replica;
  const needsKey = !admissions.mayOrder(shell.state.member);
  return endPinsCommand(commandLineName(members, forgotten), needsKey);
}

/** True for the id of a forgotten member that has pinned blocks. */
export function isDepartedWithPins({ replica }: Sources['env'], text: string): boolean {
  return Boolean(replica.pins.of(text)?.blocks.length) && replica.registers.isGone(text);
}

/** Reports why a starting node cannot use its offline blocks: they have expired, or its clock is behind. */
export function waitingForOffline({ shell: { state }, env }: Sources): readonly Waiting[] {
  if (state.booted || offlineBlocksOf(state, env).length === 0) return [];
  if (pinnedBlocksOf(state, env).length > 0) return [];
  const validity = offlineValidity(state, env);
  if (validity.state === 'expired')
    return [waiting('start', 'offline-expired', { time: isoTime(validity.untilMs) })];
  if (validity.state !== 'clock-behind') return [];
  return [waiting('start', 'offline-clock', { time: isoTime(validity.seenAtMs) })];
}

/** The latest time that a `Date` can hold. A very long hold-down ends after it. */
const maxDateMs = 8.64e15;

function isoTime(ms: number): string {
  return new Date(Math.min(ms, maxDateMs)).toISOString().replace(/\.\d+Z$/, 'Z');
}
