/** The entries of the replicated set, as plain data. Each has a body, a writer and a signature. */
import type { Cidr } from '../address/types.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import type { Pool, Properties } from '../pool/types.ts';

/** Hash of a record's canonical body, 64 hex digits (SHA-256). */
export type RecordId = string;

/**
 * What a record does.
 * - `genesis`: names the first owner. It has no predecessors.
 * - `grant`: the previous owner transfers the prefix.
 * - `reclaim`: the space of a silent or departed member passes to an heir.
 * - `take-back`: a grant that was never accepted returns to its donor.
 * - `coalesce`: the owner replaces several of its records with one.
 * - `pool`: the keystone's owner keeps the prefix, and adds or grows a pool. `certificate` is the authority's request.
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
  /** The id of the authority's request, in a record that adds a pool and in the root records that it creates. */
  readonly adds?: RecordId;
}

/** A member's announcement. The one with the highest sequence counts. */
export interface MemberBody {
  readonly network: NetworkId;
  readonly member: MemberId;
  /** Counts this member's own announcements, from 1. */
  readonly sequence: number;
  /** Host name, for people. */
  readonly name: string;
  /** Failure domain label, or ''. */
  readonly zone: string;
  /** The id of the member's database. With a new database, the member is a new guardian. */
  readonly store: string;
  /** Addresses of the host that remote nodes route to, IPv4 and IPv6, canonical text. */
  readonly nodeAddresses: readonly string[];
  /** Multiaddrs where the agent can be dialled. */
  readonly dial: readonly string[];
  /** Addresses of the host that lie in pools, if any: see `hostPrefixes`. No node allocates them. */
  readonly inPools?: readonly Cidr[];
  /** The member's number of durable addresses, as of its estate's `durableSerial`. Needs feature level 3. */
  readonly durable?: {
    readonly count: number;
    readonly serial: number;
    /** Present if the member's register may need feature level 4. It keeps older agents from joining. */
    readonly isInheritable?: true;
  };
  /** The member's WireGuard public key in base64, while its tunnel is encrypted. Needs feature level 6. */
  readonly tunnelKey?: string;
  /** The JSON text that the program of a peer publishes, of at most 1,024 bytes. Needs feature level 7. */
  readonly value?: string;
}

/**
 * A member's permissions. A `sponsor` may admit nodes. An `operator` may also order members to leave or be forgotten.
 */
export type Role = 'member' | 'sponsor' | 'operator';

/** The statement that admits a key as a member. */
export interface AdmissionBody {
  readonly network: NetworkId;
  readonly member: MemberId;
  /** Numbers one writer's admissions of one member, from 1. The highest counts. */
  readonly sequence: number;
  readonly role: Role;
  /**
   * 32 random hex digits chosen by the writer. They seed random choices, so a node cannot bias those by picking its
   * key.
   */
  readonly salt: string;
  /** The host addresses at which the admission's writer saw the member, in canonical form. */
  readonly nodeAddresses?: readonly string[];
  /** Marks a member that may vanish at any time. Only its first admission counts: see `Admissions.isEphemeral`. */
  readonly ephemeral?: true;
}

/** Revokes a member, regardless of its admissions. */
export interface RevocationBody {
  readonly network: NetworkId;
  readonly member: MemberId;
  readonly sequence: number;
}

/** An authority's vote for the next list of authorities. */
export interface AuthoritiesBody {
  readonly network: NetworkId;
  /** The proposed list's number: one more than that of the voters' list. The list in the genesis is number 1. */
  readonly sequence: number;
  /** The keys of the proposed authorities: 1 to 16, sorted. */
  readonly authorities: readonly MemberId[];
}

/**
 * An authority's request to add or grow a pool. It takes effect once the keystone's owner has carried it out: see
 * `keystoneOf`.
 */
export interface AdditionBody {
  readonly network: NetworkId;
  /** Numbers the requests for this pool name, from 1. Of the pending ones, the highest counts. */
  readonly sequence: number;
  readonly pool: Pool;
  /**
   * The pool's current prefix, if the request grows an existing pool to the prefix in `pool`. The pool keeps its
   * properties.
   */
  readonly grows?: Cidr;
}

/** An authority's change of a pool's properties. */
export interface PropertiesBody {
  readonly network: NetworkId;
  /** Name of the pool. */
  readonly pool: string;
  /** Numbers the changes of this pool, from 1. For each property, the highest counts. */
  readonly sequence: number;
  /** The properties to change: at least one. */
  readonly properties: Properties;
}

/** A dispute resolution: an authority's decision on who owns addresses that were granted more than once. */
export interface RulingBody {
  readonly network: NetworkId;
  /** If two resolutions conflict, the lower sequence wins, so a later one cannot reverse a decision. */
  readonly sequence: number;
  /** The sorted ids of 1 to 256 records to uphold. Their ancestors are upheld with them. */
  readonly stands: readonly string[];
  /**
   * The members that must yield these addresses: at most 128, sorted. Each signs the resolution once it holds none of
   * them, and the resolution takes effect when all have signed.
   */
  readonly yields: readonly MemberId[];
}

/** A record with its writer and that writer's Ed25519 signature. */
export interface SignedRecord {
  readonly type: 'ownership';
  readonly body: RecordBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
  /** For a `reclaim` or `take-back`, the guardians' votes or an override. For `pool`, the request that `adds` names. */
  readonly certificate?: Uint8Array;
}

/** A member's signed announcement. */
export interface SignedMember {
  readonly type: 'member';
  readonly body: MemberBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** Proof that a register changed its guardians (a reconfiguration) or was sealed. See `Certificate` in `register`. */
export interface RegisterBody {
  readonly network: NetworkId;
  readonly owner: MemberId;
  /** CBOR of a `Certificate` or an `Override`, or a statement in an envelope (see `envelope.ts`). */
  readonly certificate: Uint8Array;
}

/** A proof about a register, signed by the member that published it. Its id is the hash of the body alone. */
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

/** A signed change of a pool's properties. `Pools` decides whether it takes effect. */
export interface SignedProperties {
  readonly type: 'properties';
  readonly body: PropertiesBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** A signed request to add or grow a pool. `Pools` tells whether it was carried out. */
export interface SignedAddition {
  readonly type: 'addition';
  readonly body: AdditionBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/**
 * A dispute resolution, signed by an authority or by a member that has yielded. `Rulings` decides if it is in effect.
 */
export interface SignedRuling {
  readonly type: 'ruling';
  readonly body: RulingBody;
  readonly writer: MemberId;
  readonly signature: Uint8Array;
}

/** An entry about members or authorities. `Admissions` checks whether its writer is entitled to it. */
export type MembershipEntry = SignedAdmission | SignedRevocation | SignedAuthorities;

/** An entry about members, authorities, pools or dispute resolutions. */
export type ClusterEntry = MembershipEntry | SignedProperties | SignedAddition | SignedRuling;

/** Anything that the replicated set may contain. */
export type SignedEntry = SignedRecord | SignedMember | SignedRegister | ClusterEntry;
