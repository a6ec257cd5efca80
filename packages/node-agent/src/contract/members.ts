/** The reports and methods for members. */

import type { Result } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type {
  AdmissionBody,
  AuthoritiesBody,
  PropertiesBody,
  RevocationBody,
  Role,
  RulingBody,
} from '@hedgerow/core/internal/entries';

/** A member of the cluster. */
export interface MemberReport {
  readonly member: MemberId;
  /** The announced name, or '' before the member's first start. */
  readonly name: string;
  readonly role: Role;
  /** True if the member joined with `ephemeral`. Absent for a lasting member. */
  readonly ephemeral?: true;
  /** True for a reachable member, and for this node. */
  readonly connected: boolean;
  /** True if the member has left or was forgotten. */
  readonly isGone: boolean;
  /** The multiaddrs that the member advertises. */
  readonly dial: readonly string[];
  /** The sponsor or authority that admitted the member. Absent for a founder. */
  readonly by?: MemberId;
  readonly byName?: string;
  /** The guardians of its register as far as this node knows, and their quorum. */
  readonly guardians?: { readonly members: readonly MemberId[]; readonly quorum: number };
  /** The blocks that the member has announced as pinned. Absent if there are none, or if it has departed. */
  readonly pinned?: readonly { readonly pool: string; readonly prefix: Cidr }[];
}

/** What an authority signs to revoke a member. */
export interface RevocationPlan {
  readonly member: MemberId;
  readonly name: string;
  /** Members whose only admission came from the revoked member. The authority signs new admissions, so that they remain members. */
  readonly admitted: readonly { readonly member: MemberId; readonly name: string }[];
  readonly admissions: readonly AdmissionBody[];
  readonly revocation: RevocationBody;
}

/** The authorities, which control membership. */
export interface AuthoritiesReport {
  /** The version of the set of authorities. It starts at 1 and increases with each change. */
  readonly sequence: number;
  readonly authorities: readonly {
    readonly key: MemberId;
    /** The number of members whose only admission comes from this authority. */
    readonly admitted: number;
  }[];
}

/** What an authority signs to vote for a new set of authorities. */
export interface AuthoritiesPlan {
  readonly vote: AuthoritiesBody;
  /** The eligible authorities that have already voted for this set. */
  readonly voted: readonly MemberId[];
  /** The number of votes required. */
  readonly needed: number;
  /** Admissions that only outgoing authorities signed. A remaining authority must sign them too. */
  readonly admissions: readonly AdmissionBody[];
  readonly revocations: readonly RevocationBody[];
  readonly properties: readonly PropertiesBody[];
  readonly rulings: readonly RulingBody[];
}

/** The state of a rotation of the pre-shared key. */
export interface KeyChangeReport {
  /** The number of accepted keys: two during a rotation. */
  readonly keys: number;
  /** Members that have not yet confirmed these keys. */
  readonly lacking: readonly { readonly member: MemberId; readonly name: string }[];
}

/** A member with its display name. */
export interface NamedMember {
  readonly member: MemberId;
  /** The member's node name, or '' if it never announced one. */
  readonly name: string;
}

/** The agent's methods that manage members, authorities and the pre-shared key. */
export interface MemberMethods {
  /** All members, including those that never started. */
  members(): readonly MemberReport[];
  /** Prepares what an authority must sign to revoke a member. Codes: `revoked`, and those of `aboutForget`. */
  planRevocation(member: string): Result<RevocationPlan>;
  /** The current authorities, which control membership. */
  authorities(): AuthoritiesReport;
  /**
   * Prepares the vote that the authority `voter` signs to make `keys` the new authorities. Codes: `authorities`, `not-authority`,
   * `same`, and `last-word` if members, pool changes or dispute resolutions depend only on outgoing authorities.
   */
  planAuthorities(keys: readonly string[], voter: MemberId): Result<AuthoritiesPlan>;
  /**
   * Rotates the pre-shared key and distributes the new one. Members accept both keys until a call with `isEnd` retires the old one.
   * Codes: `not-allowed`, `key-change`, and `lacking` if that would lock members out and `isForced` is not set.
   */
  changeKey(options: { isEnd?: boolean; isForced?: boolean }): Result<KeyChangeReport>;
  /** Rotates the pre-shared key. This overload takes the options as positional arguments. */
  changeKey(isEnd?: boolean, isForced?: boolean): Result<KeyChangeReport>;
  /** Publishes encoded entries that an authority signed. Codes: `entry`, `not-authority`, `revoked`, `storage`. */
  publishMembership(entries: readonly Uint8Array[]): Result<void>;
}
