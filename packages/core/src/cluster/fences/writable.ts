/** Makes this room's slice of the state writable: the migration fences. */
import { type NodeState, type Slices, sliceOf } from '../state/index.ts';

/** For this room alone. */
export function writable(state: NodeState): Slices['fences'] {
  return sliceOf(state, 'fences');
}
