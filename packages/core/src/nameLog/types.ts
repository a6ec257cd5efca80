/** Defines the types that the name log exchanges with the program that runs it. */
import type { AddressText, Cidr } from '../address/types.ts';
import type { BookPool } from '../book/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Refusal, Result } from '../result.ts';

/** A name with its address in one pool. All bindings of a name have the same value and revision. */
export interface NameBinding {
  readonly pool: string;
  readonly address: AddressText;
  readonly name: string;
  /** The caller's data, as JSON text. */
  readonly value?: string | undefined;
  /** Numbers the name's creation or last update. It is absent, and counts as 0, if that preceded feature level 5. */
  readonly revision?: number | undefined;
}

/** A request for one address. */
export interface NameRequest {
  readonly name: string;
  /** The pools to try, in order. If the name already has an address in one of them, it keeps that address. */
  readonly pools: readonly string[];
  /**
   * The specific address to allocate, in canonical form. The caller checks that it is neither reserved nor excluded.
   */
  readonly address?: AddressText | undefined;
  /** True if a device already uses `address`. A disabled pool records it too. */
  readonly isAdopted?: boolean | undefined;
  /** The value of a new name. An existing name must already have it. */
  readonly value?: string | undefined;
}

/** Changes an existing name in all its pools. */
export interface NameUpdate {
  readonly type: 'update';
  readonly name: string;
  /** In how many pools the name may have an address. It reserves room in the entry. */
  readonly poolCount: number;
  readonly newName?: string | undefined;
  /** Equal for a rename and its repetitions, and for no other command. */
  readonly renameId?: string | undefined;
  readonly value?: string | undefined;
  /** New addresses, at most one per pool. The caller checks that they are neither reserved nor excluded. */
  readonly moves?: readonly Pick<NameBinding, 'pool' | 'address'>[] | undefined;
  readonly ifRevision?: number | undefined;
}

/** Removes the bindings that match all given fields. */
export interface NameRelease {
  readonly type: 'release';
  readonly pools: readonly string[];
  readonly name?: string | undefined;
  readonly address?: AddressText | undefined;
  /** Replaces `name` and `address` in a conditional release. The leader refuses with `unknown-name` if nothing matches. */
  readonly conditional?:
    | (Pick<NameRelease, 'name' | 'address'> & { readonly ifRevision: number })
    | undefined;
}

/**
 * One atomic, linearizable operation.
 * - `allocate` serves all requests or none, and returns their bindings in order.
 * - `update` makes all its changes or none, and returns the name's bindings.
 * - `release` returns the bindings that it removed.
 * - `read` returns nothing. After its answer, the local table has every change that was decided before the call.
 * - `recover` is a `read` that also permits a census which may lose changes.
 * - `suspend` stops automatic allocation, because changes may have been lost, and `resume` permits it again.
 */
export type NameCommand =
  | NameUpdate
  | {
      readonly type: 'allocate';
      readonly requests: readonly NameRequest[];
      readonly exclude?: readonly Cidr[] | undefined;
    }
  | NameRelease
  | { readonly type: 'read' | 'recover' | 'suspend' | 'resume' };

/** Why a command changed nothing. With `has-other`, the name has an address or a value other than the requested one. */
export type NameRefusal = Refusal<
  | 'bad-request'
  | 'taken'
  | 'has-other'
  | 'outside'
  | 'disabled'
  | 'full'
  | 'limit'
  | 'unverified'
  | 'unknown-name'
  | 'name-taken'
  | 'wrong-revision'
>;

/** The result of a command. */
export type NameOutcome = Result<readonly NameBinding[], NameRefusal>;

/** A decided change of the table. A binding that gets a new revision is `allocated` again. */
export interface NameChange extends NameBinding {
  readonly type: 'allocated' | 'released';
}

/** A member with its database. With a new or rolled-back database, the member is another voter. */
export interface Voter {
  readonly member: MemberId;
  readonly store: string;
}

/** Identifies one start of one replica. */
export interface NameLogIdentity extends Voter {
  /** Random characters that are new at each start. Together with `store`, they are at most 48. */
  readonly start: string;
}

