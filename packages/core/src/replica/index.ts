/**
 * The grow-only replicated set as a CRDT, and update validation.
 * @module
 */

export type { ReadAgain } from './bodies.ts';
export { type Encoding, type Published, plainEncoding, yjsEncoding } from './byzantine.ts';
export { adoptCheckpoint, computeBaseAt, currentCut, isRetired } from './checkpoints.ts';
export { clientIdOf } from './envelope.ts';
export { createLedger, type Ledger, type LedgerOptions } from './ledger.ts';
export { isFull } from './limits.ts';
export { readV010Members } from './membersV010.ts';
export {
  createEntryCheck,
  createPlainReplica,
  type EntryCheck,
  type PlainReplica,
  type PlainReplicaOptions,
} from './plainReplica.ts';
export { type Settlement, type Settling, settlementOf } from './settlement.ts';
export {
  bytesOf,
  type Place,
  type PlainUpdate,
  type PlainVector,
  type Portion,
  type Received,
  type Replica,
  type Sender,
  type Update,
  type Vector,
  type Volume,
} from './types.ts';
export {
  createYjsReplica,
  type Loaded,
  type YjsReplica,
  type YjsReplicaOptions,
} from './yjsReplica.ts';
