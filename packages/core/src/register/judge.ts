/**
 * What an acceptor decides about one message: the record it must store, and the answer that may leave
 * once that is durable. Numbered cases, in the order in which they are tried:
 *
 *  1. A frozen register answers everything with the proof. One that abstains, or was never seeded, refuses.
 *  2. A proposal that its proposer did not sign, or that somebody else brings, is invalid.
 *  3. The ballot it accepted last: the same cell is acknowledged again, another one of the owner freezes the register.
 *  4. A ballot below the promised one is refused. One that is too far above it is refused too, and the promise goes
 *     towards it by one leap: so nobody can use the counters up, and a guardian that missed much comes after.
 *  5. A new start of the owner while the old one was heard a moment ago is refused (pacing only).
 *  6. A prepare is promised. An accept is recomputed, compared with its digest, and taken; with that the
 *     proposer's next ballot is promised.
 */
import type { MemberId } from '../crypto/types.ts';
import {
  compareBallots,
  counterLimit,
  longestLeap,
  nextBallot,
  sameBallot,
  seedBallot,
} from './ballot.ts';
import { type Rules, seededCell, successor } from './cell.ts';
import { promised } from './choice.ts';
import { grounded } from './grounds.ts';
import {
  type AcceptorRecord,
  about,
  isEquivocation,
  type Judgement,
  proposalOf,
  refused,
  voteOf,
} from './judgement.ts';
import type { Accepted, Ask, Equivocation, Seed } from './messages.ts';
import { isGuardian, sameSet } from './quorum.ts';
import { isSeedValid } from './seed.ts';
import type { Ballot } from './types.ts';

type AskOf<V, C, T> = Extract<Ask<V, C>, { type: T }>;

/** Judges one message of `from`. `isBusy` says that another start of the owner is too recent (case 5). */
export function judge<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  from: MemberId,
  ask: Ask<V, C>,
  isBusy: (ballot: Ballot) => boolean,
): Judgement<V, C> {
  if (record.frozen !== undefined) {
    return { record, answer: { ...about(record), type: 'frozen', proof: record.frozen } };
  }
  switch (ask.type) {
    case 'enlist':
      if (record.abstains !== undefined) return refused(record, ask.type, 'abstains');
      if (!isSuccession(record, ask)) return refused(record, ask.type, 'invalid');
      return {
        record: record.ready ? record : { ...record, ready: true },
        answer: { ...about(record), type: 'ready' },
      };
    case 'seed':
      return judgeSeed(rules, record, ask.seed);
    case 'freeze':
      return judgeFreeze(rules, record, ask.proof);
    default: {
      const { accepted } = record;
      if (record.abstains !== undefined) return refused(record, ask.type, 'abstains', ask.ballot);
      if (accepted === undefined) return refused(record, ask.type, 'unseeded', ask.ballot);
      const isBelow = ask.ballot.counter < counterLimit;
      if (!isBelow || from !== ask.ballot.proposer)
        return refused(record, ask.type, 'invalid', ask.ballot);
      if (ask.ballot.counter > record.promised.counter + longestLeap)
        return refused(afterLeap(record), ask.type, 'invalid', ask.ballot);
      if (ask.type === 'prepare') return judgePrepare(rules, record, accepted, ask, isBusy);
      return judgeAccept(rules, record, accepted, ask, isBusy);
    }
  }
}

/** The promise goes up by one leap. */
function afterLeap<V, C>(record: AcceptorRecord<V, C>): AcceptorRecord<V, C> {
  const counter = record.promised.counter + longestLeap;
  return { ...record, promised: { ...seedBallot, counter } };
}

function judgePrepare<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  accepted: Accepted<V, C>,
  { ballot, has, type }: AskOf<V, C, 'prepare'>,
  isBusy: (ballot: Ballot) => boolean,
): Judgement<V, C> {
  const order = compareBallots(ballot, record.promised);
  if (order < 0) return refused(record, type, 'promised', ballot);
  if (isBusy(ballot)) return refused(record, type, 'nonce', ballot);
  const { cell, ...head } = accepted;
  const isKnown = has === accepted.digest || accepted.grounds?.made !== undefined;
  const report = isKnown ? head : { ...head, cell };
  const { owner, set, guardian } = record;
  const signature = rules.sign(promised(owner, set.epoch, ballot, { guardian, accepted }));
  return {
    record: order === 0 ? record : { ...record, promised: ballot },
    answer: { ...about(record), type: 'promise', ballot, accepted: report, signature },
  };
}

