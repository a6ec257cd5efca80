/** The private fields of a node's state, for the agent. */
export { stateOf } from '../cluster/state/index.ts';
