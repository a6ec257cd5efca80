/** The state of requested addresses, on the requester and on a guardian of the owner. Times are monotonic milliseconds. */
import type { Cidr } from '../../address/types.ts';
import type { Obstacle } from '../../claims/messages/owners.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Piece } from '../contract/index.ts';

/** The last refusal of a block. Agents of 43d9bbca and earlier send no cause. */
interface Answer {
  readonly cause: string | undefined;
  readonly message: string;
  readonly atMs: number;
}

/** Containers on this node wait for addresses of this block. */
export interface AddressRequest {
  readonly pool: string;
  readonly block: Cidr;
  /** As the view had it at `sinceMs`. A new owner begins a new request. */
  readonly owner: MemberId | undefined;
  readonly sinceMs: number;
  /** When this node last asked. */
  atMs: number;
  /** The owner is not connected, or has not answered, so its guardians are asked too. */
  isUnanswered?: boolean;
  ofOwner?: Answer;
  ofGuardian?: Answer;
  obstacle?: Obstacle;
}

/** A block that this node, as a guardian, was asked to reclaim. */
export interface HandOut extends Piece {
  /** When it is this guardian's turn, and when it was last asked. */
  readonly dueMs: number;
  readonly atMs: number;
}
