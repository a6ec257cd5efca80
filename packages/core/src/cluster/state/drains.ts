/** What a node knows of the drain order. All of it is in memory only. */
import type { MemberId } from '../../crypto/types.ts';
import type { DrainOrder } from '../../entries/drainOrder.ts';
import type { Piece } from '../contract/index.ts';

/** The latest drain order, and what follows from it. Times are monotonic milliseconds. */
export interface DrainState {
  order: DrainOrder;
  lapsesAtMs: number;
  /** The current members that the order names in either list. It is empty once the order has lapsed. */
  listed: ReadonlySet<MemberId>;
  deleted: ReadonlySet<MemberId>;
  /** The listed members that are merely cordoned. They stay guardians where a register needs them to have three. */
  cordoned: ReadonlySet<MemberId>;
  /** The deleted members that still seem connected, but ignore a test message. */
  unresponsive: ReadonlySet<MemberId>;
  /** How many current members the order does not name. */
  staying: number;
  /** When this node next checks which registers need other guardians, and the pause after that. */
  checkAtMs: number;
  pauseMs: number;
  /** When this node next tries to hand over space that had to wait. */
  handOverAtMs: number;
  /** When this node's own latest drain began. */
  beganAtMs: number;
}

/** A block that has left a draining node's run directory before the end of its cooldown. */
export interface BlockCooldown extends Piece {
  readonly untilMs: number;
}
