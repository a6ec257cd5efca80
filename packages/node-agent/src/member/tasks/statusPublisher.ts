/** Reports the agent's status to plugins, event listeners and the journal whenever it may have changed. */

import type { EventEmitter } from 'node:events';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AgentEvents } from '../../contract/agent.ts';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { isAllocatingState } from '../status/allocating.ts';
import { statusOf } from '../status/reports.ts';
import { withKnownHosts } from '../wording/unansweredHosts.ts';

/** Plugins learn of a change in what the agent waits for within this time. Milliseconds. */
const publishDelayMs = 50;
/** The delay after work that rarely changes the status, such as a guardian's vote. Milliseconds. */
const routineDelayMs = 1_000;
/** Reporting takes at most this share of the time. If it is slow, it runs less often. */
const maxTimeShare = 0.05;

/** Creates the task that reports the agent's status to its features, event listeners and the journal. */
export function createStatusPublisher(parts: Parts): Tasks['statusPublisher'] {
  let timer: NodeJS.Timeout | undefined;
  let routineTimer: NodeJS.Timeout | undefined;
  let isStopped = false;
  let delayMs = publishDelayMs;
  const emit = createStatusEvents(parts.events);
  const takeChangedMembers = trackChangedMembers(parts);
  function publish(): void {
    clearTimeout(timer);
    clearTimeout(routineTimer);
    timer = undefined;
    routineTimer = undefined;
    const startMs = performance.now();
    const changedMembers = takeChangedMembers();
    const status = statusOf(parts, changedMembers);
    for (const feature of parts.features) feature.onStatus?.(status);
    emit(status);
    const waiting = withKnownHosts(status.waiting, parts.env.replica.members);
    parts.journal.logChanges({ ...status, waiting }, parts.env.nowMs, changedMembers);
    delayMs = Math.max(publishDelayMs, (performance.now() - startMs) / maxTimeShare);
  }
  return {
    publishNow: publish,
    publishSoon: () => {
      if (!isStopped) timer ??= setTimeout(publish, delayMs);
    },
    publishLater: () => {
      if (!isStopped) routineTimer ??= setTimeout(publish, Math.max(routineDelayMs, delayMs));
    },
    stop: () => {
      // The shell still gets inputs after this task stops. They must not overwrite the final report.
      isStopped = true;
      clearTimeout(timer);
      clearTimeout(routineTimer);
    },
  };
}

/**
 * Returns a function that compares each status with the previous one, and emits the events `state`, `ready` and `full`.
 */
export function createStatusEvents(
  events: Pick<EventEmitter<AgentEvents>, 'emit'>,
): (status: Pick<Status, 'state' | 'pools' | 'waiting'>) => void {
  let last: Status['state'] | undefined;
  const fullPools = new Set<string>();
  return ({ state, pools, waiting }) => {
    const before = last;
    last = state;
    if (state !== before) events.emit('state', state, before);
    if (isAllocatingState(state) && !isAllocatingState(before)) events.emit('ready');
    for (const { name, free } of pools) {
      const spaceWait = waiting.find(({ code, pool }) => code === 'space' && pool === name);
      if (free.committed > 0 || spaceWait === undefined) fullPools.delete(name);
      else if (!fullPools.has(name) && free.reserve === 0) {
        fullPools.add(name);
        events.emit('full', name, spaceWait.message);
      }
    }
  };
}

// The agent computes its status often, and in a large cluster few members change in between. To save time, the status
// that this task reports lists only the members that may have changed.

/**
 * Returns a function to call before each status is computed. That function returns the members that may have changed
 * since its last call, or undefined if any member may have.
 */
function trackChangedMembers({
  shell,
  env,
  events,
}: Parts): () => ReadonlySet<MemberId> | undefined {
  let pendingMembers = new Set<MemberId>();
  /** The authorities at the last call, if the cluster was large. A change of authorities can affect any member. */
  let before: readonly MemberId[] | undefined;
  events.on('members', (members) => {
    for (const { member } of members) pendingMembers.add(member);
  });
  return () => {
    const { peers, pendingDials, refusedDialsAtMs, stayConnectedTo } = shell.state;
    const { current } = env.replica.admissions.authorities;
    const isSame = before === current && stayConnectedTo !== undefined;
    before = stayConnectedTo && current;
    const contacts = [peers, pendingDials, refusedDialsAtMs, stayConnectedTo].flatMap((each) => [
      ...(each?.keys() ?? []),
    ]);
    const watched = new Set([...pendingMembers, ...contacts]);
    pendingMembers = new Set(contacts);
    return isSame ? watched : undefined;
  };
}
