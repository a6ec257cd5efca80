/** The private fields of a node's state, for the agent. */
export { internalState } from '../cluster/state/index.ts';
