/** Makes this module's slice of the state writable: the handovers. */
import { type NodeState, type Slices, sliceOf } from '../state/index.ts';

/** For this module alone. */
export function writable(state: NodeState): Slices['handover'] {
  return sliceOf(state, 'handover');
}
