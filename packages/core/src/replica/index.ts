/**
 * The grow-only replicated set as a CRDT, and update validation.
 * @module
 */

export { type Encoding, plainEncoding, yjsEncoding } from './byzantine.ts';
export { adoptCheckpoint, computeBaseAt, currentCut, isRetired } from './checkpoints.ts';

export { createLedger, type Ledger } from './ledger.ts';
export { isFull } from './limits.ts';
export { readV010Members } from './membersV010.ts';
export {
  createEntryCheck,
  createPlainReplica,
  type EntryCheck,
  type PlainReplica,
} from './plainReplica.ts';
export { settlementOf } from './settlement.ts';
export {
  bytesOf,
  type Place,
  type Replica,
  type Update,
  type Vector,
  type Volume,
} from './types.ts';
export {
  createYjsReplica,
  type YjsReplica,
} from './yjsReplica.ts';