/** What a replica knows of the cluster. */
export interface NameLogView {
  /** The founders, the members that have announced themselves, and this node, without those that have departed. */
  readonly members: readonly MemberId[];
  /** Returns `forced` for a force-forgotten member, and `gone` for one that left, was forgotten or was revoked. */
  departure(member: MemberId): 'gone' | 'forced' | undefined;
  /** Returns the force-forgotten or revoked members that may have kept running beside this one. Default: none. */
  readonly lostWith?: (member: MemberId) => readonly MemberId[];
  /** The members that should not vote, because they are ephemeral and enough others are not. Default: none. */
  readonly nonVoters?: ReadonlySet<MemberId>;
  /** The pools with `durable=only`, by name. */
  readonly pools: ReadonlyMap<string, BookPool>;
  /** True if the first owner of a `durable=only` pool has departed. The table may have been lost with that member. */
  readonly isCreatorGone: boolean;
  /** True while this node wants to leave. */
  readonly isLeaving: boolean;
  /** True if the store may be a copy or a backup. The replica then votes only after its peers have confirmed it. */
  readonly isCopied?: boolean;
}

/** The work that a replica hands to its program. */
export interface NameLogOutput {
  /** Messages to send at once, before the write. They may be lost, repeated or reordered. */
  readonly sends: readonly { readonly to: MemberId; readonly bytes: Uint8Array }[];
  /** One atomic write, where `undefined` deletes a key. Unless it is empty, call `stored` once it is durable. */
  readonly writes: ReadonlyMap<string, string | undefined>;
  readonly answers: readonly { readonly call: number; readonly outcome: NameOutcome }[];
  readonly changes: readonly NameChange[];
}

/** A replica's copy of the table. It has only decided changes, but it may be stale unless a `read` precedes its use. */
export interface NameTableReader {
  /** The last revision that a name got. Once it is above 0, every replica needs feature level 5. */
  readonly revision: number;
  byName(pool: string, name: string): NameBinding | undefined;
  byAddress(pool: string, address: AddressText): NameBinding | undefined;
  /** True if a name has this address, or the table remembers its release. */
  hasEverBound(pool: string, address: AddressText): boolean;
  /** The pool's bindings, in no particular order. */
  list(pool: string): readonly NameBinding[];
  count(pool: string): number;
}

/** The condition of a replica. */
export interface NameLogStatus {
  /**
   * - `serving`: a leader is reachable, directly or through another member.
   * - `no-quorum`: no leader is reachable.
   * - `census`: the table is being created or recovered, which needs every member.
   * - `lost`: a majority of the voters has departed, and recovery waits for a `recover` command.
   */
  readonly state: 'serving' | 'no-quorum' | 'census' | 'lost';
  readonly leader: MemberId | undefined;
  readonly voters: readonly MemberId[];
  /** The members to which this node should keep connections. */
  readonly needed: readonly MemberId[];
  /** The members in `needed` that are unreachable. The list is empty while the state is `serving`. */
  readonly missing: readonly MemberId[];
  /** The number of decided entries that this replica has applied. */
  readonly index: number;
  /** True once this node votes, or if it should not, or the table has enough voters without it. */
  readonly hasJoined: boolean;
  /** True once this leaving node is no longer a voter, and a majority of the voters has stored its removal. */
  readonly mayLeave: boolean;
  /** True while automatic allocation is suspended. */
  readonly isUnverified: boolean;
  /** True while this replica or a reachable one has yet to suspend it. */
  readonly isSuspensionDue: boolean;
  /** The members for which a copied store waits before it votes. The list is empty once the store is confirmed. */
  readonly unconfirmedBy: readonly MemberId[];
  /** The reachable members whose history contradicts this replica's. */
  readonly rivals: readonly MemberId[];
  /** The number of names that this replica has discarded in a fork, until the table is verified again. */
  readonly discarded: number | undefined;
  /** The sender and the defect of the last entry that this replica has refused since its start. */
  readonly invalidEntry: { readonly member: MemberId; readonly detail: string } | undefined;
}
