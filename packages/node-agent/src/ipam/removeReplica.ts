/** Removes a replica by whichever of `leave` and `forget` applies, and waits for the outcome. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Agent } from '../contract/agent.ts';
import type { ForgetReport } from '../contract/departures.ts';
import type { IpamRemoval } from '../contract/ipam.ts';
import { refuseAborted } from '../library/errors.ts';
import { createForgetter } from '../library/forgetLost.ts';
import {
  areVotesWithheld,
  awaitsVolumeConfirmation,
  eraseVolumesAdvice,
  movedVolumeAdvice,
  needsAloneOption,
} from '../library/quorumAdvice.ts';
import {
  type AdvanceRemoval,
  findLostReplica,
  refuseAmbiguous,
  waitUntilRemoved,
} from '../library/removal.ts';
import type { RunningMember } from '../library/runningMember.ts';
import { nameOrId } from '../support/text.ts';
import { warnProgram } from '../support/warnProgram.ts';

/** Implements `Ipam.remove`. */
export async function removeReplicas(
  running: RunningMember,
  replicas: readonly string[],
  { force, signal }: IpamRemoval,
): Promise<Result<void>> {
  if (signal?.aborted) return refuseAborted();
  if (replicas.length === 0) return refuse('bad-option', 'Name at least one replica to remove.');
  if (force) return removeLostReplicas(running, replicas, signal);
  for (const replica of replicas) {
    const outcome = await removeReplica(running.agent, replica, signal);
    if (!outcome.ok) return outcome;
  }
  return ok(undefined);
}

