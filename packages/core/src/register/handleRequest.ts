/**
 * An acceptor's decision on one request: the record to store, and the answer to send once it is durable. The cases:
 *
 * 1. A frozen register answers every request with the proof of its owner's equivocation. An acceptor that has stopped
 *    voting, or was never seeded, refuses.
 * 2. A proposal is invalid unless its proposer both signed and sent it.
 * 3. Under the last accepted ballot, the same cell gets the vote again. A different cell from the owner freezes the
 *    register.
 * 4. A ballot below the promised one is refused. So is one more than `longestLeap` above it, but the promise then rises
 *    by that amount. No proposer can exhaust the counters, and a guardian that is far behind still catches up.
 * 5. A new start of the owner is refused while the previous start is in recent contact. Safety does not depend on this.
 * 6. A prepare gets a promise. For an accept, the acceptor recomputes the cell, checks its digest and stores it. That
 *    also promises the proposer's next ballot.
 */
import type { MemberId } from '../crypto/types.ts';
import {
  type AcceptorDecision,
  type AcceptorRecord,
  answerHeader,
  isEquivocation,
  proposalStatement,
  refuseRequest,
  signVote,
} from './acceptorAnswers.ts';
import {
  compareBallots,
  counterLimit,
  longestLeap,
  nextBallot,
  sameBallot,
  seedBallot,
} from './ballot.ts';
import { type Rules, seededCell, successor } from './cell.ts';
import { promiseStatement } from './choice.ts';
import { verifyJustification } from './justification.ts';
import type { Accepted, Ask, Equivocation, Seed } from './messages.ts';
import { isGuardian, sameSet } from './quorum.ts';
import { isSeedValid } from './seed.ts';
import type { Ballot } from './types.ts';

type RequestOf<V, C, T> = Extract<Ask<V, C>, { type: T }>;

/** Decides on one request from `from`. `hasOtherStart` is true while another start of the owner is in recent contact. */
export function handleRequest<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  from: MemberId,
  request: Ask<V, C>,
  hasOtherStart: (ballot: Ballot) => boolean,
): AcceptorDecision<V, C> {
  if (record.frozen !== undefined) {
    return { record, answer: { ...answerHeader(record), type: 'frozen', proof: record.frozen } };
  }
  switch (request.type) {
    case 'enlist':
      if (record.abstains !== undefined) return refuseRequest(record, request.type, 'abstains');
      if (!followsPreviousSet(record, request))
        return refuseRequest(record, request.type, 'invalid');
      return {
        record: record.ready ? record : { ...record, ready: true },
        answer: { ...answerHeader(record), type: 'ready' },
      };
    case 'seed':
      return handleSeed(rules, record, request.seed);
    case 'freeze':
      return handleFreeze(rules, record, request.proof);
    default: {
      const { accepted } = record;
      if (record.abstains !== undefined)
        return refuseRequest(record, request.type, 'abstains', request.ballot);
      if (accepted === undefined)
        return refuseRequest(record, request.type, 'unseeded', request.ballot);
      const isBelowLimit = request.ballot.counter < counterLimit;
      if (!isBelowLimit || from !== request.ballot.proposer)
        return refuseRequest(record, request.type, 'invalid', request.ballot);
      if (request.ballot.counter > record.promised.counter + longestLeap)
        return refuseRequest(withRaisedPromise(record), request.type, 'invalid', request.ballot);
      if (request.type === 'prepare')
        return handlePrepare(rules, record, accepted, request, hasOtherStart);
      return handleAccept(rules, record, accepted, request, hasOtherStart);
    }
  }
}

/** Raises the promised counter by `longestLeap`. */
function withRaisedPromise<V, C>(record: AcceptorRecord<V, C>): AcceptorRecord<V, C> {
  const counter = record.promised.counter + longestLeap;
  return { ...record, promised: { ...seedBallot, counter } };
}

function handlePrepare<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  accepted: Accepted<V, C>,
  { ballot, has, type }: RequestOf<V, C, 'prepare'>,
  hasOtherStart: (ballot: Ballot) => boolean,
): AcceptorDecision<V, C> {
  const ballotComparison = compareBallots(ballot, record.promised);
  if (ballotComparison < 0) return refuseRequest(record, type, 'promised', ballot);
  if (hasOtherStart(ballot)) return refuseRequest(record, type, 'nonce', ballot);
  const { cell, ...head } = accepted;
  const canOmitCell = has === accepted.digest || accepted.grounds?.made !== undefined;
  const report = canOmitCell ? head : { ...head, cell };
  const { owner, set, guardian } = record;
  const signature = rules.sign(promiseStatement(owner, set.epoch, ballot, { guardian, accepted }));
  return {
    record: ballotComparison === 0 ? record : { ...record, promised: ballot },
    answer: { ...answerHeader(record), type: 'promise', ballot, accepted: report, signature },
  };
}

