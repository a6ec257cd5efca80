/**
 * The incidents of a run that limit its guarantees. Fault events record them, and checkers consult them before they
 * report a violation. For example, an address that a Byzantine member granted twice may be live on two nodes.
 */
import type { Estate, OutboxEntry } from '../../estate/types.ts';
import type { AcceptorRecord } from '../../register/acceptorAnswers.ts';

/** The incidents of one run that limit its guarantees. */
export interface Incidents {
  /** The names of the events that have been attempted so far. */
  readonly tried: Set<string>;
  /**
   * How often documented limits excused a failure, as `<invariant>: <limit>` and in total as `<invariant>`. A limit that
   * many liveness checks share has no invariant.
   */
  readonly excused: Map<string, number>;
  /** Blocks that a Byzantine member granted twice. The invariants do not apply to them. */
  readonly tainted: Set<number>;
  /**
   * The blocks that a Byzantine member granted but also kept. Each item is `<member> <record> <block>`, where `record`
   * is the id of the record by which the member owns the block.
   */
  readonly keptBack: Set<string>;
  /** True if a Byzantine member granted any address of this prefix twice. */
  isTainted(pool: string, prefix: string): boolean;
  /** Members that broke the protocol, or whose disk did. Their own grants may be stuck. */
  readonly liars: Set<string>;
  /** The ids of records that grant the same addresses to two members. */
  readonly equivocations: string[];
  /** The members whose `forget` was ordered while they were running, or had not finished when they were switched on. */
  readonly wronglyForgotten: Set<string>;
  /** Members whose machines were switched on again after they were presumed dead. */
  readonly returned: Set<string>;
  /** @internal The space that censuses took from force-forgotten members. */
  readonly givenUp: GivenUp;
  /** @internal Rolled-back guardian databases, keyed by the owner and epoch of each register that they store. */
  readonly wentBack: Map<string, WentBack>;
}

/**
 * A guardian's database that was rolled back or cloned. `was` is its copy of one register before the fault, which it
 * must catch up with. `was` is undefined for a cloned guardian, which never counts as caught up.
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
   * True if other members have taken over all blocks of this prefix from a force-forgotten member. That member's
   * register may still list the blocks, because its guardians may not know of the census.
   */
  hasAll(member: string, piece: Piece): boolean;
  /** Records that a census has taken `block` from the force-forgotten `member`. */
  take(member: string, block: number): void;
  /**
   * True if a census caused this change: the register bars grants with a force-forgotten member, or inherits from one.
   */
  isCensus(before: Estate | undefined, after: Estate): boolean;
  /**
   * Returns the grants to force-forgotten members that this register write removes from the outbox, and that count as
   * received. A grant counts as received if the write bars its recipient, or if a census took all the recipient's space
   * while the grant was still in a dead donor's outbox.
   */
  leftTo(before: Estate | undefined, after: Estate): readonly OutboxEntry[];
  /** Returns the numbers of all blocks in these prefixes. */
  blocksOf(pieces: readonly Piece[]): readonly number[];
}
