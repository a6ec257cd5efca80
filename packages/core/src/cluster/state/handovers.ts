/**
 * The state of the handovers that this node takes part in. None of it is stored. Maps are keyed by `blockKey`; times
 * are monotonic milliseconds.
 */
import type { HandoverRefusal } from '../../claims/allocation/handover.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { HandoverTarget } from '../../estate/types.ts';
import type { Piece } from '../contract/index.ts';

/** A handover request for which this node, which holds the address, has closed the block. */
interface ReceivedHandoverRequest extends Piece {
  readonly promisedTo: HandoverTarget;
  /** The run directory has answered that a pod of the requesting VM has the address. */
  isChecked: boolean;
  untilMs: number;
}

/** A handover that this node, which holds the address, has recorded in its register. */
export interface Earmark extends Piece {
  readonly promisedTo: HandoverTarget;
  remindAtMs: number;
  /** Since when the target is known to be forgotten. */
  departedSinceMs?: number;
}

/** A handover request of this node, the migration's target, that the address's holder has not granted yet. */
interface SentHandoverRequest extends Piece {
  readonly id: string;
  readonly vm: string;
  retryAtMs: number;
  untilMs: number;
  refusal?: HandoverRefusal;
}

/** Another node's block that this node, the migration's target, has borrowed into its run directory. */
interface IncomingBlock extends Piece {
  /**
   * The holder's earmark, which this node releases when it returns the block. After a restart it is unknown
   * until the holder sends a reminder.
   */
  earmark?: { readonly holder: MemberId; readonly id: string };
  /** When this node next checks whether the borrowed block is empty and can be returned. */
  checkAtMs: number;
  /** True while the run directory has not answered the request to withdraw the block. */
  isWithdrawing?: boolean;
}

/** This node's handovers, both as the holder and as the target. */
export interface HandoverState {
  readonly receivedRequests: Map<string, ReceivedHandoverRequest>;
  readonly earmarks: Map<string, Earmark>;
  readonly requests: Map<string, SentHandoverRequest>;
  readonly incomingBlocks: Map<string, IncomingBlock>;
}
