/**
 * What a proposer does with the highest accepted cell in a quorum's promises. To confirm a cell, it proposes that cell
 * again, unless a quorum already reports it.
 *
 * 1. The cell is a reconfiguration: nothing may follow it. Propose it again to collect votes, and continue in the next
 *    epoch.
 * 2. A read: confirm the cell and return it.
 * 3. A change of guardians: propose the reconfiguration, unless the register has already moved on. Enlist the next
 *    guardians first if that was skipped because the proposer began in an older epoch.
 * 4. A write that finds its own cell, or a later cell with its mark: the write took effect. Confirm the cell.
 * 5. A write whose base is still current: propose the change under the new ballot.
 * 6. A write that finds another cell: confirm it and report `conflict`. Report `uncertain` if later versions hide
 *    whether the write took effect.
 */
import type { MemberId } from '../crypto/types.ts';
import { compareBallots, sameBallot } from './ballot.ts';
import type { Rules } from './cell.ts';
import type { Equivocation, Proposal } from './messages.ts';
import type {
  DecidedCell,
  Goal,
  ProposerState,
  ProposerStep,
  WriteVerdict,
} from './proposerState.ts';
import { quorumOf, sameSet } from './quorum.ts';
import { finishGoal, proposeStep, repropose, sendRequests } from './rounds.ts';
import type { Ballot } from './types.ts';

type WriteGoal<C> = Extract<Goal<C>, { kind: 'write' }>;
type ReconfigureGoal = Extract<Goal<never>, { kind: 'move' }>;

/** Proof that the owner signed two cells under the highest reported ballot, or undefined if it did not. */
export function findEquivocation(
  owner: MemberId,
  reports: readonly Proposal[],
): Equivocation | undefined {
  const highest = reports.reduce((a, b) => (compareBallots(a.ballot, b.ballot) >= 0 ? a : b));
  const { ballot, digest, signature } = highest;
  if (ballot.proposer !== owner) return undefined;
  const other = reports.find((each) => sameBallot(each.ballot, ballot) && each.digest !== digest);
  if (other === undefined) return undefined;
  return { ballot, digests: [digest, other.digest], signatures: [signature, other.signature] };
}

/** Continues after a quorum has promised `ballot`. `highest` is the highest accepted cell in the promises. */
export function continueFromHighestCell<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  ballot: Ballot,
  highest: DecidedCell<V>,
  reports: readonly Proposal[],
): ProposerStep<V, C> {
  const { goal } = state;
  if (goal === undefined) throw new Error('register: promises without a goal');
  const isHighest = ({ ballot: at, digest }: Proposal): boolean =>
    sameBallot(at, highest.ballot) && digest === highest.digest;
  const matchCount = reports.filter(isHighest).length;
  const hasQuorum = matchCount >= quorumOf(state.set);
  const finishWithVerdict = (verdict: WriteVerdict): ProposerStep<V, C> => {
    if (!hasQuorum || (goal.kind === 'read' && goal.proof))
      return repropose(rules, state, { ...highest, ballot }, verdict);
    return finishGoal(
      { ...state, standing: ballot, current: highest },
      { kind: verdict, value: highest },
    );
  };
  if (highest.cell.next !== undefined)
    return repropose(rules, state, { ...highest, ballot }, 'decided');
  switch (goal.kind) {
    case 'read':
      return finishWithVerdict('decided');
    case 'move':
      if (!isNextEpoch(state, goal)) {
        return finishWithVerdict(sameSet(state.set, goal.next) ? 'decided' : 'conflict');
      }
      if (!goal.ready)
        return sendRequests(rules, {
          ...state,
          phase: { kind: 'enlisting', next: goal.next, ready: [] },
        });
      return (
        proposeStep(rules, state, ballot, highest, cellStepForReconfiguration(highest, goal)) ??
        finishWithVerdict('conflict')
      );
    case 'write': {
      const status = classifyWrite(state, goal, highest);
      if (status !== 'base') return finishWithVerdict(status);
      return (
        proposeStep(
          rules,
          state,
          ballot,
          highest,
          cellStepForWrite(state, goal, ballot, highest),
        ) ?? finishWithVerdict('conflict')
      );
    }
  }
}

/**
 * Proposes under the ballot that a quorum has already promised, which saves the prepare round. Returns undefined if the
 * goal yields no proposal on `current`. The caller must then prepare, because `current` may be stale.
 */
export function proposeWithoutPrepare<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
): ProposerStep<V, C> | undefined {
  const { goal, standing, current } = state;
  if (standing === undefined || current === undefined) return undefined;
  if (goal?.kind === 'move' && goal.ready && isNextEpoch(state, goal)) {
    return proposeStep(rules, state, standing, current, cellStepForReconfiguration(current, goal));
  }
  if (goal?.kind !== 'write' || classifyWrite(state, goal, current) !== 'base') return undefined;
  return proposeStep(
    rules,
    state,
    standing,
    current,
    cellStepForWrite(state, goal, standing, current),
  );
}

/** True if the new guardians are for the epoch that directly follows the proposer's current one. */
export function isNextEpoch<V, C>(
  { set }: ProposerState<V, C>,
  { next }: ReconfigureGoal,
): boolean {
  return next.epoch === set.epoch + 1;
}

/**
 * Compares a pending write with the cell that the proposer has read. Returns `base` if the write can be proposed on top
 * of that cell, and otherwise the write's outcome.
 */
function classifyWrite<V, C>(
  { owner, member }: ProposerState<V, C>,
  { base, sent }: WriteGoal<C>,
  { cell, digest }: DecidedCell<V>,
): WriteVerdict | 'base' {
  if (sent !== undefined) {
    if (digest === sent.digest) return 'decided';
    if (member === owner && cell.mark === sent.mark) return 'decided';
    if (cell.version > sent.version && member !== owner) return 'uncertain';
  }
  return base === undefined || base === digest ? 'base' : 'conflict';
}

function cellStepForReconfiguration<V, C>(
  { cell }: DecidedCell<V>,
  { next }: ReconfigureGoal,
): { readonly changes: readonly C[]; readonly mark: string; readonly next: typeof next } {
  return { changes: [], mark: cell.mark, next };
}

/**
 * Returns the changes and the mark for the cell that a write proposes. Only the owner sets a new mark, by which it
 * recognizes its write even after guardians have written later cells.
 */
function cellStepForWrite<V, C>(
  { owner, member }: ProposerState<V, C>,
  { changes, sent }: WriteGoal<C>,
  ballot: Ballot,
  { cell }: DecidedCell<V>,
): { readonly changes: readonly C[]; readonly mark: string } {
  if (member !== owner) return { changes, mark: cell.mark };
  return { changes, mark: sent?.mark ?? `${ballot.bootNonce}/${ballot.counter}` };
}
