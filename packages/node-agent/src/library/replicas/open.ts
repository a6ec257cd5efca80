/** Opens a replica that has the options `replicas` and `secret`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { maxVoters } from '@hedgerow/core/internal/nameLog';
import type { Agent } from '../../contract/agent.ts';
import type { IpamOptions } from '../../contract/ipam.ts';
import { archiveMember, readStoredMember } from '../../member/setup/storedMember.ts';
import { checkStateDirUnused } from '../../member/store/index.ts';
import { defaultListen } from '../../member/transport/agentAddress.ts';
import { preloadLibp2p } from '../../member/transport/index.ts';
import { refusePeerRemoved } from '../errors.ts';
import type { ListSteps } from '../openSteps.ts';
import type { Settings } from '../options.ts';
import { lostMajorityAdvice } from '../quorumAdvice.ts';
import { type RunningMember, runMember } from '../runningMember.ts';
import { waitForGuardians } from '../untilGuarded.ts';
import { isLeavingOrRemoved, isRemoved, pollService } from './answer.ts';
import { clusterAnswers, describeFailures, isFoundingComplete } from './decide.ts';
import { enterCluster } from './enter.ts';
import { addressOf, type ReplicaList } from './list.ts';
import { pollReplicas } from './poll.ts';
import { replacementEntries, startOnOwnPort } from './ports.ts';
import { checkEphemeralIsUnlisted, createLocalReplica, type LocalReplica } from './self.ts';
import { retryUntilDone } from './waiting.ts';

/** A replica that reopens waits at most this many milliseconds to learn whether it was removed meanwhile. */
const removalCheckTimeoutMs = 3_000;
/** A replica that has left keeps running for this many milliseconds, so that the others receive its last messages. */
const lingerAfterLeaveMs = 2_000;

/** Founds, joins or reopens, and then keeps the members in line with the list. A refusal leaves nothing running. */
export async function openListedReplica(
  settings: Settings,
  list: ReplicaList,
  options: IpamOptions,
  steps: ListSteps,
): Promise<Result<RunningMember>> {
  for (;;) {
    const opened = await tryOpenReplica(settings, list, options, steps);
    if (opened.ok || opened.error.code !== 'just-removed') return opened;
  }
}

/** After the code `just-removed`, the state directory records the removal, so the next attempt joins anew or refuses. */
async function tryOpenReplica(
  settings: Settings,
  list: ReplicaList,
  { cluster = 'ipam', signal = new AbortController().signal }: IpamOptions,
  steps: ListSteps,
): Promise<Result<RunningMember>> {
  const { stateDir } = settings.agent;
  const created = createLocalReplica(settings, list);
  if (!created.ok) return created;
  const self = created.value;
  await preloadLibp2p();
  const archiveResult = await archiveIfRemoved(self, steps, signal);
  if (!archiveResult.ok) return archiveResult;
  const isNew = checkStateDirUnused(stateDir).ok;
  const initOptions = { stateDir, cluster, pools: settings.pools };
  const foundOrJoinResult = isNew ? await enterCluster(self, initOptions, signal) : ok(undefined);
  if (!foundOrJoinResult.ok) return foundOrJoinResult;
  const started = await start(self, foundOrJoinResult.value);
  if (!started.ok) return started;
  self.running = started.value;
  const agent = steps.follow(self, started.value);
  const mustWait = isNew || self.notes.value.isFounding;
  const ready = mustWait
    ? await retryUntilDone(self, signal, () => checkJoined(self, agent, signal))
    : await checkReopened(self, signal);
  if (!ready.ok) {
    if (agent.leaving().state === 'left') await sleep(lingerAfterLeaveMs);
    await agent.stop();
    return ready;
  }
  // `openRanges` waits for guardians once the peer has its ranges.
  if (mustWait && self.role.kind !== 'peer') await waitForGuardians(agent, signal);
  const served = await settings.role.serve(agent, settings.agent);
  return served.ok ? ok({ ...started.value, agent: served.value }) : served;
}

