/** The reports and methods for disputes. */

import type { Result } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { RulingBody } from '@hedgerow/core/internal/entries';
import type { NamedMember } from './members.ts';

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
  /** The first 1,000 disputes. */
  readonly disputes: readonly DisputeReport[];
  readonly total: number;
  /** Members that have not yet yielded the addresses that a dispute resolution assigned to others. */
  readonly waitsFor: readonly NamedMember[];
}

/** What an authority signs to resolve all disputes. */
export interface RulingPlan {
  readonly rulings: readonly RulingBody[];
  /** The number of disputes that this resolution settles. */
  readonly disputes: number;
  /** Members that must first sign that they hold nothing in the disputed space. They sign as soon as that is true. */
  readonly waitsFor: readonly NamedMember[];
}

/** The agent's methods that list and resolve disputes. */
export interface DisputeMethods {
  /** Addresses that a member granted more than once. */
  disputes(): DisputesReport;
  /**
   * Prepares what the authority `writer` signs to resolve all disputes. The members in `against` yield addresses that others also
   * hold. Codes: `not-authority`, `no-dispute`, `nobody-has`, `undecided` if `against` must name a member, and those of
   * `aboutForget`.
   */
  planRuling(against: readonly string[], writer: MemberId): Result<RulingPlan>;
}
