/** Makes this room's slice of the state writable: the requested addresses. */
import { type NodeState, type Slices, sliceOf } from '../state/index.ts';

/** For this room alone. */
export function writable(state: NodeState): Slices['requests'] {
  return sliceOf(state, 'requests');
}
