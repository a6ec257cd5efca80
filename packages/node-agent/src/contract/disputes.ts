/** What commands about disputes tell. */
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import type { RulingBody } from '@hedgerow/core/entries';

/** A member with its display name. */
export interface NamedMember {
  readonly member: MemberId;
  /** '' if the member never announced a name. */
  readonly name: string;
}

/** Addresses that a member granted more than once. */
export interface DisputeReport {
  readonly pool: string;
  readonly prefix: Cidr;
  /** The donor that signed both grants. */
  readonly signer: NamedMember;
  /** Recipients that report having accepted the addresses. */
  readonly taken: readonly NamedMember[];
  /** Other recipients that the grants name. */
  readonly alsoGiven: readonly NamedMember[];
  /** When this agent learned of the dispute: ISO 8601, UTC. Absent if that predates its event log. */
  readonly since?: string;
}

/** All disputes. */
export interface DisputesReport {
  /** The first 1,000. */
  readonly disputes: readonly DisputeReport[];
  readonly total: number;
  /** Members that have not yet yielded the addresses that a dispute resolution assigned to others. */
  readonly waitsFor: readonly NamedMember[];
}

/** What an authority signs to resolve all disputes. */
export interface RulingPlan {
  readonly rulings: readonly RulingBody[];
  /** The number of disputes that it resolves. */
  readonly disputes: number;
  /** Members that must first sign that they hold nothing in the disputed space. They sign as soon as that is true. */
  readonly waitsFor: readonly NamedMember[];
}
