/** An acceptor's stored record, constructors of its answers, and the check of the proof that freezes a register. */

import type { MemberId } from '../crypto/types.ts';
import type { Change } from '../estate/changes.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import { seedBallot } from './ballot.ts';
import type { Rules, Statement } from './cell.ts';
import type { Accepted, Answer, Equivocation, RefusedBecause } from './messages.ts';
import type { Ballot } from './types.ts';

/** What an acceptor stores for one register and epoch. `cluster/guarding/pruning.ts` decides when it can be deleted. */
export interface AcceptorRecord<V, C = Change> {
  readonly owner: MemberId;
  readonly guardian: Guardian;
  readonly set: GuardianSet;
  /** The guardians of the previous epoch, whose reconfiguration seeds this epoch. */
  readonly previous: GuardianSet;
  /** True once the guardian has enlisted. It answers `ready` only after this is durable. */
  readonly ready: boolean;
  /** The highest promised ballot. Lower ballots are refused. */
  readonly promised: Ballot;
  /** The proposal that this guardian accepted last. It is absent until the guardian is seeded. */
  readonly accepted?: Accepted<V, C>;
  /** If present, the guardian has stopped voting in this epoch, for this reason. */
  readonly abstains?: string;
  readonly frozen?: Equivocation;
}

/** The record to store (the same one when nothing changed) and the answer, if there is one. */
export interface AcceptorDecision<V, C> {
  readonly record: AcceptorRecord<V, C>;
  readonly answer: Answer<V, C> | undefined;
}

/** Builds the statement that a proposer signs to propose a cell under a ballot. */
export function proposalStatement<V, C>(
  record: AcceptorRecord<V, C>,
  ballot: Ballot,
  digest: string,
): Statement {
  return { kind: 'proposal', owner: record.owner, epoch: record.set.epoch, ballot, digest };
}

/** Signs this guardian's vote for an accepted proposal, and returns the answer that carries the vote. */
export function signVote<V, C>(
  rules: Rules<V, C>,
  record: AcceptorRecord<V, C>,
  { ballot, digest }: Accepted<V, C>,
): Answer<V, C> {
  const { owner, guardian } = record;
  const { epoch } = record.set;
  const signature = rules.sign({ kind: 'vote', owner, epoch, ballot, digest, guardian });
  return { ...answerHeader(record), type: 'accepted', ballot, digest, signature };
}

/** The fields that every answer has: the register's owner, the epoch and the answering guardian. */
export function answerHeader<V, C>(
  record: AcceptorRecord<V, C>,
): {
  readonly owner: MemberId;
  readonly epoch: number;
  readonly guardian: Guardian;
} {
  return { owner: record.owner, epoch: record.set.epoch, guardian: record.guardian };
}

/** Refuses a request, and leaves the record unchanged. */
export function refuseRequest<V, C>(
  record: AcceptorRecord<V, C>,
  of: 'prepare' | 'accept' | 'enlist' | 'seed',
  because: RefusedBecause,
  ballot: Ballot = seedBallot,
): AcceptorDecision<V, C> {
  const { promised } = record;
  return {
    record,
    answer: { ...answerHeader(record), type: 'refused', of, ballot, because, promised },
  };
}

/**
 * Do the two signatures prove that the owner proposed two cells under one ballot? That freezes its register. A guardian
 * that contradicts itself is ignored instead (see choice.ts).
 */
export function isEquivocation<V, C>(
  rules: Rules<V, C>,
  owner: MemberId,
  epoch: number,
  { ballot, digests, signatures }: Equivocation,
): boolean {
  const isSigned = (index: 0 | 1): boolean => {
    const digest = digests[index];
    const statement: Statement = { kind: 'proposal', owner, epoch, ballot, digest };
    return rules.verify(ballot.proposer, statement, signatures[index]);
  };
  return ballot.proposer === owner && digests[0] !== digests[1] && isSigned(0) && isSigned(1);
}
