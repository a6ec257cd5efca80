/**
 * Checkpoints as data: the base, its encoding, and the votes that decide it.
 * @module
 */
export {
  baseId,
  buildCheckpoint,
  hashBaseInSlices,
  maxCheckpointBytes,
  readCheckpoint,
  readCheckpointInSlices,
} from './codec.ts';
export { EncodedEntries } from './encodedEntries.ts';
export { Tombstones } from './tombstones.ts';
export type { Checkpoint, CheckpointBase, LogCut } from './types.ts';
export {
  checkpointQuorum,
  minVoters,
  type Proposal,
  type ProposalRef,
  Proposals,
  signCut,
  signSupport,
  signVote,
  verifyQuorum,
  voteBytes,
  voteEnvelopeOwner,
} from './votes.ts';
