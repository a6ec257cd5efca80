/**
 * The incidents of a run that limit its guarantees. Fault events record them, and checkers consult them before they
 * report a violation. For example, an address that a Byzantine member granted twice may be live on two nodes.
 */
import type { Estate, OutboxEntry } from '../../estate/types.ts';
import type { AcceptorRecord } from '../../register/judgement.ts';

/** The incidents of one run that limit its guarantees. */
export interface Incidents {
  /** The names of the events that have been attempted so far. */
  readonly tried: Set<string>;
  /** Failures caused by documented limits, by invariant. They do not count as violations. */
  readonly excused: Map<string, number>;
  /** Blocks that a Byzantine member granted twice. The invariants do not apply to them. */
  readonly tainted: Set<number>;
  /**
   * Blocks that a Byzantine member granted but also kept. Each key has its member id, the record by which it owns the block, and the
   * block.
   */
  readonly keptBack: Set<string>;
  /** True if a Byzantine member granted any address of this prefix twice. */
  isTainted(pool: string, prefix: string): boolean;
  /** Members that broke the protocol, or whose disk did. Their own grants may be stuck. */
  readonly liars: Set<string>;
  /** The ids of records that grant the same addresses to two members. */
  readonly equivocations: string[];
  /** Members that an operator force-forgot while they were running. */
  readonly wronglyForgotten: Set<string>;
  /** Members whose machines were switched on again after they were presumed dead. */
  readonly returned: Set<string>;
  /** @internal The space that censuses took from force-forgotten members. */
  readonly givenUp: GivenUp;
  /** @internal Rolled-back guardian databases, keyed by the owner and epoch of each register that they store. */
  readonly wentBack: Map<string, WentBack>;
}

/**
 * A guardian's database that was rolled back or cloned. `was`: its state before that; undefined if it can never catch
 * up.
 */
export interface WentBack {
  readonly store: string;
  readonly was: AcceptorRecord<Estate> | undefined;
}

/** A piece of a register: a prefix of a pool. */
export interface Piece {
  readonly pool: string;
  readonly prefix: string;
}

/** Tracks the space that censuses take from force-forgotten members. */
export interface GivenUp {
  /** The members that an operator has named in `forget --unsafe`. */
  readonly members: Set<string>;
  /** True if another member has taken over this block of a force-forgotten member. */
  has(member: string, block: number): boolean;
  /**
   * Like `has`, for all blocks of a prefix. The old register may still list them, because its guardians may not know.
   */
  hasAll(member: string, piece: Piece): boolean;
  /** Notes that a census took this block from that member. */
  take(member: string, block: number): void;
  /**
   * True if a census caused this change: the register bars grants with a force-forgotten member, or inherits from one.
   */
  isCensus(before: Estate | undefined, after: Estate): boolean;
  /**
   * The grants that leave the outbox in this change and count as received. That happens if this change bars the
   * recipient for a census, or if a census took all the recipient's space while the grant was still in the dead donor's
   * outbox.
   */
  leftTo(before: Estate | undefined, after: Estate): readonly OutboxEntry[];
  /** Blocks of these pieces. */
  blocksOf(pieces: readonly Piece[]): readonly number[];
}
