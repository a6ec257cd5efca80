/**
 * The policy of `--forget-after`: `decideForgets` for an agent whose only evidence is its own contact with each member. Pure.
 *
 * Time counts against a member only while this node tries to reach it and is not itself cut off. Members that other operators forget
 * count toward this node's hourly limit.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { PeerStatus } from '../../contract/status.ts';
import {
  contactGraceMs,
  decideForgets,
  type ForgetHistory,
  historyKey,
  hourSeconds,
  isInContact,
  wasTracked,
} from './policy.ts';

/** What an agent keeps between observations. Only `forgotten` should outlive a restart: a stopped agent observes nothing. */
export interface ForgetWatchState extends ForgetHistory {
  /** The members at the last observation; undefined before the first. */
  readonly members?: ReadonlySet<MemberId>;
  /** For each member that joined within the last hour, how many seconds ago. */
  readonly joined?: readonly number[];
  /** The member at which the round-robin dialing stopped. */
  readonly dialed?: MemberId;
}

/** One observation of this node's contact with the other members. */
export interface ContactObservation {
  /** The other members, as the agent's status lists them. */
  readonly peers: readonly PeerStatus[];
  /** The time since the last observation, or 0 at the first. */
  readonly elapsedMs: number;
  readonly forgetAfterMs: number;
  /** Members whose `forget` was refused since the last observation. Their time as unreachable restarts from zero. */
  readonly refused?: readonly MemberId[];
}

/** What the agent must do after an observation. It must store `watch.forgotten` before it orders a `forget`. */
export interface ForgetPlan {
  readonly watch: ForgetWatchState;
  /** The members to forget. Each stays listed until it has departed or its `forget` is refused. */
  readonly forget: readonly MemberId[];
  /** Members without a direct connection. Dial them, so that the next observation shows contact with those that run. */
  readonly dial: readonly MemberId[];
  /** True if this node may be partitioned: it lost contact with at least half of the remaining cluster at once. */
  readonly isCutOff: boolean;
}

/** Each observation dials at most this many members in rotation, and as many again that have not answered. */
const maxDialsPerObservation = 16;

/** Returns the interval between checks for members to forget: an eighth of `--forget-after`, and at most 15 s. */
export function observationIntervalMs(forgetAfterMs: number): number {
  return Math.min(15_000, forgetAfterMs / 8);
}

/** The members to forget and to dial now. A revoked member is never due: it cannot connect, whether it runs or not. */
export function planUnattendedForgets(
  before: ForgetWatchState,
  observation: ContactObservation,
): ForgetPlan {
  const { elapsedMs, forgetAfterMs } = observation;
  const members = observation.peers.filter(({ gone }) => gone !== true);
  const silentPeers = members.filter(
    (peer) => peer.revoked !== true && !isInContact(peer, forgetAfterMs),
  );
  const unconnectedMembers = silentPeers
    .flatMap(({ member, apart: unconnected }) => (unconnected ? [member] : []))
    .sort();
  const dialBatch = nextDialBatch(unconnectedMembers, before.dialed, observation);
  const history = withForgetOutcomes(before, members, observation.refused ?? []);
  const missingPeers = silentPeers.filter(
    ({ member, apart: unconnected }) =>
      !unconnected || wasTracked(history, member) || dialBatch.includes(member),
  );
  const absentSeconds = (member: MemberId): number => history.gone[historyKey(member)] ?? 0;
  const isRecentlyLost = (member: MemberId): boolean =>
    absentSeconds(member) * 1000 < simultaneousLossMs(forgetAfterMs);
  const recentlyLostCount = missingPeers.filter(({ member }) => isRecentlyLost(member)).length;
  const isCutOff = recentlyLostCount >= members.length + 1 - missingPeers.length;
  const joinAgesSeconds = recentJoinAges(before, members, elapsedMs);
  const absentMembers = new Set(isCutOff ? [] : missingPeers.map(({ member }) => member));
  // Use ids as names, because `decideForgets` skips members that share a name, and autoscaled machines reuse names.
  const status = { name: '', peers: members.map((peer) => ({ ...peer, name: peer.member })) };
  const verdict = decideForgets(
    history,
    {
      status,
      elapsedMs,
      forgetAfterMs,
      recentJoinCount: joinAgesSeconds.length,
      isConcurrent: true,
    },
    ({ member }) => (absentMembers.has(member) ? 'absent' : 'untracked'),
  );
  // While this node is cut off, the timers of recently lost members are reset, and those of the others are paused.
  const pausedTimers = missingPeers.map(({ member }) => [
    historyKey(member),
    isRecentlyLost(member) ? 0 : absentSeconds(member),
  ]);
  const lastDialedMember = dialBatch.at(-1) ?? before.dialed;
  const membersByAbsence = unconnectedMembers
    .filter((member) => wasTracked(history, member))
    .sort((a, b) => absentSeconds(b) - absentSeconds(a));
  const membersToForget = verdict.forget.map(({ member }) => member);
  return {
    watch: {
      gone: isCutOff ? Object.fromEntries(pausedTimers) : verdict.memory.gone,
      forgotten: verdict.memory.forgotten,
      members: new Set(members.map(({ member }) => member)),
      joined: joinAgesSeconds,
      ...(lastDialedMember === undefined ? {} : { dialed: lastDialedMember }),
    },
    forget: membersToForget,
    dial: [...new Set([...dialBatch, ...membersByAbsence.slice(0, maxDialsPerObservation)])],
    isCutOff,
  };
}

