/** The migration fence, for the agent and for tests. */
export { isStating, positionOf } from '../cluster/fences/index.ts';
export * from '../fence/index.ts';
