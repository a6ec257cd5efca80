/** Ends a membership: this peer leaves, or it removes others that are unreachable. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { minMembersForGuardians } from '@hedgerow/core/internal/cluster';
import { freeingCall, freesRanges } from '@hedgerow/core/internal/ranges';
import type { Agent } from '../contract/agent.ts';
import type { RemovalReport } from '../contract/departures.ts';
import type { MemberReport } from '../contract/members.ts';
import type { RangeRemoval } from '../contract/ranges.ts';
import type { NodeReport } from '../contract/status.ts';
import { refuseAborted } from '../library/errors.ts';
import { createForgetter } from '../library/forgetLost.ts';
import { becomeOperator } from '../library/invitation.ts';
import { findLostReplica, waitUntilRemoved } from '../library/removal.ts';
import { nameOrId } from '../support/text.ts';
import { warnProgram } from '../support/warnProgram.ts';
import { checkActiveMember, checkPeerOpen, type Peer } from './peer.ts';

/** Implements `Ranges.remove`. */
export async function removePeers(
  peer: Peer,
  names: readonly string[],
  options: RangeRemoval,
): Promise<Result<void>> {
  const { force = false, signal } = options;
  const now = freesRanges(options);
  const { agent, membership } = peer;
  if (signal?.aborted) return refuseAborted();
  const members = await findPeers(agent, names, signal);
  if (!members.ok) return members;
  const operator = becomeOperator(agent, membership);
  if (!operator.ok) return operator;
  const forget = createForgetter(peer, { now });
  const freeRanges = createRangeFreer(agent, members.value);
  const removed = await waitUntilRemoved(names.join(', '), signal, async () => {
    const precheck = await checkRemovable(agent, members.value, force);
    if (!precheck.ok || precheck.value !== undefined) return precheck;
    const forgetProgress = forget(members.value);
    if (!forgetProgress.ok || forgetProgress.value !== undefined) return forgetProgress;
    return now ? freeRanges() : ok(undefined);
  });
  if (removed.ok && now) warnOfHoldDown(peer, members.value);
  return removed;
}

/** Names the peers that were removed together with these, and for whose `now` the rest of their space still waits. */
function warnOfHoldDown({ agent, log }: Peer, members: readonly string[]): void {
  for (const member of members) {
    const report = agent.aboutForget(member);
    if (!report.ok) continue;
    const missing =
      report.value.heldDownFor?.filter((each) => !members.includes(each.member)) ?? [];
    if (missing.length === 0) continue;
    const names = missing.map(nameOrId).join(', ');
    const calls = missing.map((each) => freeingCall(each.member)).join(' and ');
    warnProgram(
      log,
      'HEDGEROW_HOLD_DOWN',
      `remove: the known ranges of ${nameOrId(report.value)} are free, but its other space stays in hold-down. It was removed together with ${names}, which may have got some of it. Once nothing there uses any range, call ${calls}.`,
    );
  }
}

