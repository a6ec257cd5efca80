/**
 * The ownership view that follows from all records.
 * @module
 */

export {
  canonicalMemberBytes,
  canonicalRecordBytes,
  canonicalRegisterBytes,
  checkEntry,
  decodeEntry,
  encodeEntry,
  entryId,
  maxAnnounced,
  maxCertificateBytes,
  maxEntryBytes,
  maxPredecessors,
  maxVersion,
  memberEntryId,
  memberSigningBytes,
  type RecordBody,
  type RecordId,
  type RecordKind,
  type RegisterBody,
  recordId,
  recordSigningBytes,
  registerEntryId,
  registerSigningBytes,
  type SignedEntry,
  type SignedMember,
  type SignedRecord,
  type SignedRegister,
  signMember,
  signRecord,
  signRegister,
  strictCbor,
  verifyEntry,
  verifyMember,
  verifyRecord,
  verifyRegister,
} from '../deprecated.ts';
export type { Certified } from './records.ts';
export type {
  Added,
  Contender,
  Dispute,
  Ownership,
  OwnershipView,
  RecordStatus,
  ViewChange,
} from './types.ts';
export { createView, type ViewOptions } from './view.ts';