/**
 * Returns the least time until the member is due to be forgotten, counted from `elapsedMs` after the last observation.
 * It is 0 if the member is due, and undefined if no countdown is running.
 */
export function forgetInMs(
  watch: ForgetWatchState,
  peer: PeerStatus,
  { forgetAfterMs, elapsedMs }: Pick<ContactObservation, 'forgetAfterMs' | 'elapsedMs'>,
): number | undefined {
  if (peer.connected || peer.gone || peer.revoked || peer.durable) return undefined;
  if (isInContact(peer, forgetAfterMs))
    return peer.apart
      ? undefined
      : forgetAfterMs + contactGraceMs(forgetAfterMs) - (peer.lastHeardMs ?? 0);
  const seconds = watch.gone[historyKey(peer.member)];
  if (seconds === undefined) return peer.apart ? undefined : forgetAfterMs;
  return Math.max(0, Math.round(forgetAfterMs - seconds * 1000 - elapsedMs));
}

/** Returns the time window within which members that become unreachable count as lost at the same moment. */
function simultaneousLossMs(forgetAfterMs: number): number {
  return Math.min(forgetAfterMs / 2, hourSeconds * 1000);
}

/** Picks the next members to dial, round robin. It aims to dial each member twice within `simultaneousLossMs`. */
function nextDialBatch(
  unconnected: readonly MemberId[],
  last: MemberId | undefined,
  { forgetAfterMs }: ContactObservation,
): readonly MemberId[] {
  const batchSize = Math.ceil(
    (2 * unconnected.length * observationIntervalMs(forgetAfterMs)) /
      simultaneousLossMs(forgetAfterMs),
  );
  const next = unconnected.findIndex((member) => last === undefined || member > last);
  const from = Math.max(0, next);
  return [...unconnected.slice(from), ...unconnected.slice(0, from)].slice(
    0,
    Math.min(batchSize, maxDialsPerObservation),
  );
}

/**
 * Updates the policy's memory with the outcomes of earlier `forget` orders. A refused order does not count toward the
 * hourly limit. A forgotten member does, even if another operator forgot it.
 */
function withForgetOutcomes(
  before: ForgetWatchState,
  members: readonly PeerStatus[],
  refused: readonly MemberId[],
): ForgetHistory {
  const absentSecondsByKey = { ...before.gone };
  const forgetAgesByKey = { ...before.forgotten };
  for (const key of refused.map(historyKey)) {
    if (absentSecondsByKey[key] !== undefined) absentSecondsByKey[key] = 0;
    delete forgetAgesByKey[key];
  }
  const memberKeys = new Set(members.map(({ member }) => historyKey(member)));
  for (const key of Object.keys(absentSecondsByKey))
    if (!memberKeys.has(key)) forgetAgesByKey[key] ??= 0;
  return { gone: absentSecondsByKey, forgotten: forgetAgesByKey };
}

function recentJoinAges(
  { members: known, joined = [] }: ForgetWatchState,
  members: readonly PeerStatus[],
  elapsedMs: number,
): readonly number[] {
  const earlierJoinAges = joined
    .map((secondsAgo) => secondsAgo + elapsedMs / 1000)
    .filter((secondsAgo) => secondsAgo < hourSeconds);
  const newMembers = known === undefined ? [] : members.filter(({ member }) => !known.has(member));
  return [...earlierJoinAges, ...newMembers.map(() => 0)];
}
