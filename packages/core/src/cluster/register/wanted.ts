/** Which members should keep a register, as far as this node can tell who runs. */
import { toHex, utf8 } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian } from '../../estate/index.ts';
import { smallSet } from '../../register/guardians.ts';
import { type Candidate, chooseGuardians } from '../../register/index.ts';
import {
  connectedPeers,
  isOwnSealed,
  isReachable,
  livingMembers,
  missedMs,
  silentMs,
} from '../members/index.ts';
import { isLargeCluster, longestPause, send, type Turn } from '../state/index.ts';
import { willing } from './abstaining.ts';
import { lookedAt } from './lookedAt.ts';
import { isLongMissed, notFlapping } from './lost.ts';
import { hasEnough, notRelieved } from './relieve.ts';

/** From this many members on a register is kept by guardians, and no longer by its owner alone. */
export const guardedFrom = 3;

/**
 * How long a member that was drawn is waited for, in milliseconds. A newcomer draws its guardians from all members: if it took the
 * first that it meets, one sponsor would keep the registers of all.
 */
export const comeMs = 2_000;

/** Restrictions on a draw. */
interface Draw {
  /** Guardians in office that lose their seats. */
  readonly lost?: readonly MemberId[];
  /** Only connected members get new seats. */
  readonly isConnectedOnly?: boolean;
}

/** The guardians that an owner should have now. Those in office stay while they live: each change costs a round of all. */
export function wantedGuardians(
  turn: Turn,
  owner: MemberId,
  inOffice: readonly Guardian[],
  { lost = [], isConnectedOnly = false }: Draw = {},
): readonly Guardian[] {
  const { state } = turn;
  const isNew = isUnguarded(owner, inOffice);
  const isOwn = owner === state.member;
  // This node is still dialing the members that it drew last, so it prefers them to a new draw.
  const preferred = [...(isNew ? [] : inOffice), ...(isOwn ? state.register.drawn : [])];
  const also = [
    ...preferred.map(({ member }) => member),
    ...(isConnectedOnly ? connectedPeers(turn) : []),
  ];
  const mayCome = (member: MemberId): boolean =>
    !isConnectedOnly && (mayAnswer(turn, member) || (isNew && silentMs(turn, member) < comeMs));
  const candidates: Candidate[] = [];
  for (const member of isOwn ? lookedAt(turn, also) : livingMembers(turn)) {
    // This node has left, and stays only until others keep what it keeps: it is no candidate.
    if (member === state.member && !isOwn && isOwnSealed(turn)) continue;
    const keeps = inOffice.some((each) => each.member === member);
    const lives =
      isReachable(state, member) || (keeps ? !isLongMissed(turn, member) : mayCome(member));
    const candidate = lives && !lost.includes(member) ? candidateOf(turn, member) : undefined;
    // A newcomer cannot wait for others: it has no space before it has guardians.
    if (candidate && (keeps || isNew || !hasEnough(turn, candidate))) candidates.push(candidate);
  }
  // Each node draws others for the same owner, and would draw others with each newcomer: those in office stay.
  const fit = isOwn
    ? fitForOwn(turn, candidates, lost.length > 0 ? smallSet : guardedFrom)
    : candidates;
  return chooseGuardians(fit, owner, seatsOf(turn, owner), preferred);
}

/** Without members that are overloaded, flap or did not answer, as far as there are enough others. */
function fitForOwn(turn: Turn, all: readonly Candidate[], least: number): readonly Candidate[] {
  return notFlapping(turn, willing(turn, notRelieved(turn, all, smallSet), least), smallSet);
}

/** A member with its store and its zone; undefined until it has announced itself. */
export function candidateOf({ state, env }: Turn, member: MemberId): Candidate | undefined {
  const known = env.replica.members.get(member);
  const store = member === state.member ? state.store : known?.store;
  return store === undefined ? undefined : { member, store, zone: known?.zone ?? '' };
}

/** True for a member of a large cluster that this node has not dialed without success, or not recently. */
export function mayAnswer(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  if (state.stayConnectedTo === undefined) return false;
  if (missedMs(turn, member) < comeMs) return true;
  const calledMs = state.called.get(member)?.lastMs ?? env.nowMs;
  const isOver = env.nowMs - calledMs > longestPause * state.tuning.heartbeatMs;
  return isOver && !state.stayConnectedTo.has(member);
}

/** True for a register that its owner keeps, alone or with others. */
export function isUnguarded(owner: MemberId, inOffice: readonly Guardian[]): boolean {
  return inOffice.some(({ member }) => member === owner);
}

/** The seed for drawing an owner's guardians. It is this node's secret, so an attacker cannot craft a member id that will be drawn. */
function seatsOf({ state, env }: Turn, owner: MemberId): string {
  return toHex(env.signer.sign(utf8(`hedgerow/guardian-seats/1\n${state.network}\n${owner}`)));
}

/** True when all of them are; those that are not are called, unless they were already. */
export function areConnected(turn: Turn, members: readonly Guardian[], areCalled = false): boolean {
  const { state, env } = turn;
  const absent = members.filter(({ member }) => !isReachable(state, member));
  if (!isLargeCluster(state) || areCalled) return absent.length === 0;
  for (const { member } of absent)
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
  return absent.length === 0;
}
