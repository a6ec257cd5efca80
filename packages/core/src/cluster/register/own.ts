/**
 * This node's own register: kept by its own store at first, by guardians once there are three members.
 *
 * Guarantees: nothing is proposed before this start has read what is decided; a value that others put there is
 * adopted, never overwritten; another start of this member in the register stops this one.
 */

import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { Change, Estate, GuardianSet } from '../../estate/index.ts';
import {
  type Answer,
  bornRecord,
  decideSelf,
  dropSelf,
  type Goal,
  openSelf,
  proposeSelf,
  type SelfState,
  type Versioned,
} from '../../register/index.ts';
import { openMissing, quarantine, valueChanged } from '../blocks/index.ts';
import { dropUntouched, keptKey, publishSeed, rulesOf, takeUp } from '../guarding/index.ts';
import {
  answered,
  begin,
  bornCell,
  type Ended,
  goBack,
  goTo,
  goToLatest,
  isBusy,
  openProposing,
  timeoutDue,
  wereReplaced,
} from '../proposing/index.ts';
import { isInSet, isWhole } from '../replication/index.ts';
import {
  type Applied,
  type Decided,
  type Durable,
  estateOf,
  type InFlight,
  type NodeState,
  type Proposing,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { putBack } from '../writes/index.ts';
import { noteAbstaining, noteUnready } from './abstaining.ts';
import { adoptDecided, adoptRead } from './adopt.ts';

/** A change of guardians that did not come about is tried again after this long. Milliseconds. */
const movePauseMs = 5_000;

/**
 * Opens the register as the disk and the proofs in the set have it. Where guardians keep it, begins to read it from
 * them.
 */
export function openOwn(turn: Turn): void {
  const { state, env } = turn;
  const { member } = state;
  const { register } = sliceOf(state, 'register');
  const stored = estateOf(state).guardians;
  const proven = env.replica.registers.latest(member);
  const born = state.acceptors.get(keptKey(member, 1))?.record.set;
  const sets = [stored.members.length > 0 ? stored : undefined, proven, born];
  let latest: GuardianSet | undefined;
  for (const set of sets) if (set && set.epoch > (latest?.epoch ?? 0)) latest = set;
  if (latest === undefined) {
    register.isRead = true;
    return;
  }
  register.self = undefined;
  const { counter } = register.value.ballot;
  register.proposing = openProposing(turn, member, state.bootNonce, latest, counter);
  readOwn(turn);
}

/** Reads again what is decided. While a write is under way the read waits for its end: `wantsRead` remembers it. */
export function readOwn(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  const { proposing, writing } = register;
  register.wantsRead = true;
  if (proposing === undefined || isBusy(proposing) || writing !== undefined) return;
  register.wantsRead = false;
  if (register.doubt !== undefined) register.doubt = 'read';
  const needsProof = estateOf(turn.state).sealed === true || hasUntaken(turn);
  const goal: Goal<Change> = needsProof ? { kind: 'read', proof: true } : { kind: 'read' };
  onOutcome(turn, proposing, begin(turn, proposing, goal));
}

/**
 * True when a member took reserve over from this one while it was cut off, and was gone before it accepted that. Only the
 * votes of this node's guardians prove what it took: they are needed to take it back.
 */
function hasUntaken(turn: Turn): boolean {
  const { registers } = turn.env.replica;
  return estateOf(turn.state).outbox.some(
    ({ to, record }) => !isWhole(record) && registers.isGone(to) && !isInSet(turn, record),
  );
}

/** True when a write may be proposed to the guardians now. */
export function mayWriteOwn({ register }: NodeState): boolean {
  const { proposing, isRead, writing } = register;
  const isKnown = proposing?.proposer.current !== undefined;
  if (proposing === undefined || !isKnown || !isRead) return false;
  return !isBusy(proposing) && writing === undefined;
}

/** Proposes changes in place of the value that is known. `applied`: what follows once they are decided and stored. */
export function proposeOwn(
  turn: Turn,
  applied: readonly Applied[],
  changes: readonly Change[],
): void {
  const { register } = sliceOf(turn.state, 'register');
  const { proposing } = register;
  register.writing = applied;
  const base = proposing?.proposer.current?.digest;
  if (proposing === undefined || base === undefined)
    throw new Error('register: a write before a read');
  const goal: Goal<Change> = { kind: 'write', changes, base };
  onOutcome(turn, proposing, begin(turn, proposing, goal));
}

/**
 * Hands the register to other guardians. A register that this node's own store keeps goes to an acceptor of that store
 * first, which can accept the Stop and vote for it: so epoch 1 ends like every other.
 */
export function moveOwn(turn: Turn, members: GuardianSet['members']): void {
  const proposing = sliceOf(turn.state, 'register').register.proposing ?? openBorn(turn);
  const next = { epoch: proposing.proposer.set.epoch + 1, members };
  onOutcome(turn, proposing, begin(turn, proposing, { kind: 'move', next }));
}

/**
 * Takes the register to an acceptor of this node's own store: others can check its votes, and would have to believe
 * the store.
 */
export function openBorn(turn: Turn): Proposing {
  const { state } = turn;
  const { member, store } = state;
  const { register } = sliceOf(state, 'register');
  const cell = bornCell(register.value);
  const guardian = { member, store };
  takeUp(state, bornRecord(rulesOf(turn), member, guardian, cell));
  const set = { epoch: 1, members: [guardian] };
  const proposing = openProposing(turn, member, state.bootNonce, set, cell.version);
  register.self = undefined;
  register.proposing = proposing;
  return proposing;
}

/** A guardian answers about this node's own register. */
export function onOwnAnswer(turn: Turn, from: MemberId, answer: Answer<Estate>): void {
  const { proposing } = sliceOf(turn.state, 'register').register;
  if (proposing === undefined || answer.guardian.member !== from) return;
  noteAbstaining(turn, proposing.proposer.set, answer);
  onOutcome(turn, proposing, answered(turn, proposing, from, answer));
}

/** Asks guardians again that have not answered. Where other guardians have taken over, turns to those. */
export function ownDue(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  const { proposing } = register;
  if (proposing === undefined) return;
  catchUp(turn, proposing);
  const { phase } = proposing.proposer;
  onOutcome(turn, proposing, noteUnready(turn, phase, timeoutDue(turn, proposing)));
  // A change of guardians that failed may have left the proposer without a value that it knows to be decided.
  if (proposing.proposer.current === undefined) register.wantsRead = true;
  if (register.doubt !== undefined && !isBusy(proposing)) register.wantsRead = true;
  if (register.wantsRead && register.isRead) readOwn(turn);
}

/** For so many timeouts the guardians before are asked for the Stop that seeds the next ones; then these again. */
const backTries = 6;

/**
 * An heir or a guardian may have moved the register to other guardians while this node slept or was cut off. The proof
 * in the set says who they are.
 */
function catchUp(turn: Turn, proposing: Proposing): void {
  const { state, env } = turn;
  const proven = env.replica.registers.latest(state.member);
  if (proven === undefined || proven.epoch <= proposing.proposer.set.epoch) return;
  if (proven.epoch <= proposing.unseeded.epoch && proposing.proposer.tries < backTries) return;
  goTo(turn, proposing, proven);
  sliceOf(state, 'register').register.wantsRead = true;
}

/**
 * Sees to it that all guardians have the value that they begin with: one that was never seeded answers, and can vote
 * for nothing.
 */
export function seedAll(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  const { proposing } = register;
  if (proposing === undefined || isBusy(proposing) || register.writing !== undefined) return;
  const { epoch, guardians } = proposing.unseeded;
  if (epoch !== proposing.proposer.set.epoch || guardians.size === 0) return;
  goBack(turn, proposing);
  readOwn(turn);
}

/** A goal of the proposer has ended: this node's own write, a read, or a change of guardians. */
function onOutcome(turn: Turn, proposing: Proposing, outcome: Ended): void {
  if (outcome === undefined) return;
  const { register } = sliceOf(turn.state, 'register');
  const { seed } = proposing.proposer;
  if (seed !== undefined) publishSeed(turn, turn.state.member, seed);
  switch (outcome.kind) {
    case 'decided':
      if (register.writing === undefined && wereReplaced(turn, proposing))
        return askSuccessors(turn, proposing);
      return adoptDecided(turn, outcome.value);
    case 'conflict':
    case 'uncertain': {
      const again = register.writing?.map((each) => each.intent) ?? [];
      register.writing = undefined;
      putBack(turn, again);
      return wereReplaced(turn, proposing)
        ? askSuccessors(turn, proposing)
        : adoptRead(turn, outcome.value);
    }
    case 'unreachable':
      return stayWithGuardians(turn);
    case 'frozen':
      quarantine(
        turn,
        '',
        alarm('frozen', 'conflicting-writes', { proposer: outcome.proof.ballot.proposer }),
      );
  }
}

/**
 * These guardians were replaced and have forgotten it, so what they say is not believed: their successors are asked.
 * Example: a quorum of the old guardians was restored from snapshots of the day before.
 */
function askSuccessors(turn: Turn, proposing: Proposing): void {
  goToLatest(turn, proposing);
  sliceOf(turn.state, 'register').register.wantsRead = true;
}

/**
 * Others prove that they keep this register, while this store was about to hand it on for the first time: nothing comes of
 * that, and the store is alone again with what it has.
 */
export function endHandOver({ state }: Turn): void {
  if (state.register.proposing?.proposer.phase.kind === 'enlisting') keepAlone(state);
}

/** The own store goes on as the register, where it was about to hand that on and nothing came of it yet. */
function keepAlone(state: NodeState): void {
  const { register } = sliceOf(state, 'register');
  if (register.proposing?.proposer.set.epoch !== 1 || !dropUntouched(state)) return;
  register.proposing = undefined;
  register.self = openSelf(register.value);
}

/** Not all of the next guardians answered: the register stays with the present ones, and is moved later. */
function stayWithGuardians({ state, env }: Turn): void {
  const { register } = sliceOf(state, 'register');
  register.moveAtMs = env.nowMs + movePauseMs * (1 + env.random());
  register.isSetStale = true;
  keepAlone(state);
}

// What this node's own register has to do with its disk. While the own store is the register, a write is decided by
// being stored. Kept by guardians, it is decided by them first and stored here after.

/** Takes what guardians decided and this node has not stored yet: it goes into a write now. */
export function takeDecided({ state }: Turn): readonly Decided[] {
  const { register } = sliceOf(state, 'register');
  const { decided } = register;
  register.decided = [];
  return decided;
}

/** Proposes an estate to the own store. What is returned is to be stored. */
export function proposeToSelf({ state }: Turn, self: SelfState, estate: Estate): Versioned {
  const next = proposeSelf(self, estate);
  sliceOf(state, 'register').register.self = next;
  return next.proposed;
}

/** A write is durable: where the own store is the register, that decides it. */
export function stored(turn: Turn, { isSelf }: InFlight): void {
  if (!isSelf) return;
  const { register } = sliceOf(turn.state, 'register');
  register.self = decideSelf(register.self as SelfState);
  register.value = register.self.value;
  valueChanged(turn);
}

/** The disk refused a write. What guardians decided stays decided, and is stored with the next one. */
export function notStored({ state }: Turn, { isSelf, decided }: InFlight): void {
  const { register } = sliceOf(state, 'register');
  if (isSelf) register.self = dropSelf(register.self as SelfState);
  register.decided = [...decided, ...register.decided];
}

/**
 * Opens committed blocks that this start did not commit as far as it knows: a value that was read from guardians may
 * hold a write that was taken for lost. Only once that value is stored here.
 */
export function openUnknown(turn: Turn, durable: Durable): void {
  const { register } = sliceOf(turn.state, 'register');
  if (!register.mayHoldUnknownCommits || register.decided.length > 0) return;
  register.mayHoldUnknownCommits = false;
  openMissing(turn, durable);
}

/** This member was given up: its register is proposed to nobody any more. False when that was known before. */
export function endOwn({ state }: Turn): boolean {
  const { register } = sliceOf(state, 'register');
  if (register.isGivenUp) return false;
  register.isGivenUp = true;
  register.self = undefined;
  register.proposing = undefined;
  register.writing = undefined;
  return true;
}
