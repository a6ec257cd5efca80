/** The migration fence, for the agent and for tests. */
export { isFencePending, migrationState } from '../cluster/fences/index.ts';
export * from '../fence/index.ts';
