/** What the agent needs to know of the drain order. */
export { drainEndsNameLogVote } from '../cluster/leaving/index.ts';
export { isCordoned, isDraining } from '../cluster/members/index.ts';
export { maxDrainMembers } from '../entries/drainOrder.ts';
