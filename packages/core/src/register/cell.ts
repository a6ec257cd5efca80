/**
 * Defines a register's cells and the operations on their values. The register code accesses values only through
 * `Rules`, so it works both for estates and for the simple values of a model checker.
 */

import type { MemberId } from '../crypto/types.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import type { Ballot } from './types.ts';

/** One version of a register's content. A new version is made from the one before by changes. */
export interface Cell<V> {
  /** The cell's version number. Two decided cells of a register with the same version are identical. */
  readonly version: number;
  /**
   * Identifies the owner's last write that this cell includes: `nonce/counter` of the ballot that first proposed it.
   */
  readonly mark: string;
  readonly value: V;
  /**
   * The next epoch's guardians. If present, this cell is a reconfiguration: it ends its epoch, and seeds those
   * guardians.
   */
  readonly next?: GuardianSet;
}

/** Names one cell of one register and epoch; equal cells have equal digests. */
export type Digest = string;

/** The content that an acceptor or a proposer signs. */
export interface Statement {
  /** The kind of statement. A proposer signs proposals, and a guardian signs promises and votes. */
  readonly kind: 'proposal' | 'promise' | 'vote';
  readonly owner: MemberId;
  readonly epoch: number;
  readonly ballot: Ballot;
  readonly digest: Digest;
  /** The guardian that promises or votes. Absent in a proposal, where the ballot names the proposer. */
  readonly guardian?: Guardian;
  /** In a promise: the ballot under which the guardian accepted the cell of `digest`. */
  readonly accepted?: Ballot;
  /** In a promise, if a guardian proposed the accepted cell: the ballot of the cell that this proposal was based on. */
  readonly from?: Ballot;
}

/** The operations on a register's values, and the local member's functions to sign and verify. */
export interface Rules<V, C> {
  /** The value after a change, or undefined when the change does not apply. */
  readonly apply: (value: V, change: C) => V | undefined;
  /** True for changes that guardians may make as well. All others are the owner's alone. */
  readonly isForGuardians: (change: C) => boolean;
  /** Adapts a value to a new guardian set, for the first cell of that set's epoch. */
  readonly move: (value: V, to: GuardianSet) => V;
  readonly digest: (owner: MemberId, epoch: number, cell: Cell<V>) => Digest;
  /** True if the value and its proof would not fit into one message. By default there is no limit. */
  readonly isTooLarge?: (value: V) => boolean;
  /** Signs as the member that runs this code. */
  readonly sign: (statement: Statement) => Uint8Array;
  /** True when `signer` signed this statement. */
  readonly verify: (signer: MemberId, statement: Statement, signature: Uint8Array) => boolean;
}

/** The difference between a cell and its successor. */
export interface Step<C> {
  readonly changes: readonly C[];
  readonly mark: string;
  readonly next?: GuardianSet;
}

/**
 * Applies `step` to `cell`, and returns the next version. Returns undefined if a change fails or `cell` is a
 * reconfiguration.
 */
export function successor<V, C>(
  rules: Rules<V, C>,
  cell: Cell<V>,
  step: Step<C>,
): Cell<V> | undefined {
  if (cell.next !== undefined) return undefined;
  let value = cell.value;
  for (const change of step.changes) {
    const changed = rules.apply(value, change);
    if (changed === undefined) return undefined;
    value = changed;
  }
  const after = { version: cell.version + 1, mark: step.mark, value };
  return step.next === undefined ? after : { ...after, next: step.next };
}

/** Derives an epoch's first cell from the previous epoch's reconfiguration. Every guardian derives the same cell. */
export function seededCell<V, C>(rules: Rules<V, C>, stop: Cell<V>, to: GuardianSet): Cell<V> {
  const { version, mark, value } = stop;
  return { version: version + 1, mark, value: rules.move(value, to) };
}
