/**
 * Who keeps this node's register. Nothing to configure: the guardians follow from the size of the cluster and its
 * zones.
 *
 * Guarantees: a change is tried only while all of the next guardians are connected; a guardian is replaced only once
 * it is gone or was silent for the reclaim delay; one that forgot what it kept begins anew in a new epoch; a try that
 * fails leaves the present guardians in office.
 */
import { toHex, utf8 } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian, GuardianSet } from '../../estate/index.ts';
import { type Candidate, chooseGuardians, manyZones, sameSet } from '../../register/index.ts';
import { isPublishing } from '../guarding/index.ts';
import {
  isOwnSealed,
  isReachable,
  type Knowledge,
  livingMembers,
  missedMs,
  seemsAlive,
  silentMs,
} from '../members/index.ts';
import { hurry, isBusy } from '../proposing/index.ts';
import { isLargeCluster, send, type Turn } from '../state/index.ts';
import { hasAbstaining, willing } from './abstaining.ts';
import { lookedAt } from './lookedAt.ts';
import { moveOwn } from './own.ts';
import { hasEnough, notRelieved } from './relieve.ts';
import { writable } from './writable.ts';

/** From this many members on a register is kept by guardians, and no longer by its owner alone. */
export const guardedFrom = 3;

/** The guardians that an owner should have now. Those in office stay while they live: each change costs a round of all. */
function wantedGuardians(
  turn: Turn,
  owner: MemberId,
  inOffice: readonly Guardian[],
): readonly Guardian[] {
  const { state, env } = turn;
  const isNew = isUnguarded(owner, inOffice);
  const isOwn = owner === state.member;
  // Those that were drawn a moment ago are being called: others would be called in vain as well.
  const preferred = [...(isNew ? [] : inOffice), ...(isOwn ? state.register.drawn : [])];
  const candidates: Candidate[] = [];
  for (const member of isOwn ? lookedAt(turn, preferred) : livingMembers(turn)) {
    // This node has left, and stays only until others keep what it keeps: it is no candidate.
    if (member === state.member && owner !== member && isOwnSealed(turn)) continue;
    const keeps = inOffice.some((each) => each.member === member);
    const mayCome = isNew && silentMs(turn, member) < meetMs;
    const lives = seemsAlive(turn, member) || mayCome || (keeps && !isLongMissed(turn, member));
    if (member !== state.member && !lives) continue;
    const known = env.replica.members.get(member);
    const store = member === state.member ? state.store : known?.store;
    // A newcomer cannot wait for others: it has no space before it has guardians.
    const isSpared = !keeps && !isNew && store !== undefined && hasEnough(turn, { member, store });
    if (store === undefined || isSpared) continue;
    candidates.push({ member, store, zone: known?.zone ?? '' });
  }
  // Each node draws others for the same owner, and would draw others with each newcomer: those in office stay.
  const fit = isOwn
    ? willing(turn, notRelieved(turn, candidates, guardedFrom + 1), guardedFrom)
    : candidates;
  return chooseGuardians(fit, owner, seatsOf(turn, owner), preferred);
}

/** True for a register that its owner keeps, alone or with others. */
function isUnguarded(owner: MemberId, inOffice: readonly Guardian[]): boolean {
  return inOffice.some(({ member }) => member === owner);
}

/**
 * A newcomer meets everybody within this time, in milliseconds. It draws its guardians from all, and waits for those that it
 * drew: if it took the first that it meets, one sponsor would keep the registers of all.
 */
const meetMs = 2_000;

/** True for a member that is connected no more, or never was, for the reclaim delay. */
function isLongMissed(turn: Turn, member: MemberId): boolean {
  return missedMs(turn, member) >= turn.state.tuning.reclaimMs;
}

/** What draws the guardians of an owner: a secret of this node, so that nobody can make a member id that is drawn. */
function seatsOf({ state, env }: Turn, owner: MemberId): string {
  return toHex(env.signer.sign(utf8(`hedgerow/guardian-seats/1\n${state.network}\n${owner}`)));
}

/** Members came, went or moved: who should keep this node's register is worked out anew. */
export function membersChanged({ state }: Turn): void {
  writable(state).register.isSetStale = true;
}

/** A member is connected again. It may be a guardian that did not answer: it is asked soon. */
export function memberBack(turn: Turn): void {
  membersChanged(turn);
  const { proposing } = writable(turn.state).register;
  if (proposing !== undefined) hurry(turn, proposing);
}

