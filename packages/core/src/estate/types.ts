import type { Cidr } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { RecordId, SignedRecord } from '../entries/types.ts';

/**
 * The state of a holding.
 * - `reserve`: owned and unused. It can be opened or granted.
 * - `committed`: one open block, from which this node allocates.
 * - `resting`: in hold-down after a `forget`. It cannot be opened or granted until that ends.
 */
export type Use = 'reserve' | 'committed' | 'resting';

/** The node to which a VM is migrating, and the id of its handover request. */
export interface HandoverTarget {
  readonly member: MemberId;
  readonly id: string;
}

/** A single address that may be earmarked for another node. Needs feature level 3. */
export interface EarmarkFields {
  /**
   * The target of a handover. One of its pods may use the address, so the address is never reserve, and is granted to
   * no other node.
   */
  readonly promisedTo?: HandoverTarget;
}

/** The durable addresses of one block. Outside a committed holding, they need feature level 4. */
export interface DurableFields {
  /**
   * The block's durable bindings, separated by spaces. Each is `key:offset`: the hash of the durable name, and the
   * address's position in the block. This field needs feature level 3.
   */
  readonly durableKeys?: string;
  /**
   * The escaped durable names, in the order of `durableKeys` and separated by spaces. An unknown name is empty. This
   * field needs feature level 4.
   */
  readonly durableNames?: string;
}

/** One CIDR piece of what a member owns. */
export interface Holding extends EarmarkFields, DurableFields {
  readonly pool: string;
  readonly prefix: Cidr;
  readonly version: number;
  /** The record by which the member owns this prefix. Holdings split from one record share its id and version. */
  readonly record: RecordId;
  readonly use: Use;
}

/** The checkpoint generation that a grant carries, as does a change that makes or accepts grants. */
export interface Stamped {
  /** The checkpoint generation of the member that wrote the grant. It is absent before the first checkpoint. */
  readonly generation?: number;
}

/** A grant whose space has left the donor's holdings. The donor resends it until the recipient acknowledges it. */
export interface OutboxEntry extends Stamped, EarmarkFields, DurableFields {
  readonly to: MemberId;
  /** Numbers this estate's grants to `to`, from 1 and without gaps. */
  readonly counter: number;
  readonly record: SignedRecord;
  /** The addresses may still be in use, so the recipient puts them in hold-down. */
  readonly rest?: true;
}

/** An acceptor of registers: a member and the id of its database. With a new database, a member is a new guardian. */
export interface Guardian {
  readonly member: MemberId;
  readonly store: string;
}

/** The guardians that keep a register: members with the store that each had when it was seeded. */
export interface GuardianSet {
  readonly epoch: number;
  /** Empty if the owner is its own only guardian. */
  readonly members: readonly Guardian[];
}

/**
 * All that one member owns. Value of its register: every change is one compare-and-set,
 * durable before anything that follows from it is sent or used. Plain data, never mutated.
 *
 * Invariant: holdings are disjoint, in address order per pool, and a committed holding is exactly one block.
 */
export interface Estate {
  readonly member: MemberId;
  readonly holdings: readonly Holding[];
  /** For each recipient, the number of the last grant that this estate sent to it. */
  readonly out: Readonly<Record<MemberId, number>>;
  /** For each donor, the number of the last grant that this estate accepted from it. */
  readonly in: Readonly<Record<MemberId, number>>;
  /**
   * Two checkpoint generations for each donor that has a grant counter. `floor` is the estate's floor when that counter
   * was created, and `last` is the highest generation of an accepted grant. A donor is omitted if both are 0.
   */
  readonly generations?: Readonly<
    Record<MemberId, { readonly floor: number; readonly last: number }>
  >;
  /**
   * The estate's floor, which exceeds the generation of every grant whose counter was dropped. It is absent until a
   * counter is dropped.
   */
  readonly floor?: number;
  /** Counts the changes of durable addresses. Absent until the first. */
  readonly durableSerial?: number;
  readonly outbox: readonly OutboxEntry[];
  readonly guardians: GuardianSet;
  /**
   * The id of the current start of the owner's agent. If another id replaces it while that agent runs, a clone exists.
   */
  readonly bootNonce: string;
  /**
   * Set permanently by a leave or a forget. A sealed estate has no holdings and accepts no grants, but its outbox
   * drains.
   */
  readonly sealed?: true;
  /** The force-forgotten members, sorted. Grants to and from them are permanently refused. */
  readonly shut?: readonly MemberId[];
  /**
   * Records that took effect in this register, and may not be in the replicated set yet. Any member that reads them
   * here publishes them. Absent if there are none.
   */
  readonly unpublished?: readonly SignedRecord[];
}
