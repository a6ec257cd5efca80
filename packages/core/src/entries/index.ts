/**
 * What members sign: the entries of the replicated set, with their ids, encoding and limits, and orders to remove a
 * member.
 * @module
 */

export {
  signAddition,
  signAdmission,
  signAuthorities,
  signProperties,
  signRevocation,
  signRuling,
} from './clusterEntry.ts';
export { maxAuthorities } from './clusterShape.ts';
export { maxDrainMembers } from './drainOrder.ts';
export { decodeEntry, encodeEntry, maxEntryBytes, strictCbor } from './entryCodec.ts';
export { checkEntry, maxAnnounced, maxCertificateBytes, maxPredecessors } from './entryShape.ts';
export { hostPrefixes, maxHostAddresses, maxHostPrefixes } from './hostPrefixes.ts';
export {
  canonicalMemberBytes,
  canonicalRecordBytes,
  entryId,
  memberEntryId,
  memberSigningBytes,
  recordId,
  recordSigningBytes,
  signMember,
  signRecord,
  signRegister,
  verifyEntry,
  verifyRecord,
} from './idsAndSignatures.ts';
export {
  type GiveUpOrder,
  type GiveUpTrust,
  isGiveUpOrdered,
  isLeaveOrdered,
  isOrdered,
  type Order,
  signGiveUp,
  signLeaveOrder,
  signOrder,
} from './order.ts';
export { addedPrefixes, addedRoots, additionIn } from './poolAddition.ts';
export { maxVersion } from './shapeFields.ts';
export type {
  AdditionBody,
  AdmissionBody,
  AuthoritiesBody,
  ClusterEntry,
  MemberBody,
  MembershipEntry,
  PropertiesBody,
  RecordBody,
  RecordId,
  RecordKind,
  RegisterBody,
  RevocationBody,
  Role,
  RulingBody,
  SignedAddition,
  SignedAdmission,
  SignedAuthorities,
  SignedEntry,
  SignedMember,
  SignedProperties,
  SignedRecord,
  SignedRegister,
  SignedRevocation,
  SignedRuling,
} from './types.ts';
