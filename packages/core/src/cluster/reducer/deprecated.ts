/** Deprecated exports of `@hedgerow/core/cluster`, kept for programs that were written for release 0.1.0. */
import type { Estate } from '../../estate/index.ts';
import { defaultTuning as defaults, type Tuning } from '../contract/index.ts';
import { estateOf as decidedEstate, type NodeState } from '../state/index.ts';

/** The default value of each tunable. `restMs` is the deprecated name of `forgetRestMs`. */
export const defaultTuning: Tuning & { readonly restMs: number } = {
  ...defaults,
  restMs: defaults.forgetRestMs,
};

/**
 * The estate that the node's register decided last.
 * @deprecated Use `shownHoldings`, which leaves out what a restarted node has not confirmed yet.
 */
export function estateOf(state: NodeState): Estate {
  return decidedEstate(state);
}

/**
 * True while no write is queued or in flight, no recovery is open and no grant awaits its acknowledgement.
 * @deprecated Use `waitingOf`, which also says what the node waits for.
 */
export function isSettled(state: NodeState): boolean {
  const { queue, inFlight, register, recoveries } = state;
  const pending = [queue, register.decided, decidedEstate(state).outbox];
  const isWriting = inFlight !== undefined || register.writing !== undefined;
  return !isWriting && recoveries.size === 0 && pending.every(({ length }) => length === 0);
}
