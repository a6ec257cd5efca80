/**
 * Which members to forget without an operator. Pure: the caller supplies the evidence about each machine, and stores the memory.
 *
 * A member is due when its machine is confirmed off, or has been absent for long. In either case it must be unreachable, have a unique
 * name, and fit under the hourly limit. Absence says nothing about power, so it counts only while the member is unreachable. In a large
 * cluster the observing agent reaches only some members; there a member's guardians refuse the order while they reach it.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { PeerStatus, Status } from '../../contract/status.ts';

/**
 * The state that the caller stores between observations. It holds elapsed times and no timestamps, so a clock jump
 * cannot cause a member to be forgotten.
 */
export interface ForgetHistory {
  /**
   * For how many seconds each member has been unreachable while the caller reported its machine as `absent`. The key is
   * the end of the member's id: see `historyKey`.
   */
  readonly gone: Readonly<Record<string, number>>;
  /** Members that were forgotten within the last hour, and how many seconds ago. */
  readonly forgotten: Readonly<Record<string, number>>;
}

/**
 * What the caller knows about a member's machine. A `present` member is never forgotten, an `absent` one after
 * `forgetAfterMs`, and one that is `off` at once. The policy ignores an `untracked` member.
 */
type HostPresence = 'present' | 'absent' | 'off' | 'untracked';

/** One observation of the cluster. */
export interface ClusterObservation {
  readonly status: Pick<Status, 'name' | 'peers'>;
  /** The time since the caller's last observation, or 0 at the first. */
  readonly elapsedMs: number;
  /** How long a member must be absent and unreachable. */
  readonly forgetAfterMs: number;
  /** Members that joined within the last hour. Each raises the hourly limit by one, up to a quarter of the members. Default: 0. */
  readonly recentJoinCount?: number;
  /**
   * True if other nodes apply this policy at the same time. Each node then forgets only a few members at once, and all
   * nodes choose the same members.
   */
  readonly isConcurrent?: boolean;
}

/** The policy's decision. Store `memory` before ordering `forget`, so that the hourly limit holds across a crash. */
interface ForgetDecision {
  readonly memory: ForgetHistory;
  readonly forget: readonly PeerStatus[];
  /** Messages that explain why the policy does not forget some members. */
  readonly problems: readonly string[];
}

/** A member counts as in contact for this long: three heartbeats at the default interval. */
const contactWindowMs = 180_000;
export const hourSeconds = 3_600;
/** The share of members that may be forgotten in an hour; at least one. */
const maxHourlyForgetPercent = 10;
/** The highest percentage of members that may be forgotten in an hour, while new members are joining. */
const maxForgetPercentWithJoins = 25;
/** The percentage of members that each concurrent caller may forget at once. One member is always allowed. */
const concurrentForgetPercent = 1;
/** The last this many characters of a member's id are enough to identify it. */
const historyKeyLength = 10;

/** Chooses the members to forget now, longest absent first. A chosen member is returned again until it has departed. */
export function decideForgets(
  history: ForgetHistory,
  observation: ClusterObservation,
  evidenceOf: (peer: PeerStatus) => HostPresence,
): ForgetDecision {
  const { peers, duplicateNames, memberCount } = uniquelyNamedPeers(observation.status);
  const trackedMembers = peers.flatMap((peer) =>
    assessMember(history, observation, peer, evidenceOf(peer)),
  );
  const forgottenAges = Object.entries(history.forgotten).map(
    ([key, secondsAgo]) => [key, secondsAgo + observation.elapsedMs / 1000] as const,
  );
  const recentForgetAges = Object.fromEntries(
    forgottenAges.filter(([, secondsAgo]) => secondsAgo < hourSeconds),
  );
  const limit = forgetLimit(observation, memberCount, Object.keys(recentForgetAges).length);
  const peersToForget: PeerStatus[] = [];
  const duePeers = trackedMembers
    .filter(({ isDue, peer }) => isDue && !peer.durable)
    .sort((a, b) =>
      observation.isConcurrent ? (a.key < b.key ? -1 : 1) : b.absentSeconds - a.absentSeconds,
    );
  for (const { peer, key } of duePeers) {
    if (recentForgetAges[key] === undefined && Object.keys(recentForgetAges).length >= limit)
      continue;
    recentForgetAges[key] ??= 0;
    peersToForget.push(peer);
  }
  return {
    memory: {
      gone: Object.fromEntries(
        trackedMembers.map(({ key, absentSeconds }) => [key, absentSeconds]),
      ),
      forgotten: recentForgetAges,
    },
    forget: peersToForget,
    problems: [
      ...trackedMembers.flatMap(durableAddressWarnings),
      ...[...duplicateNames].map(
        (name) =>
          `two hosts are named ${name}: neither is forgotten automatically; run "hedgerow forget" with the id of the one that is off`,
      ),
    ],
  };
}

