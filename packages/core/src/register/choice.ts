/**
 * Chooses the cell that a proposer must continue from: of those that a quorum's promises report, the one with the
 * highest ballot. A cell that its proposer was not entitled to propose never gets here (`justification.ts`). A Byzantine
 * guardian can still sign two cells under one ballot, and misreport its own state. Two rules handle that:
 *
 * 1. A guardian that signed two cells under one ballot is proven Byzantine, and its promise is ignored. The cell that
 *    more of the other guardians report wins. If either may have been decided, the proposer waits for more promises.
 * 2. A guardian's own earlier proposal counts only if another guardian reports it or a later one, because the proposer
 *    forwards its own promise without the justification. What it can prove with votes or earlier promises still counts
 *    (`hasHigherBallot`, `doEarlierPromisesPrevail`).
 *
 * Both rules need any two quorums to share two guardians, as in sets of four or six. In a set of three, a Byzantine
 * guardian and one other form a quorum.
 */

import type { MemberId } from '../crypto/types.ts';
import type { GuardianSet } from '../estate/types.ts';
import { compareBallots, sameBallot, seedBallot } from './ballot.ts';
import type { Rules, Statement } from './cell.ts';
import type { Basis, Proposal, QuorumPromises, Reading } from './messages.ts';
import { guardianKey, isGuardian, quorumOf } from './quorum.ts';
import { isDecided } from './seed.ts';
import type { Ballot, Proof } from './types.ts';

/** A register, its guardians, and the proposer that requested the promises. */
export interface PrepareContext {
  readonly owner: MemberId;
  readonly set: GuardianSet;
  readonly proposer: MemberId;
}

/**
 * Selects the promises that the proposer may rely on. The first reports the cell from which the proposer must continue.
 * Returns an empty list if more promises are needed.
 */
export function selectPromises<R extends Reading>(
  context: PrepareContext,
  promises: readonly R[],
): readonly R[] {
  const { owner, set } = context;
  const equivocations = promises.filter(({ accepted }) =>
    hasConflictingReport(owner, accepted, promises),
  );
  const isByzantine = (member: MemberId): boolean =>
    equivocations.some(({ accepted }) => accepted.ballot.proposer === member);
  const trustedPromises = promises.filter(({ guardian }) => !isByzantine(guardian.member));
  if (trustedPromises.length < quorumOf(set)) return [];
  const countReports = ({ accepted }: R): number =>
    trustedPromises.filter((each) => isSameCell(each.accepted, accepted)).length;
  const usablePromises = trustedPromises
    .filter((each) => !isOnlySelfReported(context, each, trustedPromises))
    .toSorted(
      (a, b) =>
        compareBallots(b.accepted.ballot, a.accepted.ballot) || countReports(b) - countReports(a),
    );
  const [highest] = usablePromises;
  const other = usablePromises.find(
    ({ accepted }) =>
      highest &&
      sameBallot(accepted.ballot, highest.accepted.ballot) &&
      !isSameCell(accepted, highest.accepted),
  );
  // Wait for more promises if another cell under the same ballot may have been decided. Its Byzantine proposer and the
  // guardians that have not answered may have voted for it.
  const missingCount = set.members.length - trustedPromises.length;
  return other !== undefined && countReports(other) + missingCount >= quorumOf(set)
    ? []
    : usablePromises;
}

function isSameCell(one: Proposal, other: Proposal): boolean {
  return one.digest === other.digest && sameBallot(one.ballot, other.ballot);
}

/**
 * True if the promise reports a cell that `proposer`, the current proposer, itself proposed in another member's register,
 * and no other guardian reports that ballot or a later one. Always false if two quorums may share only one guardian.
 */
export function isOnlySelfReported(
  { owner, set, proposer }: PrepareContext,
  { accepted: { ballot } }: Reading,
  promises: readonly Reading[],
): boolean {
  const quorumsShareTwoGuardians = 2 * quorumOf(set) - set.members.length > 1;
  if (!quorumsShareTwoGuardians || proposer === owner || ballot.proposer !== proposer) return false;
  return !promises.some(
    (each) =>
      each.guardian.member !== proposer && compareBallots(latestBallotProvenBy(each), ballot) >= 0,
  );
}

/**
 * Returns the latest ballot for which a guardian's promise is evidence, normally that of the reported cell. If the
 * guardian proposed that cell itself, returns the ballot of the cell on which it based the proposal. Such a proposal
 * may exist only in the guardian's own store, and says nothing about other proposals between the two ballots.
 */
function latestBallotProvenBy({ guardian, accepted: { ballot, from } }: Reading): Ballot {
  return ballot.proposer === guardian.member && from !== undefined ? from : ballot;
}

