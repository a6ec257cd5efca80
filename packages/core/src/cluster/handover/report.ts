/** What `status` says of handovers. */
import { waiting } from '../../diagnostics/index.ts';
import type { Waiting } from '../contract/index.ts';
import { estateOf, type NodeState } from '../state/index.ts';
import { promisedIn } from './holder.ts';

/** One line for each address that this node has promised or borrowed. */
export function waitingForHandovers(state: NodeState): readonly Waiting[] {
  const promised = promisedIn(estateOf(state)).flatMap(({ pool, prefix, promisedTo }) =>
    promisedTo === undefined || promisedTo.member === state.member
      ? []
      : [waiting('handover', 'promised', { member: promisedTo.member, pool, prefix })],
  );
  const borrowed = [...state.blocks.values()]
    .filter(({ phase, used }) => phase === 'borrowed' && used > 0)
    .map(({ pool, prefix }) => waiting('handover', 'borrowed', { pool, prefix }));
  return [...promised, ...borrowed];
}
