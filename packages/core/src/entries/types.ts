/** What the replicated set may contain, as plain data: what is said, and around it who signed it. */
import type { Cidr } from '../address/types.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import type { Pool, Properties } from '../pool/types.ts';

/** Hash of a record's canonical body, 64 hex digits (SHA-256). */
export type RecordId = string;

/**
 * What a record does. The writer of a grant is the owner of its predecessors. `pool`: that owner keeps what it has, and adds the
 * pool that an authority wants: its wish lies beside the record as `certificate`. `coalesce`: that owner keeps what it has, by one
 * record in place of several.
 */
export type RecordKind = 'genesis' | 'grant' | 'reclaim' | 'take-back' | 'coalesce' | 'pool';

/**
 * "From `version` on, `owner` has the addresses of `prefix`". Immutable, content-addressed.
 * `version` is the highest version among the predecessors plus one; a genesis record has version 1.
 */
export interface RecordBody {
  readonly network: NetworkId;
  readonly pool: string;
  readonly prefix: Cidr;
  readonly version: number;
  readonly owner: MemberId;
  /** Ids of the records under which the writer owned these addresses: 1 to 16, sorted, no repeats; none for roots. */
  readonly predecessors: readonly RecordId[];
  readonly kind: RecordKind;
  /** Of a record that adds a pool: the id of the authority's wish. Of the roots of that pool: the same. */
  readonly adds?: RecordId;
}

/** What a member tells about itself; the highest sequence wins. */
export interface MemberBody {
  readonly network: NetworkId;
  readonly member: MemberId;
  /** Counts this member's own announcements, from 1. */
  readonly sequence: number;
  /** Host name, for people. */
  readonly name: string;
  /** Failure domain label, or ''. */
  readonly zone: string;
  /** The store in which this member keeps registers of others: another store is another guardian. */
  readonly store: string;
  /** Addresses of the host that remote nodes route to, IPv4 and IPv6, canonical text. */
  readonly nodeAddresses: readonly string[];
  /** Multiaddrs where the agent can be dialled. */
  readonly dial: readonly string[];
  /** Addresses of the host that lie in pools, if any: see `hostPrefixes`. Nobody gives them to containers. */
  readonly inPools?: readonly Cidr[];
  /** How many durable addresses it had after `serial` changes of them. Needs feature level 3. */
  readonly durable?: { readonly count: number; readonly serial: number };
}

/** What a member may do. `sponsor`: admit others. `operator`: that, and order that a member is forgotten. */
export type Role = 'member' | 'sponsor' | 'operator';

/** "This key is a member." */
export interface AdmissionBody {
  readonly network: NetworkId;
  readonly member: MemberId;
  /** Counts what one writer says of one member, from 1: the highest counts. */
  readonly sequence: number;
  readonly role: Role;
  /** 32 hex digits of randomness, drawn by the writer: what is drawn by lot with it no key can be made for. */
  readonly salt: string;
  /** Addresses that the writer saw the member at, canonical text. */
  readonly nodeAddresses?: readonly string[];
}

/** "This key is a member no more", whatever admissions say. */
export interface RevocationBody {
  readonly network: NetworkId;
  readonly member: MemberId;
  readonly sequence: number;
}

/** A vote of an authority for those who are authorities from then on. */
export interface AuthoritiesBody {
  readonly network: NetworkId;
  /** One more than that of the authorities who vote; those of the genesis have 1. */
  readonly sequence: number;
  /** 1 to 16, sorted. */
  readonly authorities: readonly MemberId[];
}

/** An authority's request to add or grow a pool. It takes effect once the keystone's owner has carried it out: see `keystoneOf`. */
export interface AdditionBody {
  readonly network: NetworkId;
  /** Counts wishes for a pool of this name, from 1: the highest counts until there is one. */
  readonly sequence: number;
  readonly pool: Pool;
  /** The pool exists with this prefix, and is to grow to that of `pool`. It keeps its properties. */
  readonly grows?: Cidr;
}

/** The word of an authority on what a pool is like from then on. */
export interface PropertiesBody {
  readonly network: NetworkId;
  /** Name of the pool. */
  readonly pool: string;
  /** Counts what authorities say of this pool, from 1: of each property the highest counts. */
  readonly sequence: number;
  /** Those that change: at least one. */
  readonly properties: Properties;
}

/** The word of an authority on addresses that somebody gave away more than once: who has them. */
export interface RulingBody {
  readonly network: NetworkId;
  /** Of two rulings against each other the lower one counts: what was ruled stays. */
  readonly sequence: number;
  /** Ids of records, 1 to 256, sorted: they stand, and so does all that their addresses came from. */
  readonly stands: readonly string[];
  /**
   * Members that may have some of these addresses too, at most 128, sorted. Each signs the same ruling once it has none of
   * them any more, and the ruling counts when all have.
   */
  readonly yields: readonly MemberId[];
}

/** A record with what lies beside its body: who wrote it, and that writer's Ed25519 signature. */
export interface SignedRecord {
  readonly type: 'ownership';
  readonly body: RecordBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
  /** Guardians' votes over the body, for kinds that the owner did not sign, verified by later rules; or what `adds` names. */
  readonly certificate?: Uint8Array;
}

/** A member's word about itself, in the same replicated set. */
export interface SignedMember {
  readonly type: 'member';
  readonly body: MemberBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/**
 * What a register decided, as proof for anybody: a Stop (who keeps it from the next epoch on), or a seal (its
 * owner is gone). The certificate says it all; see `Certificate` in `register`.
 */
export interface RegisterBody {
  readonly network: NetworkId;
  readonly owner: MemberId;
  /** CBOR of a `Certificate`. */
  readonly certificate: Uint8Array;
}

/** A proof about a register, with whoever published it. Its id is the hash of the body alone. */
export interface SignedRegister {
  readonly type: 'register';
  readonly body: RegisterBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** An admission with its writer: an authority, a founder or a sponsor. */
export interface SignedAdmission {
  readonly type: 'admission';
  readonly body: AdmissionBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** A revocation with the authority that wrote it. */
export interface SignedRevocation {
  readonly type: 'revocation';
  readonly body: RevocationBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** One authority's vote for the next authorities. */
export interface SignedAuthorities {
  readonly type: 'authorities';
  readonly body: AuthoritiesBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** What a pool is like, with the authority that wrote it. Whether it counts is the question of `Pools`. */
export interface SignedProperties {
  readonly type: 'properties';
  readonly body: PropertiesBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** A pool that an authority wants. Whether it is there is the question of `Pools`. */
export interface SignedAddition {
  readonly type: 'addition';
  readonly body: AdditionBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** What an authority ruled, signed by it, or by a member that gave way. Whether it counts is the question of `Rulings`. */
export interface SignedRuling {
  readonly type: 'ruling';
  readonly body: RulingBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** What says who is a member. Whether its writer may say it is the question of `Admissions`. */
export type MembershipEntry = SignedAdmission | SignedRevocation | SignedAuthorities;

/** What is said of the cluster itself: who is a member, which pools there are to be, what they are like, and how disputes end. */
export type ClusterEntry = MembershipEntry | SignedProperties | SignedAddition | SignedRuling;

/** Anything that the replicated set may contain. */
export type SignedEntry = SignedRecord | SignedMember | SignedRegister | ClusterEntry;