/** Moves the state of a removed member aside if its entry is listed, so that the replica joins as a new one. */
async function archiveIfRemoved(
  self: LocalReplica,
  steps: ListSteps,
  signal: AbortSignal,
): Promise<Result<void>> {
  const { stateDir } = self.options;
  const stored = readStoredMember(stateDir);
  if (!stored.ok) return stored;
  if (stored.value === undefined) return ok(undefined);
  const { member, end } = stored.value;
  self.member = member;
  if (end === undefined) {
    const timeout = AbortSignal.timeout(removalCheckTimeoutMs);
    const poll = await pollReplicas(self, AbortSignal.any([signal, timeout]));
    if (!clusterAnswers(poll).some(({ isAskerGone }) => isAskerGone)) return ok(undefined);
  }
  if (end === 'revoked')
    return refuse('left', 'This replica was revoked. To join as a new one, erase its `stateDir`.');
  const isListed = await isInReplicaList(self);
  if (!isListed && self.role.kind === 'peer') return refusePeerRemoved();
  if (!isListed)
    return refuse(
      'left',
      'This replica was removed, and `replicas` does not list it. Add its entry to join again, or stop it and erase its `stateDir`.',
    );
  self.log.info({ member }, 'this replica was removed but is listed: joining as a new member');
  const saved = await steps.beforeRejoin(self.options);
  return saved.ok ? archiveMember(stateDir) : saved;
}

async function isInReplicaList(self: LocalReplica): Promise<boolean> {
  if (self.entries.includes(self.notes.value.entry ?? '')) return true;
  return (await replacementEntries(self)).length > 0;
}

/** Starts the agent without its servers, which must neither allocate nor report readiness during a founding. */
async function start(
  self: LocalReplica,
  release?: () => Promise<void>,
): Promise<Result<RunningMember>> {
  const { entries } = self;
  const { api: _, http: __, ...options } = self.options;
  const startAt = (listen: readonly string[], entry?: string): Promise<Result<RunningMember>> => {
    const otherAddresses = entries.filter((each) => each !== entry).map(addressOf);
    const entryOptions = entry && {
      name: options.name || entry,
      advertise: options.advertise ?? [addressOf(entry)],
    };
    const agentOptions = {
      ...options,
      ...entryOptions,
      listen,
      peers: [...otherAddresses, ...(options.peers ?? [])],
    };
    return runMember(agentOptions, { ...self.role, release, polls: pollService(self) });
  };
  const started = await startOnOwnPort(self, startAt);
  await release?.();
  const isUnlisted = !started.ok && started.error.code === 'not-listed';
  return isUnlisted && self.role.kind === 'peer' ? startAt(defaultListen) : started;
}

/** The list may have gained an entry for an ephemeral peer, which can find that entry only while it listens. */
async function checkReopened(self: LocalReplica, signal: AbortSignal): Promise<Result<void>> {
  if (!self.options.ephemeral) return ok(undefined);
  await pollReplicas(self, AbortSignal.any([signal, AbortSignal.timeout(removalCheckTimeoutMs)]));
  return checkEphemeralIsUnlisted(self);
}

/** Succeeds once this replica votes, and the founding of its cluster is complete. Otherwise says what is missing. */
async function checkJoined(
  self: LocalReplica,
  agent: Agent,
  signal: AbortSignal,
): Promise<Result<void> | string> {
  const { entries, notes } = self;
  if (isLeavingOrRemoved(agent)) return checkOwnRemoval(agent);
  const voters = agent.status().sharedNames?.voters ?? [];
  const isSpare = entries.length > maxVoters && voters.length >= maxVoters;
  // The peers of `openRanges` have no name log, and so no voters.
  const needsVote = self.role.kind !== 'peer';
  if (needsVote && !voters.includes(agent.member) && !isSpare)
    return `This replica has joined, and a majority of the others must give it a vote. ${lostMajorityAdvice}`;
  if (!notes.value.isFounding) return ok(undefined);
  const members = agent.members().filter(({ isGone, name }) => !isGone && name !== '').length;
  if (
    !isFoundingComplete(entries.length, { members, voters: needsVote ? voters.length : members })
  ) {
    const poll = await pollReplicas(self, signal);
    const sameCluster = clusterAnswers(poll).filter(({ network }) => network === agent.network);
    if (sameCluster.every(({ isFounding }) => isFounding))
      return `A new cluster serves once every listed replica has joined. ${describeFailures(poll)}`.trim();
  }
  return notes.update({ isFounding: false });
}

/** Waits for a leave to finish, because the others may still need this replica's vote. */
function checkOwnRemoval(agent: Agent): Result<never> | string {
  const { state, message = 'A quarantine has interrupted its leave.' } = agent.leaving();
  if (state === 'left' || isRemoved(agent))
    return refuse('just-removed', 'This replica was removed while it opened.');
  if (state === 'quarantined') return refuse('left', `This replica was removed. ${message}`);
  return 'This replica was removed, and joins anew once the others have taken over its duties.';
}
