/**
 * Keeps the listed peers of `openRanges` from founding a second cluster beside the unlisted ones. They cannot ask a peer
 * that the list lacks, so that peer polls them while none of them answers it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isLargeCluster } from '@hedgerow/core/internal/cluster';
import type { Agent } from '../contract/agent.ts';
import { createInviter, isLeavingOrRemoved } from '../library/replicas/answer.ts';
import { withLoop } from '../library/replicas/background.ts';
import { clusterAnswers } from '../library/replicas/decide.ts';
import type { PollResults } from '../library/replicas/messages.ts';
import { pollReplicas } from '../library/replicas/poll.ts';
import type { LocalReplica } from '../library/replicas/self.ts';
import type { RunningMember } from '../library/runningMember.ts';
import { reportBug } from '../support/bugs.ts';
import { warnProgram } from '../support/warnProgram.ts';

/** The pause between rounds, in milliseconds. It must be well below the founding delay. */
const roundIntervalMs = 1_500;
/** Ends a poll of a host that drops packets, whose retransmissions would soon be rarer than the founding delay. */
const pollTimeoutMs = 5_000;
/** In a large cluster, a peer need not be connected to a listed one that runs. It then polls only this often. */
const recheckIntervalMs = 30_000;

/** Starts offering this peer's cluster to empty listed peers. Returns the agent, whose `stop` now ends that too. */
export function startOffering(self: LocalReplica, running: RunningMember): Agent {
  return withLoop(running.agent, (signal) => offerLoop(self, running, signal));
}

async function offerLoop(
  self: LocalReplica,
  running: RunningMember,
  signal: AbortSignal,
): Promise<void> {
  const { agent } = running;
  const { shell } = running.parts;
  const invite = createInviter(self);
  let listedMembers: readonly string[] = [];
  let recheckAtMs = 0;
  let hasWarned = false;
  const isConnectedToList = (): boolean =>
    listedMembers.some((member) => shell.state.peers.get(member)?.connected);

  /** After a power cut, a connection seems open for far longer than the founding delay, so only an answer counts. */
  async function doesListAnswer(): Promise<boolean> {
    const member = listedMembers.find((each) => shell.state.peers.get(each)?.connected);
    return member !== undefined && (await agent.askRoutes(member)) !== undefined;
  }

  async function round(): Promise<void> {
    if (performance.now() < recheckAtMs || (await doesListAnswer())) return;
    if (self.notes.value.isFounding || isLeavingOrRemoved(agent)) return;
    const timeout = AbortSignal.timeout(pollTimeoutMs);
    const poll = await pollReplicas(self, AbortSignal.any([signal, timeout]), { offer: {} });
    signal.throwIfAborted();
    const clusters = clusterAnswers(poll);
    listedMembers = clusters.flatMap((each) => (each.network === agent.network ? each.member : []));
    if (clusters.length === 0) {
      // Each invitation is a row in the database, so create one only for a peer that needs it.
      if (hasEmptyEntry(poll)) await pollReplicas(self, signal, { offer: invite(running) });
      return;
    }
    const isOtherCluster = listedMembers.length === 0;
    if (isOtherCluster && !hasWarned) warnOfOtherCluster(running);
    hasWarned = isOtherCluster;
    if (isOtherCluster || (isLargeCluster(shell.state) && !isConnectedToList()))
      recheckAtMs = performance.now() + recheckIntervalMs;
  }

  while (!signal.aborted && !self.entries.includes(self.notes.value.entry ?? '')) {
    await round().catch((error: unknown) => {
      if (!signal.aborted) reportBug(error);
    });
    await sleep(roundIntervalMs, undefined, { signal }).catch(() => {});
  }
}

function hasEmptyEntry(poll: PollResults): boolean {
  return [...poll.values()].some((answer) => answer.ok && answer.value.isEmpty);
}

function warnOfOtherCluster({ log }: RunningMember): void {
  warnProgram(
    log,
    'HEDGEROW_OTHER_CLUSTER',
    'openRanges: the peers in `replicas` belong to another cluster than this peer, so both clusters can have the same ranges. Stop the peers of the wrong one, and erase their `stateDir`.',
  );
}
