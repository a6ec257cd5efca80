/**
 * Verifies a guardian's proposal in another member's register. It must derive from the register's latest cell, by
 * changes that guardians may make.
 */

import { type Cell, type Rules, type Step, successor } from './cell.ts';
import { type PrepareContext, verifyBasis } from './choice.ts';
import type { Grounds } from './messages.ts';
import type { Ballot } from './types.ts';

/**
 * Recomputes a guardian's proposal from its justification. Returns the proposed cell and the ballot of the cell that it
 * is based on, or undefined if the justification is invalid. If the guardian proposed an existing cell again unchanged,
 * pass that cell as `reproposed`.
 */
export function verifyJustification<V, C>(
  rules: Rules<V, C>,
  { owner, set }: Pick<PrepareContext, 'owner' | 'set'>,
  ballot: Ballot,
  { basis, made }: Grounds<V, C>,
  reproposed: Cell<V> | undefined,
): { readonly cell: Cell<V>; readonly from: Ballot } | undefined {
  const baseCell = made?.of ?? reproposed;
  if (baseCell === undefined) return undefined;
  const digest = rules.digest(owner, set.epoch, baseCell);
  const basisBallot = verifyBasis(rules, { owner, set }, ballot, digest, basis);
  if (basisBallot === undefined) return undefined;
  if (made === undefined) return { cell: baseCell, from: basisBallot };
  if (!mayGuardianPropose(rules, made.of, made.step)) return undefined;
  const cell = successor(rules, made.of, made.step);
  return cell && { cell, from: basisBallot };
}

/** True if a guardian may propose this step. It must keep the mark, by which the owner recognizes its own writes. */
function mayGuardianPropose<V, C>(rules: Rules<V, C>, cell: Cell<V>, step: Step<C>): boolean {
  return step.mark === cell.mark && step.changes.every(rules.isForGuardians);
}
