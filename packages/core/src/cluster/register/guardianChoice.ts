/** Which members should store a register, going by this node's knowledge of who is running. */

import { toHex, utf8 } from '../../crypto/index.ts';
import type { MemberId, Signer } from '../../crypto/types.ts';
import type { Guardian, GuardianSet } from '../../estate/index.ts';
import { memoized } from '../../memoized.ts';
import {
  fillGuardians,
  largeGuardianSetSize,
  smallGuardianSetSize,
} from '../../register/guardians.ts';
import { type Candidate, chooseGuardians, quorumOf, sameSet } from '../../register/index.ts';
import { mayChangeGuardiansForDrain } from '../guarding/index.ts';
import {
  activeMembers,
  awaitsOperator,
  connectedPeers,
  currentMembers,
  hasActiveDrainOrder,
  hasEnoughLasting,
  hasJustReconnected,
  isCordoned,
  isDraining,
  isDrainingOrDeleted,
  isEphemeral,
  isOwnRegisterSealed,
  isReachable,
  lastingAmong,
  mayGuard,
  possibleGuardians,
  seemsAlive,
  silentMs,
  unreachableMs,
} from '../members/index.ts';
import { dialExpiryHeartbeats, isLargeCluster, send, sliceOf, type Turn } from '../state/index.ts';
import { chooseDrainGuardians } from './drainGuardians.ts';
import {
  hasLeavingRangeGuardian,
  isDepartedOrLongAbsent,
  isLongUnreachable,
  isUnreachable,
  withoutFlappingCandidates,
} from './lostGuardians.ts';
import { isStandingDown } from './newcomers.ts';
import { withoutDecliningCandidates } from './nonVoting.ts';

/** The cluster size from which guardians store a register, instead of its owner alone. */
export const minMembersForGuardians = 3;

/**
 * How long an owner waits for a drawn member to connect, in milliseconds. A joining node draws from all members: if it
 * took the first ones that connect, one sponsor would store every register.
 */
export const connectTimeoutMs = 2_000;

/** Restrictions on the random choice ("draw") of guardians. */
interface DrawOptions {
  /** Current guardians that must be replaced. */
  readonly lost?: readonly MemberId[];
  /** Only connected members become new guardians. */
  readonly isConnectedOnly?: boolean;
}

/**
 * The guardians that an owner should have now. Current ones stay while they run, because each change costs a
 * reconfiguration.
 */
export function wantedGuardians(
  turn: Turn,
  owner: MemberId,
  current: readonly Guardian[],
  { lost = [], isConnectedOnly = false }: DrawOptions = {},
): readonly Guardian[] {
  const { state } = turn;
  const isOwnerUnguarded = isUnguarded(owner, current);
  const isOwn = owner === state.member;
  // This node is still dialing the members that it drew last, so it prefers them to a new draw.
  const preferredGuardians = [
    ...(isOwnerUnguarded ? [] : current),
    ...(isOwn ? state.register.drawn : []),
  ];
  const alwaysSampledMembers = [
    ...preferredGuardians.map(({ member }) => member),
    ...(isConnectedOnly ? connectedPeers(turn) : []),
  ];
  const mayConnect = (member: MemberId): boolean =>
    !isConnectedOnly &&
    (isWorthDialling(turn, member) ||
      (isOwnerUnguarded && silentMs(turn, member) < connectTimeoutMs));
  const mayStay = hasLeavingRangeGuardian(turn, current) ? seemsAlive : isRecentlyReachable;
  const candidates: Candidate[] = [];
  const possible = possibleGuardians(turn, activeMembers(turn), owner);
  for (const member of isOwn ? sampleMembers(turn, possible, alwaysSampledMembers) : possible) {
    // This node has left, and stays only until its registers have moved to other guardians: it is not a candidate.
    if (member === state.member && !isOwn && isOwnRegisterSealed(turn)) continue;
    if (isStandingDown(turn, member)) continue;
    const isCurrent = current.some((each) => each.member === member);
    if (!isCurrent && awaitsOperator(state, member)) continue;
    const isAvailable =
      isReachable(state, member) || (isCurrent ? mayStay(turn, member) : mayConnect(member));
    const candidate = isAvailable && !lost.includes(member) ? candidateOf(turn, member) : undefined;
    if (candidate) candidates.push(candidate);
  }
  const stayingCandidates = candidates.filter(({ member }) => !isDraining(state, member));
  // A joining node accepts overloaded members too: it has no space until it has guardians.
  const candidatesWithCapacity = isOwnerUnguarded
    ? stayingCandidates
    : withoutOverloaded(turn, stayingCandidates, current);
  const minCount = lost.length > 0 ? smallGuardianSetSize : minMembersForGuardians;
  const eligibleCandidates = isOwn
    ? filterOwnCandidates(turn, candidatesWithCapacity, minCount)
    : candidatesWithCapacity;
  if (hasActiveDrainOrder(state) && eligibleCandidates.length < minMembersForGuardians) {
    const drainingCandidates = candidates.filter(({ member }) => isDraining(state, member));
    return chooseDrainGuardians(
      turn,
      owner,
      { staying: eligibleCandidates, draining: drainingCandidates },
      current,
    );
  }
  // Prefer the current guardians, because the random choice differs from node to node and after every join.
  return chooseGuardians(
    withoutEphemeralOwner(turn, owner, eligibleCandidates, isOwnerUnguarded),
    owner,
    seedForGuardianDraw(turn, owner),
    preferredGuardians,
  );
}

