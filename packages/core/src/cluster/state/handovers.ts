/** The state of the handovers that this node takes part in. None of it is stored. Maps are keyed by `blockKey`; times are monotonic milliseconds. */
import type { HandoverRefusal } from '../../claims/allocation/handover.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { HandoverTarget } from '../../estate/types.ts';
import type { Piece } from '../contract/index.ts';

/** On the holder: a request for which the block was closed. */
interface Lending extends Piece {
  readonly promisedTo: HandoverTarget;
  /** The run directory has answered that a pod of the requesting VM has the address. */
  isChecked: boolean;
  untilMs: number;
}

/** On the holder: a promise in its register. */
export interface Standing extends Piece {
  readonly promisedTo: HandoverTarget;
  remindAtMs: number;
  /** Since when the target is known to be forgotten. */
  goneSinceMs?: number;
}

/** On the target: a request that the holder has not granted. */
interface Request extends Piece {
  readonly id: string;
  readonly vm: string;
  againAtMs: number;
  untilMs: number;
  refusal?: HandoverRefusal;
}

/** On the target: another node's block in the run directory. */
interface Loan extends Piece {
  /** The promise to release. Unknown after a restart, until the next reminder. */
  promise?: { readonly holder: MemberId; readonly id: string };
  /** When the block is next withdrawn if it is empty. */
  lookAtMs: number;
  /** The run directory has not yet answered its withdrawal. */
  isReturning?: boolean;
}

/** This node's handovers, both as the holder and as the target. */
export interface Handovers {
  readonly lendings: Map<string, Lending>;
  readonly promises: Map<string, Standing>;
  readonly requests: Map<string, Request>;
  readonly loans: Map<string, Loan>;
}