function handleAccept<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  accepted: Accepted<V, C>,
  request: RequestOf<V, C, 'accept'>,
  hasOtherStart: (ballot: Ballot) => boolean,
): AcceptorDecision<V, C> {
  const { ballot, digest, signature, type } = request;
  const statement = proposalStatement(record, ballot, digest);
  if (!rules.verify(ballot.proposer, statement, signature)) {
    return refuseRequest(record, type, 'invalid', ballot);
  }
  if (sameBallot(ballot, accepted.ballot)) {
    if (digest === accepted.digest) return { record, answer: signVote(rules, record, accepted) };
    // A guardian that proposes two different cells under one ballot is Byzantine. Refuse the second, and keep the
    // first.
    if (ballot.proposer !== record.owner) return refuseRequest(record, type, 'invalid', ballot);
    return freeze(record, {
      ballot,
      digests: [accepted.digest, digest],
      signatures: [accepted.signature, signature],
    });
  }
  if (compareBallots(ballot, record.promised) < 0)
    return refuseRequest(record, type, 'promised', ballot);
  if (hasOtherStart(ballot)) return refuseRequest(record, type, 'nonce', ballot);
  const proposed = recomputeProposal(rules, record, accepted, request);
  if (proposed === 'lacks') return refuseRequest(record, type, 'lacks', ballot);
  if (
    proposed === undefined ||
    rules.digest(record.owner, record.set.epoch, proposed.cell) !== digest
  ) {
    return refuseRequest(record, type, 'invalid', ballot);
  }
  if (rules.isTooLarge?.(proposed.cell.value))
    return refuseRequest(record, type, 'invalid', ballot);
  const newlyAccepted = { ballot, digest, signature, ...proposed };
  const next = { ...record, promised: nextBallot(ballot), accepted: newlyAccepted };
  return { record: next, answer: signVote(rules, next, newlyAccepted) };
}

/**
 * Recomputes the proposed cell, with its justification if a guardian proposed it. Returns `lacks` if this acceptor does
 * not have the cell that the request refers to, and undefined if the proposal is invalid.
 */
function recomputeProposal<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  accepted: Accepted<V, C>,
  { ballot, digest, body }: RequestOf<V, C, 'accept'>,
): Pick<Accepted<V, C>, 'cell' | 'from' | 'grounds'> | 'lacks' | undefined {
  const baseCell = body.kind === 'whole' ? body.cell : accepted.cell;
  if (body.kind === 'keep' && accepted.digest !== digest) return 'lacks';
  if (body.kind === 'step' && accepted.digest !== body.parent) return 'lacks';
  const step = body.kind === 'keep' ? undefined : body.step;
  if (ballot.proposer === record.owner) {
    const cell = step === undefined ? baseCell : successor(rules, baseCell, step);
    return cell && { cell };
  }
  if (body.basis === undefined) return undefined;
  const { basis } = body;
  const justification = step === undefined ? { basis } : { basis, made: { of: baseCell, step } };
  const proposed = verifyJustification(rules, record, ballot, justification, baseCell);
  return proposed && { ...proposed, grounds: justification };
}

/**
 * True if the enlist request names the same previous guardians as the acceptor's stored record, and the acceptor's
 * epoch directly follows theirs.
 */
function followsPreviousSet<V, C>(
  { previous, set }: AcceptorRecord<V, C>,
  request: RequestOf<V, C, 'enlist'>,
): boolean {
  return set.epoch === previous.epoch + 1 && sameSet(previous, request.previous);
}

/**
 * Stores the epoch's first cell, given proof of the previous epoch's reconfiguration. A second seed changes nothing.
 */
function handleSeed<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  seed: Seed<V>,
): AcceptorDecision<V, C> {
  const { owner, guardian, previous } = record;
  if (record.abstains !== undefined) return refuseRequest(record, 'seed', 'abstains');
  if (record.accepted !== undefined)
    return { record, answer: { ...answerHeader(record), type: 'seeded' } };
  const nextGuardianSet = seed.stop.next;
  const isForThisGuardian =
    nextGuardianSet !== undefined &&
    nextGuardianSet.epoch === record.set.epoch &&
    isGuardian(nextGuardianSet, guardian);
  if (!record.ready || !isForThisGuardian || !isSeedValid(rules, owner, seed, previous)) {
    return refuseRequest(record, 'seed', 'invalid');
  }
  const cell = seededCell(rules, seed.stop, nextGuardianSet);
  if (rules.isTooLarge?.(cell.value)) return refuseRequest(record, 'seed', 'invalid');
  const digest = rules.digest(owner, nextGuardianSet.epoch, cell);
  const accepted = { ballot: seedBallot, digest, signature: new Uint8Array(0), cell };
  // Start at the ballot counter that decided the reconfiguration. Otherwise the proposer's next ballot could be refused
  // for exceeding the promised counter by more than `longestLeap`.
  const promised = { ...seedBallot, counter: seed.ballot.counter };
  return {
    record: { ...record, set: nextGuardianSet, promised, accepted },
    answer: { ...answerHeader(record), type: 'seeded' },
  };
}

function handleFreeze<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  proof: Equivocation,
): AcceptorDecision<V, C> {
  if (!isEquivocation(rules, record.owner, record.set.epoch, proof)) {
    return { record, answer: undefined };
  }
  return freeze(record, proof);
}

function freeze<V, C>(record: AcceptorRecord<V, C>, proof: Equivocation): AcceptorDecision<V, C> {
  return {
    record: { ...record, frozen: proof },
    answer: { ...answerHeader(record), type: 'frozen', proof },
  };
}