async function findPeers(
  agent: Agent,
  names: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Result<readonly string[]>> {
  if (names.length === 0 || names.some((name) => typeof name !== 'string'))
    return refuse('bad-option', 'Pass the name or the id of each peer to remove, as a string.');
  const members: string[] = [];
  for (const name of names) {
    const found = await findLostReplica(agent, name, signal);
    if (!found.ok && found.error.code === 'self')
      return refuse('cannot-remove', 'A peer cannot remove itself. Call leave().');
    if (!found.ok) return found;
    members.push(found.value.member);
  }
  return ok(members);
}

/** Refuses to remove a running peer, or to use force unasked. Returns what the removal must still wait for. */
export async function checkRemovable(
  agent: Agent,
  members: readonly string[],
  force: boolean,
): Promise<Result<string | undefined>> {
  // A departed peer needs no force, although the plan advises it while the reclaim of its space is slow.
  const current: string[] = [];
  let isUnderway = false;
  for (const member of members) {
    const report = agent.aboutForget(member);
    if (!report.ok) return report;
    if (report.value.isGone) continue;
    current.push(member);
    isUnderway ||= report.value.state === 'running';
    if (report.value.isConnected) {
      // After a power cut, the connection seems open until it times out.
      if ((await agent.askNode(member)) === undefined)
        return ok('it has only just stopped answering.');
      return refuse(
        'cannot-remove',
        `${nameOrId(report.value)} is running, so its ranges may be in use. Call leave() on that peer.`,
      );
    }
  }
  const plan = agent.planRemoval({ lost: members });
  if (!plan.ok) return plan;
  const forcedStep = plan.value.steps.find(
    (step) => step.action === 'force-forget' && step.members.some((id) => current.includes(id)),
  );
  if (force || forcedStep === undefined) return ok(undefined);
  // The plan advises force after one failed round, although on a busy host the next one often succeeds.
  if (isUnderway && forcedStep.members.every((id) => members.includes(id)))
    return ok('its guardians are slow to answer.');
  return refuse(
    'not-ready',
    `The removal has no quorum without ${forcedStep.names.join(', ')}. Reconnect those that still exist, and repeat the call. Only if all are destroyed, pass them to remove() with \`force\`.`,
  );
}

/** True if the member has already departed. It may have been forgotten without `now`, and only its heir would know. */
function mayHaveHoldDown(agent: Agent, member: string): boolean {
  const report = agent.aboutForget(member);
  return report.ok && report.value.isGone && !report.value.isConnected;
}

/**
 * Creates the function that frees the ranges of departed members, and returns what it waits for. They may still be pinned,
 * as after an interrupted removal, or in hold-down.
 */
function createRangeFreer(
  agent: Agent,
  members: readonly string[],
): () => Result<string | undefined> {
  const departedEarlier = members.filter((member) => mayHaveHoldDown(agent, member));
  const ordered = new Set<string>();
  return () => {
    for (const member of members) {
      const report = agent.aboutForget(member);
      if (!report.ok) return report;
      const { pinnedBlocks, state } = report.value;
      const hasEndedHoldDown = ordered.has(member) && state === 'done';
      if (!pinnedBlocks && (hasEndedHoldDown || !departedEarlier.includes(member))) continue;
      const forgetResult = state === 'running' ? report : agent.forget(member, { now: true });
      if (state !== 'running') ordered.add(member);
      return forgetResult.ok ? ok('its ranges are returning to the pool.') : forgetResult;
    }
    return ok(undefined);
  };
}

/** Implements `Ranges.leave`. `checkUnused` runs in the same turn of the event loop in which the ranges end. */
export async function leaveCluster(
  peer: Peer,
  checkUnused: () => Result<void>,
  signal: AbortSignal | undefined,
): Promise<Result<void>> {
  const { agent } = peer;
  if (signal?.aborted) return refuseAborted();
  if (agent.leaving().state === 'no') {
    const answered = await waitUntilConnectedAnswer(peer, signal);
    if (!answered.ok) return answered;
    const precheck = checkOthersKeepQuorum(agent, answered.value);
    if (!precheck.ok) return precheck;
    const unusedCheck = checkUnused();
    if (!unusedCheck.ok) return unusedCheck;
    const leaveResult = beginLeave(peer);
    if (!leaveResult.ok) return leaveResult;
  }
  const checkProgress = async (): Promise<Result<string | undefined>> => {
    const { state, waiting, message = '' } = agent.leaving();
    if (state === 'left') return ok(undefined);
    if (state === 'quarantined') return refuse('quarantined', message);
    const openCheck = checkPeerOpen(peer);
    return openCheck.ok ? ok(waiting[0]?.message ?? 'it is leaving.') : openCheck;
  };
  return waitUntilRemoved('this peer', signal, checkProgress, () => pauseUntilLeft(agent));
}

/** A report of the progress costs a whole status, so a leave asks for one only this often. Milliseconds. */
const progressIntervalMs = 100;

/** Resolves as soon as the peer has left, or when the next report is due. */
function pauseUntilLeft(agent: Agent): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(wake, progressIntervalMs);
    function wake(): void {
      clearTimeout(timer);
      agent.off('left', wake);
      resolve();
    }
    agent.on('left', wake);
  });
}

