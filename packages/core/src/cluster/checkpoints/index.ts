/**
 * Owns: proposing checkpoints, voting on them, downloading and taking them.
 * May call: blocks, guarding, members, register, replication, writes.
 * Notifies: other modules, with the internal event `checkpoint`.
 * Never: change a register because of a checkpoint.
 */

export { onCheckpointStored } from './adopt.ts';
export { onCheckpointPart, onCheckpointRequest } from './download.ts';
export { hasOtherCheckpoint, onCheckpointNotice } from './notices.ts';
export { advanceCheckpoints, checkpointsOnHeartbeat, checkpointsWakeMs } from './schedule.ts';
export { checkpointStatus, isCheckpointRefused } from './status.ts';
export { onTakeCheckpoint } from './trust.ts';
