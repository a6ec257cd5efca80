/** Removes the members that no longer hold an entry: those that lost their volume, and those that the list has dropped. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Agent } from '../contract/agent.ts';
import { createForgetter } from '../library/forgetLost.ts';
import { becomeOperator } from '../library/invitation.ts';
import { isLeavingOrRemoved, recordEntryHolders } from '../library/replicas/answer.ts';
import { withLoop } from '../library/replicas/background.ts';
import { clusterAnswers, unanimousMembers } from '../library/replicas/decide.ts';
import type { ClusterAnswer } from '../library/replicas/messages.ts';
import { pollReplicas } from '../library/replicas/poll.ts';
import type { LocalReplica } from '../library/replicas/self.ts';
import type { RunningMember } from '../library/runningMember.ts';
import { reportBug } from '../support/bugs.ts';
import { removeReplica } from './removeReplica.ts';

/** The pause between rounds, in milliseconds. A round polls only while the members differ from the list. */
const roundIntervalMs = 2_000;
/** After this many milliseconds, a leave that has not finished no longer delays the next round. */
const leaveTimeoutMs = 30_000;

/** Starts following the list. Returns the agent, whose `stop` now ends that too. */
export function startReconciling(self: LocalReplica, running: RunningMember): Agent {
  return withLoop(running.agent, (signal) => reconcileLoop(self, running, signal));
}

async function reconcileLoop(
  self: LocalReplica,
  running: RunningMember,
  signal: AbortSignal,
): Promise<void> {
  const { agent } = running;
  const remove = createRemover(running, signal);
  let entryHolders: readonly ClusterAnswer[] | undefined;
  let lastReport = '';
  async function round(): Promise<void> {
    if (entryHolders && supersededMembers(self, agent, entryHolders).length === 0) return;
    if (isLeavingOrRemoved(agent)) return;
    const recordedHolders = self.notes.value.holders;
    const poll = await pollReplicas(self, signal);
    signal.throwIfAborted();
    const sameCluster = clusterAnswers(poll).filter(({ network }) => network === agent.network);
    recordEntryHolders(
      self,
      agent,
      sameCluster.map(({ member }) => member),
    );
    entryHolders = unanimousMembers(poll, agent.network);
    if (entryHolders && knowsAllEntryHolders(agent, entryHolders))
      dropUnadmittedHolders(self, agent, recordedHolders);
    const members = entryHolders ? membersToRemove(self, agent, entryHolders) : [];
    if (members.length === 0) return;
    const outcome = await remove(members);
    const report = outcome.ok
      ? 'removing replicas that hold no entry of `replicas`'
      : `cannot yet remove replicas that hold no entry of \`replicas\`: ${outcome.error.message}`;
    if (report + members !== lastReport)
      self.log[outcome.ok ? 'info' : 'warn']({ members }, report);
    lastReport = report + members;
  }
  while (!signal.aborted) {
    await round().catch((error: unknown) => {
      if (!signal.aborted) reportBug(error);
    });
    await sleep(roundIntervalMs, undefined, { signal }).catch(() => {});
  }
}

/** False for a replica that has just joined, until it has received the list of members. */
function knowsAllEntryHolders(agent: Agent, holders: readonly ClusterAnswer[]): boolean {
  const members = agent.members().map(({ member }) => member);
  return holders.every(({ member }) => members.includes(member));
}

/** Drops those of `recordedHolders` that never joined. One that joins later, with a longer list, must not count as superseded. */
function dropUnadmittedHolders(
  { notes }: LocalReplica,
  agent: Agent,
  recordedHolders: readonly string[],
): void {
  const members = new Set(agent.members().map(({ member }) => member));
  const holders = notes.value.holders.filter(
    (each) => members.has(each) || !recordedHolders.includes(each),
  );
  notes.update({ holders });
}

/** The members that have held an entry, and hold none now. One that never started has no duties, and cannot be forgotten. */
function supersededMembers(
  { notes }: LocalReplica,
  agent: Agent,
  holders: readonly ClusterAnswer[],
): string[] {
  const former = new Set([notes.value, ...holders].flatMap((each) => each.holders));
  for (const { member } of holders) former.delete(member);
  return agent
    .members()
    .filter(({ member, name, isGone }) => former.has(member) && name !== '' && !isGone)
    .map(({ member }) => member);
}

/**
 * The members that this replica must remove. One listed replica removes all that it knows of. A replica that
 * the others never listed, as after an edit that was rolled back, removes itself.
 */
function membersToRemove(
  self: LocalReplica,
  agent: Agent,
  holders: readonly ClusterAnswer[],
): readonly string[] {
  const supersededIds = supersededMembers(self, agent, holders);
  if (chooseRemover(agent, holders, supersededIds) === agent.member) return supersededIds;
  const isListedHolder = holders.some((each) => each.holders.includes(agent.member));
  return supersededIds.filter((member) => member === agent.member && !isListedHolder);
}

/**
 * The first listed replica whose register needs the unreachable members for its quorum, or else the first of all. Only
 * a force-forget restores that quorum, and another replica would see no need for one.
 */
function chooseRemover(
  agent: Agent,
  holders: readonly ClusterAnswer[],
  toRemove: readonly string[],
): string | undefined {
  const members = new Map(agent.members().map((each) => [each.member, each]));
  function staysMember(member: string): boolean {
    const found = members.get(member);
    return found?.isGone === false && (found.connected || !toRemove.includes(member));
  }
  const holderWithoutQuorum = holders.find(({ member }) => {
    const guardians = members.get(member)?.guardians;
    return guardians && guardians.members.filter(staysMember).length < guardians.quorum;
  });
  return (holderWithoutQuorum ?? holders[0])?.member;
}

/** Returns the function that advances the removals. Unreachable members go first, because they would block a leave. */
function createRemover(
  running: RunningMember,
  signal: AbortSignal,
): (members: readonly string[]) => Promise<Result<unknown>> {
  const { agent, membership } = running;
  const forget = createForgetter(running);
  return async (members) => {
    if (agent.pools().some(({ durable }) => durable !== 'only'))
      return refuse(
        'cannot-remove',
        'This cluster has pools for containers, which may still run there. Call remove() once they have stopped.',
      );
    // A minority must remove no member, so look up an arbitrary name to prove a quorum.
    const quorum = await agent.findDurable({ name: agent.member, signal });
    if (!quorum.ok) return quorum;
    const operator = becomeOperator(agent, membership);
    if (!operator.ok) return operator;
    const connected = agent.members().flatMap((each) => (each.connected ? each.member : []));
    const lost = members.filter((member) => !connected.includes(member));
    if (lost.length > 0) return forget(lost);
    const [leaver] = members;
    const leaveSignal = AbortSignal.any([signal, AbortSignal.timeout(leaveTimeoutMs)]);
    return leaver === undefined ? ok(undefined) : removeReplica(agent, leaver, leaveSignal);
  };
}