/** After a power cut, a connection seems open for less than this many milliseconds. */
const answerTimeoutMs = 240_000;
const askIntervalMs = 250;

/**
 * Waits until each connected peer has answered or disconnected. One that has just lost power would count towards the
 * quorums, and could be granted space that it never accepts. Returns the latest reports.
 */
async function waitUntilConnectedAnswer(
  peer: Peer,
  signal: AbortSignal | undefined,
): Promise<Result<readonly NodeReport[]>> {
  const deadline = performance.now() + answerTimeoutMs;
  const answered = new Set<string>();
  for (;;) {
    const nodes = await peer.agent.nodes();
    const connected = nodes.filter(({ state }) => state === 'connected');
    for (const { member, told } of connected) if (told !== undefined) answered.add(member);
    const mute = connected.filter(({ member }) => !answered.has(member));
    const openCheck = checkPeerOpen(peer);
    if (!openCheck.ok) return openCheck;
    if (signal?.aborted) return refuseAborted();
    if (mute.length === 0) return ok(nodes);
    if (performance.now() > deadline)
      return refuse(
        'not-ready',
        `These peers are connected, but do not answer: ${mute.map(nameOrId).join(', ')}. Restart or stop them, and repeat the call. Nothing was changed.`,
      );
    await sleep(askIntervalMs);
  }
}

/** A leave cannot be undone, so it must not begin if the peers that stay would have no quorum without this one. */
function checkOthersKeepQuorum(agent: Agent, nodes: readonly NodeReport[]): Result<void> {
  const started = agent.members().filter(({ isGone, name }) => !isGone && name !== '');
  if (started.length < 2)
    return refuse(
      'alone',
      'This is the last peer. To end the cluster, close it and delete its state directory.',
    );
  const down = started.filter(({ member }) =>
    nodes.some((each) => each.member === member && each.state === 'silent'),
  );
  if (down.length === 0) return ok(undefined);
  const plan = agent.planRemoval();
  if (!plan.ok) return plan;
  if (canHandOver(agent.member, started, down, plan.value)) return ok(undefined);
  return refuse(
    'cannot-remove',
    `The other peers would have no quorum without this one, because these are unreachable: ${down.map(nameOrId).join(', ')}. Start or remove those first. Nothing was changed.`,
  );
}

/**
 * True if a running peer can take this one's space, and the registers that need this one can move to running guardians.
 * Each move needs a quorum of the current guardians, among which this peer still votes.
 */
function canHandOver(
  self: string,
  started: readonly MemberReport[],
  down: readonly MemberReport[],
  { withoutQuorum }: RemovalReport,
): boolean {
  const running = started.filter((each) => !down.includes(each)).map(({ member }) => member);
  const guarded = started.filter(({ guardians }) => guardians?.members.includes(self));
  const stayingCount = running.length - 1;
  if (stayingCount < (guarded.length > 0 ? minMembersForGuardians : 1)) return false;
  if (withoutQuorum.includes(self)) return false;
  // The plan judges only the registers of running peers.
  return guarded.every(({ member, guardians: { members = [], quorum = 0 } = {} }) =>
    running.includes(member)
      ? !withoutQuorum.includes(member)
      : members.filter((each) => running.includes(each)).length >= quorum,
  );
}

function beginLeave(peer: Peer): Result<unknown> {
  const { agent, ranges } = peer;
  const memberCheck = checkActiveMember(peer);
  if (!memberCheck.ok) return memberCheck;
  if (ranges.chosen.length > ranges.stored.length)
    return refuse('not-ready', 'A call of requestRange() is under way. Repeat leave() after it.');
  const dropped = ranges.drop(ranges.stored);
  return dropped.ok ? agent.leave() : dropped;
}
