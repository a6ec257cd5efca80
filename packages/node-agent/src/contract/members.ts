/** What commands about tokens and members tell. */

import type { MemberId } from '@hedgerow/core/crypto';
import type {
  AdmissionBody,
  AuthoritiesBody,
  PropertiesBody,
  RevocationBody,
  Role,
  RulingBody,
} from '@hedgerow/core/entries';

/** A member of the cluster. */
export interface MemberReport {
  readonly member: MemberId;
  /** The announced name, or '' before the member's first start. */
  readonly name: string;
  readonly role: Role;
  /** True for a reachable member, and for this node. */
  readonly connected: boolean;
  /** It left, or was forgotten. */
  readonly isGone: boolean;
  /** The sponsor or authority that admitted it. Absent for a founder. */
  readonly by?: MemberId;
  readonly byName?: string;
  /** The guardians of its register as far as this node knows, and their quorum. */
  readonly guardians?: { readonly members: readonly MemberId[]; readonly quorum: number };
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
  /** Counts the changes, from 1. */
  readonly sequence: number;
  readonly authorities: readonly {
    readonly key: MemberId;
    /** So many members are there by its word alone. */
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
