/**
 * What happened to a cluster that its promises depend on. Fault events note them here, and checkers look at them before they
 * call something broken: an address that a liar gave away twice may end up on two nodes, say.
 */
import type { Estate, OutboxEntry } from '../../estate/types.ts';
import type { AcceptorRecord } from '../../register/judgement.ts';

/** What happened in one run. */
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
  /** @internal What a census took from members that are gone. */
  readonly givenUp: GivenUp;
  /** @internal Stores that went back in time, by owner and epoch of the register that they keep. */
  readonly wentBack: Map<string, WentBack>;
}

/** A store that went back, or that two run on, and what it knew by then; undefined: it never knows all of it again. */
export interface WentBack {
  readonly store: string;
  readonly was: AcceptorRecord<Estate> | undefined;
}

/** A piece of a register: a prefix of a pool. */
export interface Piece {
  readonly pool: string;
  readonly prefix: string;
}

/** What a census takes from members that are gone. */
export interface GivenUp {
  /** Members of which an operator said so, with `--unsafe`. */
  readonly members: Set<string>;
  /** True where this block of a member that was given up is another one's by now. */
  has(member: string, block: number): boolean;
  /** True where all of it is. The register of that member may go on naming it: a quorum of guardians may not have heard. */
  hasAll(member: string, piece: Piece): boolean;
  /** Notes that a census took this block from that member. */
  take(member: string, block: number): void;
  /** True for a change of a register by a census: it inherits from a member that was given up, or shuts it out. */
  isCensus(before: Estate | undefined, after: Estate): boolean;
  /**
   * What leaves an outbox in this change and is the receiver's: a census shut it out here, or took all that it has
   * before somebody settled the register of a giver that is gone.
   */
  leftTo(before: Estate | undefined, after: Estate): readonly OutboxEntry[];
  /** Blocks of these pieces. */
  blocksOf(pieces: readonly Piece[]): readonly number[];
}
