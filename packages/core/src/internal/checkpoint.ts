/** Checkpoints, for the agent and for tests. */
export * from '../checkpoint/index.ts';
export {
  type CheckpointStatus,
  checkpointStatus,
  isCheckpointRefused,
} from '../cluster/checkpoints/index.ts';
export { checkpointTuning } from '../cluster/contract/index.ts';
export {
  adoptCheckpoint,
  computeBaseAt,
  currentCut,
  entriesAfterCut,
  isRetired,
} from '../replica/checkpoints.ts';
export { retentionGenerations } from '../replica/fold.ts';
