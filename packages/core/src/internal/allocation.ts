/** Allocation without its deprecated call forms, for the plugin, whose start-up time grows with its size. */
export { attach } from '../claims/allocation/attach.ts';
export { readPool } from '../claims/allocation/openPools.ts';
export { isFull } from '../claims/layout/usage.ts';
export {
  libraryMarkerPath,
  startAgentAdvice,
  usableBlocksOf,
} from '../claims/messages/agentLiveness.ts';