/**
 * An ephemeral owner is among its own guardians only until it first reaches enough lasting ones. Once it has vanished, such
 * a register could spare no further guardian.
 */
function withoutEphemeralOwner(
  turn: Turn,
  owner: MemberId,
  candidates: readonly Candidate[],
  isOwnerUnguarded: boolean,
): readonly Candidate[] {
  if (!isEphemeral(turn, owner) || !hasEnoughLasting(turn)) return candidates;
  const others = candidates.filter(({ member }) => member !== owner);
  return isOwnerUnguarded && others.length < minMembersForGuardians ? candidates : others;
}

function isRecentlyReachable(turn: Turn, member: MemberId): boolean {
  return !isLongUnreachable(turn, member);
}

/**
 * Filters the candidates for this node's guardians. If enough others remain, it leaves out members that guard too many
 * registers, were repeatedly unreachable, or did not enlist.
 */
function filterOwnCandidates(
  turn: Turn,
  all: readonly Candidate[],
  minCount: number,
): readonly Candidate[] {
  return withoutFlappingCandidates(
    turn,
    withoutDecliningCandidates(
      turn,
      withoutOverloadedPick(turn, all, smallGuardianSetSize),
      minCount,
    ),
    smallGuardianSetSize,
  );
}

/** A member with its store and its zone; undefined until it has announced itself. */
function candidateOf({ state, env }: Turn, member: MemberId): Candidate | undefined {
  const announcement = env.replica.members.get(member);
  const store = member === state.member ? state.store : announcement?.store;
  return store === undefined ? undefined : { member, store, zone: announcement?.zone ?? '' };
}

/** True if a member of a large cluster is worth dialling, because this node has not recently failed to reach it. */
function isWorthDialling(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  if (state.stayConnectedTo === undefined) return false;
  if (unreachableMs(turn, member) < connectTimeoutMs) return true;
  const dialledAtMs = state.pendingDials.get(member)?.lastMs ?? env.nowMs;
  const isDialExpired = env.nowMs - dialledAtMs > dialExpiryHeartbeats * state.tuning.heartbeatMs;
  return isDialExpired && !state.stayConnectedTo.has(member);
}

/** True if the owner is among its register's current guardians (`current`), as when it stores the register alone. */
export function isUnguarded(owner: MemberId, current: readonly Guardian[]): boolean {
  return current.some(({ member }) => member === owner);
}

/** Caches the seeds of `seedForGuardianDraw`: a node draws guardians at every heartbeat, and a signature is expensive. */
const seedCache = new WeakMap<Signer, (text: string) => string>();

/**
 * The seed for drawing an owner's guardians. It is this node's secret, so an attacker cannot craft a member id that
 * will be drawn.
 */
