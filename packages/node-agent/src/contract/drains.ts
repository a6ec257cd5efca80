/** The reports and methods for drains. */
import type { Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { NamedMember } from './members.ts';

/** The argument of `Agent.orderDrains`. The lists are complete, and have full member ids. */
export interface DrainRequest {
  /** The members whose machines may be switched off soon. */
  readonly draining: readonly MemberId[];
  /**
   * The members that drain although their machines may well stay, whether or not `draining` lists them too. While three
   * members answer, they keep enough guardian seats that the loss of one machine stops no other.
   */
  readonly cordoned?: readonly MemberId[] | undefined;
  /** The members whose machines have been removed from the inventory. They may still run. */
  readonly deleted: readonly MemberId[];
}

/** What a draining or deleted member still has, as far as this node knows. */
export interface DrainedMember extends NamedMember {
  readonly isConnected: boolean;
  /** Present if the member is merely cordoned. */
  readonly isCordoned?: true;
  /** How many registers the member guards. */
  readonly guards: number;
  /** How many addresses the member owns, capped at 2^53 - 1. */
  readonly owned: number;
}

/** The current members that the drain order names. */
export interface DrainReport {
  readonly draining: readonly DrainedMember[];
  readonly deleted: readonly DrainedMember[];
}

/** The agent's methods for drains. */
export interface DrainMethods {
  /**
   * Tells all members which of them drain, and which are deleted. It replaces the previous order, and lapses unless it is
   * repeated within 14 minutes. Ids of unknown or departed members are ignored. Codes: `not-authority`, `bad-option`.
   *
   * - A draining member hands over its guardian seats, its reserve and its empty blocks. Containers still start on it.
   * - A deleted member that does not answer loses its seats and its reserve. It is forgotten if it has no open block.
   */
  orderDrains(request: DrainRequest): Result<DrainReport>;
  /** The progress of the drain order that this node knows. */
  drains(): DrainReport;
}
