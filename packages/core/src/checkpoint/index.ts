/**
 * Checkpoints as data: the base, its encoding, and the votes that decide it.
 * @module
 */
export {
  baseId,
  checkpointOf,
  hashingBase,
  maxCheckpointBytes,
  readCheckpoint,
  readingCheckpoint,
} from './codec.ts';
export { EncodedEntries } from './encodedEntries.ts';
export { Tombstones } from './tombstones.ts';
export type { Base, Checkpoint, LogCut } from './types.ts';
export {
  type Choice,
  checkpointQuorum,
  decidedBy,
  minVoters,
  type Proposal,
  Proposals,
  signCut,
  signSupport,
  signVote,
  voteBytes,
  voteCarrier,
} from './votes.ts';