function seedForGuardianDraw({ state, env }: Turn, owner: MemberId): string {
  const signText = seedCache.getOrInsertComputed(env.signer, (signer) =>
    memoized(16, (text) => toHex(signer.sign(utf8(text)))),
  );
  return signText(`hedgerow/guardian-seats/1\n${state.network}\n${owner}`);
}

/**
 * True if all `members` are connected. In a large cluster it also dials the unconnected members, unless the caller has
 * already dialled them (`wereDialled`).
 */
export function areConnected(
  turn: Turn,
  members: readonly Guardian[],
  wereDialled = false,
): boolean {
  const { state, env } = turn;
  const absent = members.filter(({ member }) => !isReachable(state, member));
  if (!isLargeCluster(state) || wereDialled) return absent.length === 0;
  for (const { member } of absent)
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
  return absent.length === 0;
}

/**
 * The size of the random sample from which a large cluster's guardians are chosen. It keeps the cost of ranking
 * independent of the cluster's size.
 */
const sampleSize = 64;

/**
 * The members to consider as guardians: all `living` ones or, if there are very many, the `preferred` ones and a random
 * sample.
 */
function sampleMembers(
  turn: Turn,
  living: readonly MemberId[],
  preferred: readonly MemberId[],
): Iterable<MemberId> {
  if (living.length <= sampleSize) return living;
  const staying = living.filter((member) => !isDraining(turn.state, member));
  if (staying.length < minMembersForGuardians)
    staying.push(...living.filter((member) => isCordoned(turn.state, member)));
  const sample = new Set(preferred);
  for (const member of sample) if (!living.includes(member)) sample.delete(member);
  sample.add(turn.state.member);
  for (let draw = 0; draw < sampleSize; draw += 1)
    sample.add(staying[Math.floor(turn.env.random() * staying.length)] ?? turn.state.member);
  return sample;
}

// Relief for overloaded guardians. Example: a thousand nodes join at once. Each needs guardians before it can accept
// space, and knows only a few dozen members by then. Those end up guarding all the others, and must stay connected to
// them.
//
// So once per heartbeat, each owner may replace one overloaded guardian, with a probability equal to that guardian's
// excess share. If all owners moved at once, they would overload the next guardians.

/** A guardian of more registers than this is overloaded. It is four times the average of six. */
const maxGuardedRegisters = 24;

/** How many registers a guardian may have. The lasting members share those of the ephemeral ones, which raises the average. */
function guardianCapacity(turn: Turn): number {
  if (!hasEnoughLasting(turn)) return maxGuardedRegisters;
  const members = currentMembers(turn);
  return (maxGuardedRegisters * members.length) / lastingAmong(turn, members).length;
}

/** Randomly picks at most one overloaded guardian of this node to be replaced. During a drain, all may be overloaded. */
export function pickOverloadedGuardian(turn: Turn): void {
  const { state, env } = turn;
  const set = state.register.proposing?.proposer.set.members ?? [];
  const overloaded = set.find((each) => {
    const registerCount = env.replica.registers.keptBy(each);
    if (registerCount <= maxGuardedRegisters || each.member === state.member) return false;
    const excess = registerCount - guardianCapacity(turn);
    return excess > 0 && env.random() < excess / registerCount;
  });
  sliceOf(state, 'register').register.relieved =
    isLargeCluster(state) && !hasActiveDrainOrder(state) ? overloaded?.member : undefined;
}

/** True if a guardian should get no more registers. Never in a small cluster, which may have no alternative. */
function isAtCapacity(turn: Turn, guardian: Guardian): boolean {
  const registerCount = turn.env.replica.registers.keptBy(guardian);
  if (!isLargeCluster(turn.state) || registerCount < maxGuardedRegisters) return false;
  return registerCount >= guardianCapacity(turn);
}

/** The candidates that are current guardians or not overloaded. During a drain, all of them if too few would remain. */
function withoutOverloaded(
  turn: Turn,
  all: readonly Candidate[],
  current: readonly Guardian[],
): readonly Candidate[] {
  const underloaded = all.filter(
    (each) => current.some(({ member }) => member === each.member) || !isAtCapacity(turn, each),
  );
  return hasActiveDrainOrder(turn.state) && underloaded.length <= largeGuardianSetSize
    ? all
    : underloaded;
}

