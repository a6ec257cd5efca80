// Ids and signatures of the replicated set's entries. Equal bodies have equal bytes, and so equal ids, on every node.
// All hashed or signed bytes start with a tag for their kind, so a hash or signature cannot be reused as another kind.
import { encode } from 'cborg';
import { concat, sha256Hex, utf8 } from '../crypto/bytes.ts';
import type { Signer, Verify } from '../crypto/types.ts';
import { membershipEntryId, verifyMembership } from './clusterEntry.ts';
import { additionIn } from './poolAddition.ts';
import type {
  MemberBody,
  RecordBody,
  RecordId,
  RegisterBody,
  SignedEntry,
  SignedMember,
  SignedRecord,
  SignedRegister,
} from './types.ts';

const recordTag = 'hedgerow/record/1';
const memberTag = 'hedgerow/member/2';
const proofTag = 'hedgerow/register-proof/1';
const entryTag = 'hedgerow/entry/1';
const recordSigningTag = utf8('hedgerow/record-signature/1\n');
const memberSigningTag = utf8('hedgerow/member-signature/1\n');
const proofSigningTag = utf8('hedgerow/register-proof-signature/1\n');

/** Deterministic bytes of a record's body (CBOR, RFC 8949 section 4.2.1): what its id is the hash of. */
export function canonicalRecordBytes(body: RecordBody): Uint8Array {
  const { network, pool, prefix, version, owner, predecessors, kind, adds } = body;
  const fields = [recordTag, network, pool, prefix, version, owner, predecessors, kind];
  return encode(adds === undefined ? fields : [...fields, adds]);
}

/** Deterministic bytes of a member's announcement. */
export function canonicalMemberBytes(body: MemberBody): Uint8Array {
  const { network, member, sequence, name, zone, store, nodeAddresses, dial, inPools } = body;
  const fields: unknown[] = [
    memberTag,
    network,
    member,
    sequence,
    name,
    zone,
    store,
    nodeAddresses,
    dial,
  ];
  // Maps, unlike the optional fields that may follow, so that no two announcements have the same bytes.
  if (body.tunnelKey !== undefined) fields.push({ tunnelKey: body.tunnelKey });
  if (body.value !== undefined) fields.push({ value: body.value });
  if (body.durable) {
    const { count, serial, isInheritable } = body.durable;
    return encode([...fields, inPools ?? null, count, serial, ...(isInheritable ? [true] : [])]);
  }
  return encode(inPools === undefined ? fields : [...fields, inPools]);
}

/** Deterministic bytes of a proof about a register. */
function canonicalRegisterBytes({ network, owner, certificate }: RegisterBody): Uint8Array {
  return encode([proofTag, network, owner, certificate]);
}

/** Cache of `recordId`. Bodies are immutable, and their ids are needed often. */
const recordIds = new WeakMap<RecordBody, RecordId>();

/** A record's id, as used in `predecessors` and in the view: the SHA-256 of its canonical body. */
export function recordId(body: RecordBody): RecordId {
  let id = recordIds.get(body);
  if (id === undefined) {
    id = sha256Hex(canonicalRecordBytes(body));
    recordIds.set(body, id);
  }
  return id;
}

/** SHA-256 of the canonical announcement. */
export function memberEntryId(body: MemberBody): RecordId {
  return sha256Hex(canonicalMemberBytes(body));
}

/**
 * SHA-256 of the canonical proof. The writer is left out, because a certificate is valid regardless of who publishes
 * it. Copies from several members are therefore one entry, and any of their signatures will do.
 */
function registerEntryId(body: RegisterBody): RecordId {
  return sha256Hex(canonicalRegisterBytes(body));
}

/**
 * An entry's id in the replicated set. For a record it is **not the record id**: it also covers the writer and the
 * certificate. Otherwise an attacker could publish another member's record first, under its own signature. That would
 * keep the real entry out of some replicas permanently, while their hashes matched. The signature is left out, because
 * two valid signatures of one writer over one body are equivalent.
 */
export function entryId(entry: SignedEntry): RecordId {
  if (entry.type === 'member') return memberEntryId(entry.body);
  if (entry.type === 'register') return registerEntryId(entry.body);
  if (entry.type !== 'ownership') return membershipEntryId(entry);
  const certificate = entry.certificate ?? null;
  return sha256Hex(encode([entryTag, recordId(entry.body), entry.writer, certificate]));
}

/** The bytes that a record's writer signs. */
export function recordSigningBytes(body: RecordBody): Uint8Array {
  return concat(recordSigningTag, canonicalRecordBytes(body));
}

/** The bytes that a member signs to announce itself. */
export function memberSigningBytes(body: MemberBody): Uint8Array {
  return concat(memberSigningTag, canonicalMemberBytes(body));
}

/** The bytes that the publisher of a proof signs. */
function registerSigningBytes(body: RegisterBody): Uint8Array {
  return concat(proofSigningTag, canonicalRegisterBytes(body));
}

/** Signs a record, with the signer as its writer. */
export function signRecord(signer: Signer, body: RecordBody): SignedRecord {
  const signature = signer.sign(recordSigningBytes(body));
  return { type: 'ownership', body, writer: signer.member, signature };
}

/** Signs a member's announcement. `body.member` must be the signer's own id. */
export function signMember(signer: Signer, body: MemberBody): SignedMember {
  const signature = signer.sign(memberSigningBytes(body));
  return { type: 'member', body, writer: signer.member, signature };
}

/** Signs a register proof for publishing. Any member may do so. */
export function signRegister(signer: Signer, body: RegisterBody): SignedRegister {
  const signature = signer.sign(registerSigningBytes(body));
  return { type: 'register', body, writer: signer.member, signature };
}

/**
 * Verifies the record's signature and, if it adds a pool, that of the attached request. Does not check that the writer
 * owned the prefix, or that the request's signer is an authority.
 */
export function verifyRecord(record: SignedRecord, verify: Verify): boolean {
  if (!verify(record.writer, recordSigningBytes(record.body), record.signature)) return false;
  if (record.body.kind !== 'pool') return true;
  const addition = additionIn(record);
  return addition !== undefined && verifyMembership(addition, verify);
}

/** True when the member itself signed this announcement. */
function verifyMember(entry: SignedMember, verify: Verify): boolean {
  if (entry.writer !== entry.body.member) return false;
  return verify(entry.writer, memberSigningBytes(entry.body), entry.signature);
}

/** Verifies the writer's signature on a register proof. `RegisterBook` verifies the certificate inside. */
function verifyRegister(entry: SignedRegister, verify: Verify): boolean {
  return verify(entry.writer, registerSigningBytes(entry.body), entry.signature);
}

/** Verifies the signature of an entry of any type. */
export function verifyEntry(entry: SignedEntry, verify: Verify): boolean {
  switch (entry.type) {
    case 'ownership':
      return verifyRecord(entry, verify);
    case 'member':
      return verifyMember(entry, verify);
    case 'register':
      return verifyRegister(entry, verify);
    default:
      return verifyMembership(entry, verify);
  }
}
