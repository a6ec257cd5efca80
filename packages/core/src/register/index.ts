/**
 * The linearizable register in which guardians store one estate.
 * @module
 */

export {
  type AcceptorEffect,
  type AcceptorInput,
  type AcceptorState,
  type AcceptorStep,
  acceptorStep,
  bornRecord,
  enlistedRecord,
  openAcceptor,
  silentHeartbeats,
} from './acceptor.ts';
export { type AcceptorRecord, isEquivocation } from './acceptorAnswers.ts';
export {
  ballotAfter,
  compareBallots,
  counterLimit,
  longestLeap,
  nextBallot,
  sameBallot,
  seedBallot,
} from './ballot.ts';
export { createRegisterBook } from './book.ts';
export {
  type Cell,
  type Digest,
  type Rules,
  type Statement,
  type Step,
  seededCell,
  successor,
} from './cell.ts';
export {
  type Certificate,
  certify,
  decodeCertificate,
  decodeProof,
  encodeCertificate,
  encodeOverride,
  isCertified,
  vouchesFor,
} from './certificate.ts';
export {
  digestOfHead,
  estateRules,
  type Head,
  headOf,
  statementBytes,
  vouchedRecords,
} from './estateRules.ts';
export { type Candidate, chooseGuardians, manyZones } from './guardians.ts';
export { isOnPath, type MerklePath, merklePath, merklePaths, merkleRoot } from './merkle.ts';
export type {
  Accepted,
  Answer,
  Ask,
  Basis,
  Body,
  Equivocation,
  Grounds,
  Heard,
  Proposal,
  Reading,
  RefusedBecause,
  Report,
  Seed,
} from './messages.ts';
export {
  isOverrideValid,
  type Override,
  type OverrideBody,
  overrideBytes,
  overrideVouches,
  signOverride,
} from './override.ts';
export { lonePatience, openProposer, patience, propose, proposerStep } from './proposer.ts';
export type {
  DecidedCell,
  Goal,
  ProposerEffect,
  ProposerInput,
  ProposerOutcome,
  ProposerState,
  ProposerStep,
  Seen,
} from './proposerState.ts';
export { effectiveSet, guardianKey, isGuardian, mayPropose, quorumOf, sameSet } from './quorum.ts';
export { phaseRecipients, sendRequests } from './rounds.ts';
export { type Claim, isDecided, isSeedValid, provenStop } from './seed.ts';
export {
  decideSelf,
  dropSelf,
  openSelf,
  type ProposedSelf,
  proposeSelf,
  type SelfState,
} from './self.ts';
export { consented, isStuckSigned, type Stuck, signConsent, signStuck } from './stuck.ts';
export type { Ballot, Proof, RegisterBook, StopProof, Versioned, Vote } from './types.ts';