function judgeAccept<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  accepted: Accepted<V, C>,
  ask: AskOf<V, C, 'accept'>,
  isBusy: (ballot: Ballot) => boolean,
): Judgement<V, C> {
  const { ballot, digest, signature, type } = ask;
  const statement = proposalOf(record, ballot, digest);
  if (!rules.verify(ballot.proposer, statement, signature)) {
    return refused(record, type, 'invalid', ballot);
  }
  if (sameBallot(ballot, accepted.ballot)) {
    if (digest === accepted.digest) return { record, answer: voteOf(rules, record, accepted) };
    // The first cell stays. A guardian that signs another one under the same ballot shows that it lies.
    if (ballot.proposer !== record.owner) return refused(record, type, 'invalid', ballot);
    return freeze(record, {
      ballot,
      digests: [accepted.digest, digest],
      signatures: [accepted.signature, signature],
    });
  }
  if (compareBallots(ballot, record.promised) < 0) return refused(record, type, 'promised', ballot);
  if (isBusy(ballot)) return refused(record, type, 'nonce', ballot);
  const made = madeOf(rules, record, accepted, ask);
  if (made === 'lacks') return refused(record, type, 'lacks', ballot);
  if (made === undefined || rules.digest(record.owner, record.set.epoch, made.cell) !== digest) {
    return refused(record, type, 'invalid', ballot);
  }
  if (rules.isTooLarge?.(made.cell.value)) return refused(record, type, 'invalid', ballot);
  const taken = { ballot, digest, signature, ...made };
  const next = { ...record, promised: nextBallot(ballot), accepted: taken };
  return { record: next, answer: voteOf(rules, next, taken) };
}

/** The proposed cell; that of a guardian with its grounds. */
function madeOf<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  accepted: Accepted<V, C>,
  { ballot, digest, body }: AskOf<V, C, 'accept'>,
): Pick<Accepted<V, C>, 'cell' | 'from' | 'grounds'> | 'lacks' | undefined {
  const first = body.kind === 'whole' ? body.cell : accepted.cell;
  if (body.kind === 'keep' && accepted.digest !== digest) return 'lacks';
  if (body.kind === 'step' && accepted.digest !== body.parent) return 'lacks';
  const step = body.kind === 'keep' ? undefined : body.step;
  if (ballot.proposer === record.owner) {
    const cell = step === undefined ? first : successor(rules, first, step);
    return cell && { cell };
  }
  if (body.basis === undefined) return undefined;
  const { basis } = body;
  const grounds = step === undefined ? { basis } : { basis, made: { of: first, step } };
  const made = grounded(rules, record, ballot, grounds, first);
  return made && { ...made, grounds };
}

/** Is this set asked to follow the set that is known to be before it? */
function isSuccession<V, C>(
  { previous, set }: AcceptorRecord<V, C>,
  ask: AskOf<V, C, 'enlist'>,
): boolean {
  return set.epoch === previous.epoch + 1 && sameSet(previous, ask.previous);
}

/** Seeded once, by proof of the Stop before; a second seed changes nothing. */
function judgeSeed<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  seed: Seed<V>,
): Judgement<V, C> {
  const { owner, guardian, previous } = record;
  if (record.abstains !== undefined) return refused(record, 'seed', 'abstains');
  if (record.accepted !== undefined)
    return { record, answer: { ...about(record), type: 'seeded' } };
  const to = seed.stop.next;
  const isMine = to !== undefined && to.epoch === record.set.epoch && isGuardian(to, guardian);
  if (!record.ready || !isMine || !isSeedValid(rules, owner, seed, previous)) {
    return refused(record, 'seed', 'invalid');
  }
  const cell = seededCell(rules, seed.stop, to);
  if (rules.isTooLarge?.(cell.value)) return refused(record, 'seed', 'invalid');
  const digest = rules.digest(owner, to.epoch, cell);
  const accepted = { ballot: seedBallot, digest, signature: new Uint8Array(0), cell };
  // The counters go on from the Stop: its proposer's next ballot is no leap.
  const promised = { ...seedBallot, counter: seed.ballot.counter };
  return {
    record: { ...record, set: to, promised, accepted },
    answer: { ...about(record), type: 'seeded' },
  };
}

function judgeFreeze<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  proof: Equivocation,
): Judgement<V, C> {
  if (!isEquivocation(rules, record.owner, record.set.epoch, proof)) {
    return { record, answer: undefined };
  }
  return freeze(record, proof);
}

function freeze<V, C>(record: AcceptorRecord<V, C>, proof: Equivocation): Judgement<V, C> {
  return {
    record: { ...record, frozen: proof },
    answer: { ...about(record), type: 'frozen', proof },
  };
}
