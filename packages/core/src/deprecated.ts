/**
 * Names that release 0.1.0 exported and that have since moved or become internal. Each is re-exported by the entry
 * point that had it. Those of the reducer and the simulator are in `cluster/reducer/deprecated.ts` and
 * `testing/run/deprecated.ts`, so that importing a small entry point does not load either.
 */
import type * as keys from './crypto/index.ts';
import * as names from './entries/idsAndSignatures.ts';
import * as entries from './entries/index.ts';
import * as genesis from './membership/genesis.ts';
import * as pool from './pool/index.ts';
import * as onePool from './pool/pool.ts';
import type { DecidedCell } from './register/proposerState.ts';
import * as limits from './replica/limits.ts';

/** @deprecated Import it from `@hedgerow/core/entries`. */
export const decodeEntry: typeof entries.decodeEntry = entries.decodeEntry;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const encodeEntry: typeof entries.encodeEntry = entries.encodeEntry;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const maxEntryBytes: typeof entries.maxEntryBytes = entries.maxEntryBytes;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const strictCbor: typeof entries.strictCbor = entries.strictCbor;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const checkEntry: typeof entries.checkEntry = entries.checkEntry;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const maxAnnounced: typeof entries.maxAnnounced = entries.maxAnnounced;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const maxCertificateBytes: typeof entries.maxCertificateBytes = entries.maxCertificateBytes;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const maxPredecessors: typeof entries.maxPredecessors = entries.maxPredecessors;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const maxVersion: typeof entries.maxVersion = entries.maxVersion;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const canonicalMemberBytes: typeof entries.canonicalMemberBytes =
  entries.canonicalMemberBytes;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const canonicalRecordBytes: typeof entries.canonicalRecordBytes =
  entries.canonicalRecordBytes;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const entryId: typeof entries.entryId = entries.entryId;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const memberEntryId: typeof entries.memberEntryId = entries.memberEntryId;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const memberSigningBytes: typeof entries.memberSigningBytes = entries.memberSigningBytes;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const recordId: typeof entries.recordId = entries.recordId;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const recordSigningBytes: typeof entries.recordSigningBytes = entries.recordSigningBytes;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const signMember: typeof entries.signMember = entries.signMember;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const signRecord: typeof entries.signRecord = entries.signRecord;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const signRegister: typeof entries.signRegister = entries.signRegister;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const verifyEntry: typeof entries.verifyEntry = entries.verifyEntry;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export const verifyRecord: typeof entries.verifyRecord = entries.verifyRecord;
/** @deprecated Import it from `@hedgerow/core/pool`. */
export const checkPools: typeof pool.checkPools = pool.checkPools;
/** @deprecated Import it from `@hedgerow/core/pool`. */
export const parsePoolSpec: typeof pool.parsePoolSpec = pool.parsePoolSpec;
/** @deprecated Import it from `@hedgerow/core/pool`. */
export const poolWarnings: typeof pool.poolWarnings = pool.poolWarnings;

/** @deprecated Import it from `@hedgerow/core/entries`. */
export type MemberBody = entries.MemberBody;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type RecordBody = entries.RecordBody;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type RecordId = entries.RecordId;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type RecordKind = entries.RecordKind;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type RegisterBody = entries.RegisterBody;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type SignedEntry = entries.SignedEntry;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type SignedMember = entries.SignedMember;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type SignedRecord = entries.SignedRecord;
/** @deprecated Import it from `@hedgerow/core/entries`. */
export type SignedRegister = entries.SignedRegister;
/** @deprecated Import it from `@hedgerow/core/pool`. */
export type Pool = pool.Pool;
/** @deprecated Import it from `@hedgerow/core/pool`. */
export type PoolRefusal = pool.PoolRefusal;
/** @deprecated Import it from `@hedgerow/core/crypto`. */
export type MemberId = keys.MemberId;
/** @deprecated Import it from `@hedgerow/core/crypto`. */
export type NetworkId = keys.NetworkId;
/** @deprecated Use `DecidedCell`. */
export type Held<V> = DecidedCell<V>;

/** @deprecated Use `encodeEntry` of `@hedgerow/core/entries` to store or send an entry. */
export const canonicalRegisterBytes: typeof names.canonicalRegisterBytes =
  names.canonicalRegisterBytes;
/** @deprecated Use `entryId` of `@hedgerow/core/entries`. */
export const registerEntryId: typeof names.registerEntryId = names.registerEntryId;
/** @deprecated Use `signRegister` of `@hedgerow/core/entries`. */
export const registerSigningBytes: typeof names.registerSigningBytes = names.registerSigningBytes;
/** @deprecated Use `verifyEntry` of `@hedgerow/core/entries`. */
export const verifyMember: typeof names.verifyMember = names.verifyMember;
/** @deprecated Use `verifyEntry` of `@hedgerow/core/entries`. */
export const verifyRegister: typeof names.verifyRegister = names.verifyRegister;
/** @deprecated Use `checkPools` of `@hedgerow/core/pool`. */
export const checkPool: typeof onePool.checkPool = onePool.checkPool;
/** @deprecated `decodeGenesis` enforces this limit. */
export const maxGenesisBytes: typeof genesis.maxGenesisBytes = genesis.maxGenesisBytes;
/** @deprecated `Replica.diff` applies this default. */
export const defaultDiffBytes: typeof limits.defaultDiffBytes = limits.defaultDiffBytes;
/** @deprecated `Replica.receive` enforces this limit. */
export const maxUpdateBytes: typeof limits.maxUpdateBytes = limits.maxUpdateBytes;
/** @deprecated `Replica.receive` enforces this limit. */
export const maxUpdateEntries: typeof limits.maxUpdateEntries = limits.maxUpdateEntries;
/** @deprecated `Replica.diff` enforces this limit. */
export const maxVectorBytes: typeof limits.maxVectorBytes = limits.maxVectorBytes;
