/** A proposer's prepare phase: it collects a quorum's promises, and continues from their highest accepted cell. */
import { sameBallot, seedBallot } from './ballot.ts';
import type { Cell, Rules } from './cell.ts';
import {
  doEarlierPromisesPrevail,
  hasHigherBallot,
  isOnlySelfReported,
  promiseStatement,
  selectPromises,
} from './choice.ts';
import { continueFromHighestCell, findEquivocation } from './decideFrom.ts';
import { verifyJustification } from './justification.ts';
import type { Answer, Proposal, Reading, Report } from './messages.ts';
import type { DecidedCell, PromiseWithCell, ProposerState, ProposerStep } from './proposerState.ts';
import { guardianKey, quorumOf } from './quorum.ts';
import { onFrozen } from './refusals.ts';
import { noEffects, seedNextGuardians } from './rounds.ts';
import { provenStop } from './seed.ts';
import type { Ballot } from './types.ts';

/** Verifies and counts a guardian's promise, which reports the cell that the guardian last accepted. */
export function onPromise<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  { guardian, ballot, accepted, signature }: Extract<Answer<V, C>, { type: 'promise' }>,
): ProposerStep<V, C> {
  const { phase } = state;
  const key = guardianKey(guardian);
  if (phase.kind !== 'preparing' || !sameBallot(phase.ballot, ballot)) return noEffects(state);
  if (phase.promises[key] !== undefined) return noEffects(state);
  const { stops, owner, set } = state;
  const promise = promiseStatement(owner, set.epoch, ballot, { guardian, accepted });
  if (!rules.verify(guardian.member, promise, signature)) return noEffects(state);
  const matchingPromise = Object.values(phase.promises).find(reportsSameProposal(accepted));
  const cell = verifyReportedCell(rules, state, accepted, matchingPromise?.cell);
  if (cell === undefined) return noEffects(state);
  const seed = provenStop(rules, owner, set, cell, stops ?? []);
  if (seed !== undefined) return seedNextGuardians(rules, state, seed);
  const promises = {
    ...phase.promises,
    [key]: { guardian, accepted: proposalOf(accepted), signature, cell },
  };
  return finishPrepare(rules, { ...state, phase: { ...phase, promises } }, false);
}

/** Matches an earlier promise that reported the same proposal, whose justification then needs no second check. */
function reportsSameProposal<V, C>({ ballot, digest, from }: Report<V, C>) {
  return ({ accepted }: PromiseWithCell<V>): boolean =>
    accepted.digest === digest &&
    sameBallot(accepted.ballot, ballot) &&
    sameBallot(accepted.from ?? seedBallot, from ?? seedBallot);
}

/**
 * Ends the prepare phase once a quorum has promised. A proposing guardian waits for the remaining promises if only its
 * own promise reports a cell that it proposed earlier. `hasTimedOut` ends that wait, after `lonePatience` retries.
 */
export function finishPrepare<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  hasTimedOut: boolean,
): ProposerStep<V, C> {
  const { phase, owner, set, member } = state;
  if (phase.kind !== 'preparing') return noEffects(state);
  const all = Object.values(phase.promises);
  if (all.length < quorumOf(set)) return noEffects(state);
  const proof = findEquivocation(
    owner,
    all.map(({ accepted }) => accepted),
  );
  if (proof !== undefined) return onFrozen(rules, state, proof);
  const usablePromises = selectPromises({ owner, set, proposer: member }, all);
  const [highest] = usablePromises;
  if (highest === undefined) return noEffects(state);
  const { proven } = state.seen ?? {};
  const isProven = ({ ballot }: Proposal): boolean =>
    proven !== undefined && sameBallot(proven.ballot, ballot);
  const hasUnconfirmedReport = all.some(
    (each) =>
      isOnlySelfReported({ owner, set, proposer: member }, each, all) && !isProven(each.accepted),
  );
  if (hasUnconfirmedReport && !hasTimedOut && all.length < set.members.length)
    return noEffects(state);
  const reports = usablePromises.map(({ accepted }) => accepted);
  const cell = {
    ballot: highest.accepted.ballot,
    digest: highest.accepted.digest,
    cell: highest.cell,
  };
  if (member === owner) return continueFromHighestCell(rules, state, phase.ballot, cell, reports);
  const { from, ...evidence } = chooseBaseCell(
    state,
    phase.ballot,
    all.map(withoutCell),
    highest,
    cell,
  );
  return continueFromHighestCell(rules, { ...state, ...evidence }, phase.ballot, from, reports);
}

/**
 * Picks the cell that a proposing guardian continues from, and builds the proof for it. That is `cell`, which the
 * current round's promises yield, unless the proposer has kept signed votes or promises for a later cell in `seen`.
 */
function chooseBaseCell<V, C>(
  { set, seen }: ProposerState<V, C>,
  ballot: Ballot,
  signedPromises: readonly Reading[],
  highest: Reading,
  cell: DecidedCell<V>,
): Pick<ProposerState<V, C>, 'basis' | 'seen'> & { readonly from: DecidedCell<V> } {
  const basis = { kind: 'promises' as const, readings: signedPromises };
  const { proven, shown } = seen ?? {};
  if (
    doEarlierPromisesPrevail(set, shown, signedPromises, highest) &&
    shown.from.digest !== cell.digest
  ) {
    const { from, ...earlierRound } = shown;
    return { from, basis: { ...basis, shown: earlierRound } };
  }
  if (hasHigherBallot(proven, highest)) {
    const { digest, votes } = proven;
    return { from: proven, basis: { ...basis, proven: { ballot: proven.ballot, digest, votes } } };
  }
  return {
    from: cell,
    basis,
    seen: { ...seen, shown: { ballot, readings: signedPromises, from: cell } },
  };
}

/** A promise without the cell that came with it. */
function withoutCell<V>({ guardian, accepted, signature }: PromiseWithCell<V>): Reading {
  return { guardian, accepted, signature };
}

function proposalOf<V, C>({ ballot, digest, signature, from }: Report<V, C>): Proposal {
  return { ballot, digest, signature, ...(from === undefined ? {} : { from }) };
}

/**
 * The cell that a promise reports, or undefined unless its proposer signed it and was entitled to propose it. `checked`
 * is the cell if it was already verified for another promise.
 */
function verifyReportedCell<V, C>(
  rules: Rules<V, C>,
  { owner, set, current }: ProposerState<V, C>,
  { ballot, digest, signature, from, cell, grounds }: Report<V, C>,
  checked: Cell<V> | undefined,
): Cell<V> | undefined {
  const isSeed = sameBallot(ballot, seedBallot);
  const statement = { kind: 'proposal' as const, owner, epoch: set.epoch, ballot, digest };
  if (!isSeed && !rules.verify(ballot.proposer, statement, signature)) return undefined;
  if (checked !== undefined) return checked;
  const knownCell = cell ?? (current?.digest === digest ? current.cell : undefined);
  const matchesDigest = (each: Cell<V>): boolean => rules.digest(owner, set.epoch, each) === digest;
  if (isSeed || ballot.proposer === owner)
    return knownCell && matchesDigest(knownCell) ? knownCell : undefined;
  const verifiedJustification =
    grounds && verifyJustification(rules, { owner, set }, ballot, grounds, knownCell);
  if (
    verifiedJustification === undefined ||
    from === undefined ||
    !sameBallot(verifiedJustification.from, from)
  )
    return undefined;
  return matchesDigest(verifiedJustification.cell) ? verifiedJustification.cell : undefined;
}
