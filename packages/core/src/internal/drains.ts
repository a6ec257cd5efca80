/** What the agent needs to know of the drain order. */
export { isDraining } from '../cluster/members/index.ts';
export { maxDrained } from '../entries/drainOrder.ts';
