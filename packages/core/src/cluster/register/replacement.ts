/** The next guardians of an owner that cannot choose them itself, because it is silent or has departed. One of its guardians proposes them. */
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian, GuardianSet } from '../../estate/index.ts';
import { fillGuardians, smallSet } from '../../register/guardians.ts';
import { type Candidate, quorumOf, sameSet } from '../../register/index.ts';
import { isReachable, livingMembers, seemsAlive, wasCutOff } from '../members/index.ts';
import type { Turn } from '../state/index.ts';
import { isLongLost, isUnreachable } from './lost.ts';
import { hasEnough } from './relieve.ts';
import { areConnected, candidateOf, guardedFrom, mayAnswer, wantedGuardians } from './wanted.ts';

/**
 * The same set with other members in place of unreachable guardians. It shrinks only from six to four. Undefined when no guardian is
 * unreachable, no quorum is left, or there are too few other members.
 */
export function substitution(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
): readonly Guardian[] | undefined {
  const { length } = set.members;
  const staying = set.members
    .filter(({ member }) => !isUnreachable(turn, member))
    .map((each) => ({ ...each, zone: candidateOf(turn, each.member)?.zone ?? '' }));
  if (staying.length === length || staying.length < quorumOf(set) || wasCutOff(turn))
    return undefined;
  // Every next guardian must confirm that it is ready.
  if (!staying.every(({ member }) => seemsAlive(turn, member))) return undefined;
  const others = substitutes(turn, owner, set, length - staying.length);
  const connected = others.filter(({ member }) => isReachable(turn.state, member));
  const isEnough = staying.length + connected.length >= length;
  const members = fillGuardians(staying, isEnough ? connected : others, length);
  if (members.length === length) return members;
  return staying.length === smallSet ? fillGuardians(staying, [], smallSet) : undefined;
}

/**
 * Members that could become guardians, in random order: one that never confirms must not be chosen every time. Overloaded members count
 * only if fewer than `needed` others are connected: the registers of many dead members can overload every running one.
 */
function substitutes(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
  needed: number,
): readonly Candidate[] {
  const { state, env } = turn;
  const isFree = (member: MemberId): boolean =>
    member !== owner &&
    !set.members.some((each) => each.member === member) &&
    state.peers.get(member)?.isLeaving !== true &&
    (isReachable(state, member) || mayAnswer(turn, member));
  const free = livingMembers(turn)
    .filter(isFree)
    .flatMap((member) => candidateOf(turn, member) ?? []);
  const light = free.filter((each) => !hasEnough(turn, each));
  const isEnough = light.filter(({ member }) => isReachable(state, member)).length >= needed;
  return (isEnough ? light : free)
    .map((each) => ({ each, place: env.random() }))
    .sort((one, other) => one.place - other.place)
    .map(({ each }) => each);
}

/**
 * A set drawn anew, which may be smaller, once a guardian has departed or was unreachable for the reclaim delay. Undefined when none has, or
 * when not enough others are connected.
 */
export function replacement(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
): readonly Guardian[] | undefined {
  const isLost = ({ member }: Guardian): boolean =>
    member !== turn.state.member && isLongLost(turn, member);
  if (!set.members.some(isLost)) return undefined;
  const members = wantedGuardians(turn, owner, set.members);
  if (members.length < guardedFrom || sameSet({ ...set, members }, set)) return undefined;
  return areConnected(turn, members) ? members : undefined;
}
