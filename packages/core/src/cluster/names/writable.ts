/** Makes this module's slice of the state writable: the table of names. */
import { type NodeState, type Slices, sliceOf } from '../state/index.ts';

/** For this module alone. */
export function writable(state: NodeState): Slices['names'] {
  return sliceOf(state, 'names');
}