function durableAddressWarnings({
  isDue,
  peer: { name, durable },
}: TrackedMember): readonly string[] {
  if (!isDue || !durable) return [];
  return [
    `${name} has durable addresses (${durable}), so it is not forgotten automatically; if it is permanently off, run "hedgerow forget ${name}"`,
  ];
}

/** Returns the limit on members forgotten within the last hour. `forgottenCount` is their number before this observation. */
function forgetLimit(
  observation: ClusterObservation,
  memberCount: number,
  forgottenCount: number,
): number {
  const percentOfMembers = (percent: number): number =>
    Math.max(1, Math.floor((memberCount * percent) / 100));
  const hourlyLimit = Math.min(
    percentOfMembers(maxHourlyForgetPercent) + (observation.recentJoinCount ?? 0),
    percentOfMembers(maxForgetPercentWithJoins),
  );
  return observation.isConcurrent
    ? Math.min(hourlyLimit, forgottenCount + percentOfMembers(concurrentForgetPercent))
    : hourlyLimit;
}

/** True if the member is connected, or was until a moment ago. */
export function isInContact(
  { connected, lastHeardMs }: PeerStatus,
  forgetAfterMs: number,
): boolean {
  return connected || (lastHeardMs !== null && lastHeardMs < contactGraceMs(forgetAfterMs));
}

/** How long after its last contact a member still counts as in contact. */
export function contactGraceMs(forgetAfterMs: number): number {
  return Math.min(contactWindowMs, forgetAfterMs);
}

/** Returns the other members that have unique names, the names that several members share, and the member count. */
export function uniquelyNamedPeers(status: ClusterObservation['status']): {
  readonly peers: readonly PeerStatus[];
  readonly duplicateNames: ReadonlySet<string>;
  readonly memberCount: number;
} {
  const members = status.peers.filter(({ gone }) => gone !== true);
  const names = [status.name, ...members.map(({ name }) => name)];
  const seenNames = new Set<string>();
  const duplicateNames = new Set<string>();
  for (const name of names) (seenNames.has(name) ? duplicateNames : seenNames).add(name);
  const peers = members.filter(({ name }) => name !== '' && !duplicateNames.has(name));
  return { peers, duplicateNames, memberCount: names.length };
}

/** True if the member's evidence at the last observation was other than `untracked`. */
export function wasTracked(history: ForgetHistory, member: MemberId): boolean {
  return history.gone[historyKey(member)] !== undefined;
}

interface TrackedMember {
  readonly peer: PeerStatus;
  readonly key: string;
  /** For how many seconds the member has been both absent and unreachable. */
  readonly absentSeconds: number;
  readonly isDue: boolean;
}

function assessMember(
  history: ForgetHistory,
  { elapsedMs, forgetAfterMs }: ClusterObservation,
  peer: PeerStatus,
  evidence: HostPresence,
): readonly TrackedMember[] {
  if (evidence === 'untracked') return [];
  const key = historyKey(peer.member);
  const isReachable = isInContact(peer, forgetAfterMs);
  const earlierAbsentSeconds = history.gone[key];
  const isAbsent = evidence === 'absent' && earlierAbsentSeconds !== undefined && !isReachable;
  const absentSeconds = isAbsent ? earlierAbsentSeconds + elapsedMs / 1000 : 0;
  const isDue =
    !isReachable && (evidence === 'off' || (isAbsent && absentSeconds * 1000 >= forgetAfterMs));
  return [{ peer, key, absentSeconds, isDue }];
}

/** A member's key in the memory. */
export function historyKey(member: MemberId): string {
  return member.slice(-historyKeyLength);
}