function hasConflictingReport(
  owner: MemberId,
  { ballot, digest }: Reading['accepted'],
  promises: readonly Reading[],
): boolean {
  if (ballot.proposer === owner) return false;
  return promises.some(
    ({ accepted }) => sameBallot(accepted.ballot, ballot) && accepted.digest !== digest,
  );
}

/**
 * Verifies that `basis` entitles the proposer of `ballot` to continue from the cell of `digest`. Returns the ballot
 * under which that cell was proposed, or undefined if the check fails.
 */
export function verifyBasis<V, C>(
  rules: Rules<V, C>,
  { owner, set }: Pick<PrepareContext, 'owner' | 'set'>,
  ballot: Ballot,
  digest: string,
  basis: Basis | undefined,
): Ballot | undefined {
  if (basis === undefined) return undefined;
  if (basis.kind === 'votes') {
    const previousBallot = { ...ballot, counter: ballot.counter - 1 };
    const decisionToVerify = { owner, set, ballot: previousBallot, digest };
    return isDecided(rules.verify, decisionToVerify, basis.votes) ? previousBallot : undefined;
  }
  const context = { owner, set, proposer: ballot.proposer };
  const highestReported = highestPromise(rules, context, ballot, basis.readings);
  if (highestReported === undefined) return undefined;
  const { proven, shown } = basis;
  if (hasHigherBallot(proven, highestReported)) {
    const isProven = isDecided(rules.verify, { owner, set, ...proven }, proven.votes);
    return isProven && proven.digest === digest ? proven.ballot : undefined;
  }
  const prevailingPromise = doEarlierPromisesPrevail(set, shown, basis.readings, highestReported)
    ? highestPromise(rules, context, shown.ballot, shown.readings)
    : highestReported;
  return prevailingPromise?.accepted.digest === digest
    ? prevailingPromise.accepted.ballot
    : undefined;
}

/** Verifies promises for `ballot`, and returns the one to continue from. Undefined if they are too few or invalid. */
function highestPromise<V, C>(
  rules: Rules<V, C>,
  context: PrepareContext,
  ballot: Ballot,
  promises: readonly Reading[],
): Reading | undefined {
  const { owner, set, proposer } = context;
  const { epoch } = set;
  const signedPromises = onePerGuardian(promises);
  const areSigned = signedPromises.every((each) => {
    const { guardian, accepted, signature } = each;
    const { ballot: at, digest } = accepted;
    const proposal = { kind: 'proposal', owner, epoch, ballot: at, digest } as const;
    return (
      isGuardian(set, guardian) &&
      rules.verify(guardian.member, promiseStatement(owner, epoch, ballot, each), signature) &&
      // Only `seedBallot` needs no signature. Otherwise a Byzantine guardian could invent a ballot above all others.
      (sameBallot(at, seedBallot) || rules.verify(at.proposer, proposal, accepted.signature))
    );
  });
  return areSigned && ballot.proposer === proposer
    ? selectPromises(context, signedPromises)[0]
    : undefined;
}

function onePerGuardian(signedPromises: readonly Reading[]): readonly Reading[] {
  return [...new Map(signedPromises.map((each) => [guardianKey(each.guardian), each])).values()];
}

/**
 * True if `proven` has a higher ballot than the highest cell that the promises report (`highest`).
 *
 * Example: a guardian sees its proposal decided. Then a second guardian is rolled back, and a third is unreachable. No
 * other guardian reports the cell, but its votes still prove the decision.
 */
export function hasHigherBallot<P extends Pick<Proof, 'ballot'>>(
  proven: P | undefined,
  highest: Reading,
): proven is P {
  return proven !== undefined && compareBallots(proven.ballot, highest.accepted.ballot) > 0;
}

/**
 * True if the promises of an earlier round (`shown`) take precedence over the current ones: their ballot is above the
 * highest cell reported now, and not all guardians have answered.
 *
 * Example: promises report a cell to a guardian. It proposes the cell again, but only its own store accepts. Then the
 * guardian that reported the cell is rolled back, and a third is unreachable. If all guardians answer, one of them
 * reports the cell, so the earlier round is not needed.
 */
export function doEarlierPromisesPrevail<S extends QuorumPromises>(
  set: GuardianSet,
  shown: S | undefined,
  signedPromises: readonly Reading[],
  highest: Reading,
): shown is S {
  return (
    hasHigherBallot(shown, highest) && onePerGuardian(signedPromises).length < set.members.length
  );
}

/** Builds the statement that a guardian signs when it promises a ballot. */
export function promiseStatement(
  owner: MemberId,
  epoch: number,
  ballot: Ballot,
  { guardian, accepted }: Pick<Reading, 'guardian' | 'accepted'>,
): Statement {
  const { digest, from } = accepted;
  const fields = { owner, epoch, ballot, digest, guardian, accepted: accepted.ballot };
  return { kind: 'promise', ...fields, ...(from === undefined ? {} : { from }) };
}