/** The candidates without the overloaded guardian that `pickOverloadedGuardian` picked, if at least `minCount` remain. */
function withoutOverloadedPick(
  { state }: Turn,
  candidates: readonly Candidate[],
  minCount: number,
): readonly Candidate[] {
  const others = candidates.filter(({ member }) => member !== state.register.relieved);
  return others.length >= minCount ? others : candidates;
}

// This section lets a guardian choose the next guardians for an owner that is silent or has departed.

/**
 * Returns the owner's set of guardians with other members in place of unreachable guardians. It shrinks only from six
 * to four. Undefined when no guardian is unreachable, no quorum is left, or there are too few other members.
 */
export function planGuardianSubstitution(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
): readonly Guardian[] | undefined {
  const { length } = set.members;
  const staying = set.members
    .filter(({ member }) => !isUnreachable(turn, member))
    .map((each) => ({ ...each, zone: candidateOf(turn, each.member)?.zone ?? '' }));
  if (staying.length === length || staying.length < quorumOf(set) || hasJustReconnected(turn))
    return undefined;
  // Give up if a remaining guardian seems dead, because every guardian of the next epoch must enlist.
  if (!staying.every(({ member }) => seemsAlive(turn, member))) return undefined;
  const others = substituteCandidates(turn, owner, set, length - staying.length);
  const connected = others.filter(({ member }) => isReachable(turn.state, member));
  const hasEnoughCandidates = staying.length + connected.length >= length;
  const members = fillGuardians(staying, hasEnoughCandidates ? connected : others, length);
  if (members.length === length) return members;
  return staying.length === smallGuardianSetSize
    ? fillGuardians(staying, [], smallGuardianSetSize)
    : undefined;
}

/**
 * Members that could become guardians, in random order: one that never confirms must not be chosen every time.
 * Overloaded members count only if fewer than `needed` others are connected: the registers of many dead members can
 * overload every running one.
 */
function substituteCandidates(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
  needed: number,
): readonly Candidate[] {
  const { state, env } = turn;
  const isEligible = (member: MemberId): boolean =>
    member !== owner &&
    !awaitsOperator(state, member) &&
    !set.members.some((each) => each.member === member) &&
    state.peers.get(member)?.isLeaving !== true &&
    !isStandingDown(turn, member) &&
    !isDrainingOrDeleted(state, member) &&
    (isReachable(state, member) || isWorthDialling(turn, member));
  const eligible = possibleGuardians(turn, currentMembers(turn), owner)
    .filter(isEligible)
    .flatMap((member) => candidateOf(turn, member) ?? []);
  const underloaded = eligible.filter((each) => !isAtCapacity(turn, each));
  const hasEnoughCandidates =
    underloaded.filter(({ member }) => isReachable(state, member)).length >= needed;
  return (hasEnoughCandidates ? underloaded : eligible)
    .map((each) => ({ each, place: env.random() }))
    .sort((one, other) => one.place - other.place)
    .map(({ each }) => each);
}

/**
 * Chooses a new, possibly smaller set of guardians once a guardian has departed, was unreachable for the reclaim delay
 * or may no longer guard, or for a drain. Returns undefined without such a reason, or if too few others are connected.
 */
export function planGuardianReplacement(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
): readonly Guardian[] | undefined {
  const isLost = ({ member }: Guardian): boolean =>
    !mayGuard(turn, member, owner) ||
    (member !== turn.state.member && isDepartedOrLongAbsent(turn, member));
  const hasLostGuardian = set.members.some(isLost) || hasLeavingRangeGuardian(turn, set.members);
  if (!hasLostGuardian && !mayChangeGuardiansForDrain(turn, owner, set)) return undefined;
  const members = wantedGuardians(turn, owner, set.members);
  const minCount = hasActiveDrainOrder(turn.state) ? 1 : minMembersForGuardians;
  if (members.length < minCount || sameSet({ ...set, members }, set)) return undefined;
  return areConnected(turn, members) ? members : undefined;
}
