/** Which members should store a register, going by this node's knowledge of who is running. */

import { toHex, utf8 } from '../../crypto/index.ts';
import type { MemberId, Signer } from '../../crypto/types.ts';
import type { Guardian } from '../../estate/index.ts';
import { memoized, once } from '../../memoized.ts';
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

/** The cluster size from which guardians store a register, instead of its owner alone. */
export const guardedFrom = 3;

/**
 * How long an owner waits for a drawn member to connect, in milliseconds. A joining node draws from all members: if it took the
 * first ones that connect, one sponsor would store every register.
 */
export const comeMs = 2_000;

/** Restrictions on a draw. */
interface Draw {
  /** Current guardians that must be replaced. */
  readonly lost?: readonly MemberId[];
  /** Only connected members become new guardians. */
  readonly isConnectedOnly?: boolean;
}

/** The guardians that an owner should have now. Current ones stay while they run, because each change costs a reconfiguration. */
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
    // This node has left, and stays only until its registers have moved to other guardians: it is not a candidate.
    if (member === state.member && !isOwn && isOwnSealed(turn)) continue;
    const keeps = inOffice.some((each) => each.member === member);
    const lives =
      isReachable(state, member) || (keeps ? !isLongMissed(turn, member) : mayCome(member));
    const candidate = lives && !lost.includes(member) ? candidateOf(turn, member) : undefined;
    // A joining node accepts overloaded members too: it has no space until it has guardians.
    if (candidate && (keeps || isNew || !hasEnough(turn, candidate))) candidates.push(candidate);
  }
  // A draw differs from node to node and after every join, so current guardians come first.
  const fit = isOwn
    ? fitForOwn(turn, candidates, lost.length > 0 ? smallSet : guardedFrom)
    : candidates;
  return chooseGuardians(fit, owner, seatsOf(turn, owner), preferred);
}

/** Leaves out members that are overloaded, flap or did not answer, if enough others remain. */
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

/** True for a register that its owner stores, alone or with other members. */
export function isUnguarded(owner: MemberId, inOffice: readonly Guardian[]): boolean {
  return inOffice.some(({ member }) => member === owner);
}

/** A node draws at every heartbeat, and a signature is expensive. */
const seeds = new WeakMap<Signer, (text: string) => string>();

/** The seed for drawing an owner's guardians. It is this node's secret, so an attacker cannot craft a member id that will be drawn. */
function seatsOf({ state, env }: Turn, owner: MemberId): string {
  const signed = once(seeds, env.signer, (signer) =>
    memoized(16, (text) => toHex(signer.sign(utf8(text)))),
  );
  return signed(`hedgerow/guardian-seats/1\n${state.network}\n${owner}`);
}

/** True if all `members` are connected. In a large cluster it dials the others, unless `areCalled` says that this was done. */
export function areConnected(turn: Turn, members: readonly Guardian[], areCalled = false): boolean {
  const { state, env } = turn;
  const absent = members.filter(({ member }) => !isReachable(state, member));
  if (!isLargeCluster(state) || areCalled) return absent.length === 0;
  for (const { member } of absent)
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
  return absent.length === 0;
}
