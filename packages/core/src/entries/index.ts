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
export {
  checkEntry,
  isValidZone,
  maxAnnounced,
  maxDialLength,
  maxPredecessors,
} from './entryShape.ts';
export { hostPrefixes, maxHostAddresses, maxHostPrefixes } from './hostPrefixes.ts';
export {
  entryId,
  memberEntryId,
  recordId,
  signMember,
  signRecord,
  signRegister,
  verifyEntry,
  verifyRecord,
} from './idsAndSignatures.ts';
export {
  type GiveUpOrder,
  isGiveUpOrdered,
  isLeaveOrdered,
  isOrdered,
  type Order,
  signGiveUp,
  signLeaveOrder,
  signOrder,
} from './order.ts';
export { addedPrefixes } from './poolAddition.ts';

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
  RevocationBody,
  Role,
  RulingBody,
  SignedAdmission,
  SignedEntry,
  SignedProperties,
  SignedRecord,
  SignedRegister,
} from './types.ts';