/** Hands this node's register on when others should keep it. Called when no write is under way. */
export function ensureGuardians(turn: Turn): void {
  const { state, env } = turn;
  const { register } = writable(state);
  const isQuiet = register.writing === undefined && state.inFlight === undefined;
  if (!state.booted || state.quarantined || state.hasLeft || !isQuiet) return;
  if (register.proposing !== undefined && (isBusy(register.proposing) || !register.isRead)) return;
  if (!isLookDue(turn) || env.nowMs < register.moveAtMs) return;
  // The next guardians ask for the proof of who keeps it now: it is on its way to the disk.
  if (isPublishing(state, state.member)) return;
  register.isSetStale = false;
  const awaited = stillAwaited(turn);
  if (awaited === undefined) register.lookAtMs = Number.POSITIVE_INFINITY;
  const { member, store } = state;
  const current = register.proposing?.proposer.set ?? { epoch: 1, members: [{ member, store }] };
  if (isLargeCluster(state) && areInOffice(turn, current) && !mayGrow(turn, current)) return;
  const members = awaited ?? wantedGuardians(turn, member, current.members);
  const isSame = sameSet({ ...current, members }, current) && !hasAbstaining(turn, current);
  if (members.length === 0 || isSame) return;
  const shrinks = members.length < guardedFrom && current.members.length >= guardedFrom;
  if (shrinks && livingMembers(turn).length >= guardedFrom) return;
  if (!areConnected(turn, members, awaited !== undefined)) {
    if (isLargeCluster(state) || isUnguarded(member, current.members)) lookSoon(turn, members);
    return;
  }
  register.abstaining.clear();
  register.relieved = undefined;
  register.drawn = [];
  moveOwn(turn, members);
}

/** True for enough guardians that live and keep this register: in a large cluster nothing more is looked for then. */
function areInOffice(turn: Turn, set: GuardianSet): boolean {
  const { registers, admissions, members } = turn.env.replica;
  const { relieved } = turn.state.register;
  const isThere = ({ member, store }: Guardian): boolean =>
    member !== relieved &&
    !registers.isGone(member) &&
    admissions.isAdmitted(member) &&
    members.get(member)?.store === store &&
    !isLongMissed(turn, member);
  return (
    set.members.length > guardedFrom && set.members.every(isThere) && !hasAbstaining(turn, set)
  );
}

/** True for a set that is from before its cluster had three zones: then six keep a register, two in each. */
function mayGrow({ state, env }: Turn, { members }: GuardianSet): boolean {
  const own = env.replica.members.get(state.member)?.zone;
  // Who names no zone is among others that name none: they need not be counted.
  if (members.length >= manyZones * 2 || !own) return false;
  let large = 0;
  for (const [zone, count] of env.replica.zones) {
    if (count - (zone === own ? 1 : 0) >= 2) large += 1;
    if (large === manyZones) return true;
  }
  return false;
}

/** Guardians that were drawn from all members are waited for. One that does not come makes way for another. */
const lookAgainMs = 2_000;

function lookSoon({ state, env }: Turn, members: readonly Guardian[]): void {
  const { register } = writable(state);
  if (members === register.drawn) return;
  register.drawn = isLargeCluster(state) ? members : [];
  register.lookAtMs = env.nowMs + lookAgainMs;
}

/**
 * Guardians that were drawn and called a moment ago, in a large cluster. Example: a thousand nodes join at once. Each hears of
 * hundreds of members before its guardians are connected; if it drew anew each time, it would call one after the other in vain.
 */
function stillAwaited({ state, env }: Turn): readonly Guardian[] | undefined {
  const { drawn, lookAtMs } = state.register;
  const { registers } = env.replica;
  const isOver = drawn.length === 0 || env.nowMs >= lookAtMs || !isLargeCluster(state);
  return isOver || drawn.some(({ member }) => registers.isGone(member)) ? undefined : drawn;
}

/** True when somebody came, went or moved, or when guardians that were drawn have not come in time. */
export function isLookDue({ state, env }: Turn): boolean {
  return state.register.isSetStale || env.nowMs >= state.register.lookAtMs;
}

/** True when all of them are; those that are not are called, unless they were already. */
function areConnected(turn: Turn, members: readonly Guardian[], areCalled = false): boolean {
  const { state, env } = turn;
  const absent = members.filter(({ member }) => !isReachable(state, member));
  if (!isLargeCluster(state) || areCalled) return absent.length === 0;
  for (const { member } of absent)
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
  return absent.length === 0;
}

/**
 * The guardians that should follow those of an owner that cannot see to it itself, because it is silent or gone.
 * Undefined when none of them is lost, or when not enough others are in reach.
 */
export function replacement(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
): readonly Guardian[] | undefined {
  const { state, env } = turn;
  const isLost = ({ member }: Guardian): boolean =>
    member !== state.member &&
    (env.replica.registers.isGone(member) ||
      !env.replica.admissions.isAdmitted(member) ||
      isLongMissed(turn, member));
  if (!set.members.some(isLost)) return undefined;
  const members = wantedGuardians(turn, owner, set.members);
  if (members.length < guardedFrom || sameSet({ ...set, members }, set)) return undefined;
  return areConnected(turn, members) ? members : undefined;
}

/**
 * True when this node may accept a grant. Once three members are known its register goes to guardians first: space
 * that only its own disk knows of would be lost with that disk.
 */
export function mayAccept(turn: Knowledge): boolean {
  const { proposing } = turn.state.register;
  const kept = proposing?.proposer.set.members.length ?? 1;
  return kept >= guardedFrom || livingMembers(turn).length < guardedFrom;
}

/**
 * The members that this node cannot reach, while it may accept nothing because too few others are connected to keep its
 * register. Empty otherwise.
 */
export function missingGuardians(known: Knowledge): readonly MemberId[] {
  const { state } = known;
  if (!state.booted || state.quarantined || state.isLeaving || mayAccept(known)) return [];
  // In a large cluster only who was called and did not come is missing.
  return livingMembers(known).filter(
    (member) => !isReachable(state, member) && (!isLargeCluster(state) || state.called.has(member)),
  );
}