async function removeLostReplicas(
  running: RunningMember,
  replicas: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Result<void>> {
  const { agent } = running;
  const lost: ForgetReport[] = [];
  for (const replica of replicas) {
    const found = await findLostReplica(agent, replica, signal);
    if (!found.ok) return found;
    lost.push(found.value);
  }
  const precheck = await checkSurvivorsVote(agent, lost, signal);
  if (!precheck.ok) return precheck;
  const members = lost.map(({ member }) => member);
  const forget = createForgetter(running);
  const outcome = await waitUntilRemoved(replicas.join(', '), signal, async () => {
    const forgetProgress = forget(members);
    if (!forgetProgress.ok || forgetProgress.value !== undefined) return forgetProgress;
    const { state, voters = [] } = agent.status().sharedNames ?? {};
    // A name log in the state `lost` recovers at the next import.
    const isDone = state === 'lost' || !voters.some((voter) => members.includes(voter));
    return ok(isDone ? undefined : 'the remaining replicas are recovering the names.');
  });
  if (outcome.ok || outcome.error.code === 'unconfirmed')
    warnProgram(
      running.log,
      'HEDGEROW_FORCED',
      `openIpam: after the forced removal of ${replicas.join(', ')}, ${eraseVolumesAdvice}`,
    );
  return outcome;
}

/** Refuses a forced removal that could never finish, because the remaining replicas do not vote. */
async function checkSurvivorsVote(
  agent: Agent,
  lost: readonly ForgetReport[],
  signal: AbortSignal | undefined,
): Promise<Result<unknown>> {
  const remaining = agent
    .members()
    .filter(({ member, isGone }) => !isGone && !lost.some((each) => each.member === member));
  // A sole survivor needs no vote, and no peer remains that could confirm it.
  if (remaining.length === 1) return ok(undefined);
  if (awaitsVolumeConfirmation(agent)) return refuseNoQuorum('cannot-remove');
  const needsForce = lost.some(({ preview }) => preview?.forceWith.length);
  if (needsForce || !areVotesWithheld(agent)) return ok(undefined);
  // The lookup waits for an election that is under way.
  const quorum = await agent.findDurable({ name: agent.member, signal });
  return !quorum.ok && quorum.error.code === 'not-ready' ? refuseNoQuorum('cannot-remove') : quorum;
}

function refuseNoQuorum(code: 'cannot-remove' | 'not-ready'): Result<never> {
  return refuse(
    code,
    `The running replicas form no quorum. Nothing was changed. ${movedVolumeAdvice}`,
  );
}

/** Removes a replica from a cluster that has a quorum, and waits until the removal is complete. */
export async function removeReplica(
  agent: Agent,
  replica: string,
  signal: AbortSignal | undefined,
): Promise<Result<void>> {
  if (signal?.aborted) return refuseAborted();
  const found = agent.aboutForget(replica);
  if (!found.ok && found.error.code === 'ambiguous')
    return refuseAmbiguous(agent, replica, found.error.message);
  if (!found.ok && found.error.code !== 'self') return found;
  if (found.ok) {
    // Look up an arbitrary name to check for a quorum, without which the removal could not finish.
    const quorum = await agent.findDurable({ name: found.value.member, signal });
    if (!quorum.ok && quorum.error.code === 'not-ready') {
      if (needsAloneOption(agent)) return refuseNoQuorum('not-ready');
      return refuse(
        'not-ready',
        `${quorum.error.message} If those replicas are permanently lost, pass them all to remove() with \`force\`, and ${eraseVolumesAdvice}`,
      );
    }
    if (!quorum.ok) return quorum;
  }
  const step = found.ok ? createRemovalStep(agent, found.value.member) : () => leave(agent);
  return waitUntilRemoved(replica, signal, step);
}

async function leave(agent: Agent): ReturnType<AdvanceRemoval> {
  const { state } = agent.leaving();
  if (state === 'left') return ok(undefined);
  if (
    state === 'no' &&
    agent.members().every(({ member, isGone }) => isGone || member === agent.member)
  )
    return refuse(
      'alone',
      'This is the last replica, so its names would be lost. Add another one first. To end the cluster, close it and delete its state directory.',
    );
  const precheck = state === 'no' ? await checkOthersRunning(agent, agent.member) : ok(undefined);
  if (!precheck.ok) return precheck;
  const report = agent.leave();
  if (!report.ok) return report;
  return ok(report.value.waiting[0]?.message ?? 'it is leaving.');
}

/**
 * Returns the function that advances a member's removal. Each call chooses again between `leave` and `forget`, because
 * the replica may stop during its leave, or only seem connected.
 */
function createRemovalStep(agent: Agent, member: string): AdvanceRemoval {
  let lastOrder: 'leave' | 'forget' | undefined;
  return async () => {
    const report = agent.aboutForget(member);
    if (!report.ok) return report;
    const {
      isGone,
      isConnected,
      preview,
      state,
      message = 'it is being forgotten.',
    } = report.value;
    if (isGone && state !== 'running') return ok(whyStillNeeded(agent, report.value));
    if (lastOrder === 'forget')
      return state === 'refused' ? refuse('cannot-remove', message) : ok(message);
    if (isConnected) {
      if (lastOrder === 'leave') return ok('it is leaving.');
      const sent = await orderLeave(agent, member);
      if (!sent.ok && sent.error.code !== 'not-connected') return sent;
      if (sent.ok) lastOrder = 'leave';
      return ok('it is still connected.');
    }
    if (preview?.contactLeftMs) return ok('it has only just stopped answering.');
    const started = agent.forget(member, {});
    lastOrder = 'forget';
    return started.ok ? ok(message) : started;
  };
}

/**
 * Says what the cluster still needs a departed member for, if anything. A member counts as departed before others have
 * taken over its duties, and the caller must not stop it until they have.
 */
function whyStillNeeded(agent: Agent, { member, isConnected }: ForgetReport): string | undefined {
  if (agent.status().sharedNames?.voters.includes(member)) return 'it still votes.';
  const isGuardian = agent
    .members()
    .some((each) => !each.isGone && each.guardians?.members.includes(member));
  return isConnected && isGuardian ? 'it is still a guardian.' : undefined;
}

async function orderLeave(agent: Agent, member: string): Promise<Result<unknown>> {
  const precheck = await checkOthersRunning(agent, member);
  return precheck.ok ? agent.orderLeave(member) : precheck;
}

/**
 * Checks that the replicas that stay are running. A leave cannot be undone, and they might have no quorum afterwards if
 * one of them is down.
 */
async function checkOthersRunning(agent: Agent, leaver: string): Promise<Result<void>> {
  const nodes = await agent.nodes();
  const down = nodes.filter(({ member, state }) => member !== leaver && state === 'silent');
  if (down.length === 0) return ok(undefined);
  return refuse(
    'cannot-remove',
    `A running replica cannot leave while others are unreachable: ${down.map(nameOrId).join(', ')}. Start or remove those first. Nothing was changed.`,
  );
}
