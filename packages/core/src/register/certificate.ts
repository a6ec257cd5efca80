/**
 * A certificate proves to any node that a register decided a cell. It has the cell's head and a quorum's votes.
 *
 * Guarantees: untrusted bytes decode to a certificate of bounded size, or to a refusal. A certificate is only verified
 * against a guardian set of its own epoch. `RegisterBook` tracks those sets.
 */
import { decode, encode } from 'cborg';
import * as z from 'zod';
import type { MemberId, NetworkId, Verify } from '../crypto/types.ts';
import { maxCertificateBytes } from '../entries/entryShape.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { GiveUpOrder } from '../entries/order.ts';
import type { RecordBody, RecordId } from '../entries/types.ts';
import type { Estate, GuardianSet } from '../estate/types.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import type { Cell, Digest } from './cell.ts';
import { digestOfHead, type Head, headOf, statementBytes, vouchedRecords } from './estateRules.ts';
import { isOnPath, type MerklePath, merklePath } from './merkle.ts';
import type { Override } from './override.ts';
import { computeGuardianSetText } from './quorum.ts';
import { isDecided } from './seed.ts';
import type { Ballot, Vote } from './types.ts';

/** Proof that a register decided a cell: the cell's summary, and the votes for it. */
export interface Certificate {
  readonly owner: MemberId;
  readonly epoch: number;
  readonly ballot: Ballot;
  readonly head: Head;
  readonly votes: readonly Vote[];
  /** Merkle path from one record's id to `head.records`. It proves that the votes cover that record. */
  readonly path?: MerklePath;
}

/** Builds the certificate of a decided cell. Given a record id, it adds the Merkle path that proves that record. */
export function certify(
  owner: MemberId,
  epoch: number,
  decided: {
    readonly ballot: Ballot;
    readonly cell: Cell<Estate>;
    readonly votes: readonly Vote[];
  },
  record?: RecordId,
): Certificate | undefined {
  const { ballot, cell, votes } = decided;
  const certificate = { owner, epoch, ballot, head: headOf(cell), votes };
  if (record === undefined) return certificate;
  const path = merklePath(vouchedRecords(cell.value), record);
  return path === undefined ? undefined : { ...certificate, path };
}

/** Cache of `isCertified` by cluster id and guardian set, because verifying signatures is expensive. */
const certifiedCache = new WeakMap<Verify, WeakMap<Certificate, Map<string, boolean>>>();

/** True if a quorum of `set` voted for the certificate's cell. The result is cached, so never mutate a certificate. */
export function isCertified(
  network: NetworkId,
  verify: Verify,
  certificate: Certificate,
  set: GuardianSet,
): boolean {
  if (set.epoch !== certificate.epoch) return false;
  const cache = certifiedCache.getOrInsertComputed(verify, () => new WeakMap());
  const bySet = cache.getOrInsertComputed(certificate, () => new Map());
  const key = `${network} ${computeGuardianSetText(set)}`;
  return bySet.getOrInsertComputed(key, () => hasQuorumVotes(network, verify, certificate, set));
}

/** Cache of `certifiedDigest` by cluster id. In a simulation, all members of one process compute the same digests. */
const certifiedDigestCache = new WeakMap<Certificate, Map<NetworkId, Digest>>();

/** The digest of the cell that a certificate shows. */
export function certifiedDigest(network: NetworkId, certificate: Certificate): Digest {
  const { owner, epoch, head } = certificate;
  const cache = certifiedDigestCache.getOrInsertComputed(certificate, () => new Map());
  return cache.getOrInsertComputed(network, () => digestOfHead(network, owner, epoch, head));
}

function hasQuorumVotes(
  network: NetworkId,
  verify: Verify,
  certificate: Certificate,
  set: GuardianSet,
): boolean {
  const { owner, ballot, votes } = certificate;
  const digest = certifiedDigest(network, certificate);
  return isDecided(
    (signer, statement, signature) => verify(signer, statementBytes(network, statement), signature),
    { owner, set, ballot, digest },
    votes,
  );
}

/**
 * True if a certificate covers this record. The caller verifies the votes. A reclaim needs a Merkle path. A take-back
 * needs only the seal of the grant's recipient.
 */
export function vouchesFor(certificate: Certificate, body: RecordBody): boolean {
  const { head, path } = certificate;
  if (body.kind === 'take-back') return head.sealed;
  if (body.kind !== 'reclaim' || path === undefined) return false;
  const cache = pathCheckCache.getOrInsertComputed(certificate, () => new WeakMap());
  return cache.getOrInsertComputed(body, () => isOnPath(head.records, recordId(body), path));
}

/** Cache of Merkle path checks, because a record that waits for its proof is checked repeatedly. */
const pathCheckCache = new WeakMap<Certificate, WeakMap<RecordBody, boolean>>();

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const member = z.string().regex(/^[A-Za-z0-9._-]{1,128}$/);
// Member ids have no slash and store ids have no space, so `setText` is unambiguous.
const store = z.string().regex(/^[!-~]{1,64}$/);
const counter = z.int().min(0);
const guardian = z.strictObject({ member, store });
const guardianSet = z.strictObject({ epoch: counter, members: z.array(guardian).min(1).max(16) });
const path = z.exactOptional(
  z.array(z.strictObject({ side: z.enum(['left', 'right']), hash })).max(64),
);
const certificateShape: z.ZodType<Certificate> = z.strictObject({
  owner: member,
  epoch: counter,
  ballot: z.strictObject({ counter, proposer: z.string().max(128), bootNonce: z.string().max(64) }),
  head: z.strictObject({
    version: counter,
    mark: z.string().max(128),
    estate: hash,
    records: hash,
    sealed: z.boolean(),
    next: z.exactOptional(guardianSet),
  }),
  votes: z.array(z.strictObject({ guardian, signature: z.instanceof(Uint8Array) })).max(16),
  path,
});
const forceForgetOrder: z.ZodType<GiveUpOrder> = z.strictObject({
  member,
  heir: member,
  by: member,
  signature: z.instanceof(Uint8Array),
});
const overrideShape: z.ZodType<Override> = z.strictObject({
  kind: z.literal('override'),
  owner: member,
  epoch: counter,
  heir: member,
  records: hash,
  next: z.exactOptional(guardianSet),
  order: forceForgetOrder,
  signature: z.instanceof(Uint8Array),
  path,
});

/** The certificate as bytes (CBOR, RFC 8949), for `SignedRecord.certificate`. */
export function encodeCertificate(certificate: Certificate): Uint8Array {
  return encode(certificate, { ignoreUndefinedProperties: true });
}

/** Decodes a certificate. Code: `malformed-certificate`. */
export function decodeCertificate(bytes: Uint8Array): Decoded<Certificate> {
  return decodeAs(certificateShape, bytes);
}

/** Encodes an override for a field that otherwise holds an encoded certificate. */
export function encodeOverride(override: Override): Uint8Array {
  return encode(override, { ignoreUndefinedProperties: true });
}

const proofShape = z.union([certificateShape, overrideShape]);
/** Cache of `decodeProof`. The same bytes are decoded repeatedly, and never mutated. */
const decodedProofCache = new WeakMap<Uint8Array, Decoded<Certificate | Override>>();

/** Decodes a certificate or an override, without verifying signatures. Code: `malformed-certificate`. */
export function decodeProof(bytes: Uint8Array): Decoded<Certificate | Override> {
  return decodedProofCache.getOrInsertComputed(bytes, () => decodeAs(proofShape, bytes));
}

type Decoded<T> = Result<T, Refusal<'malformed-certificate'>>;

function decodeAs<T>(expected: z.ZodType<T>, bytes: Uint8Array): Decoded<T> {
  if (bytes.length > maxCertificateBytes) {
    return refuse(
      'malformed-certificate',
      `${bytes.length} bytes, over the limit of ${maxCertificateBytes}`,
    );
  }
  try {
    const decoded: unknown = decode(bytes, { strict: true, rejectDuplicateMapKeys: true });
    const parsed = expected.safeParse(decoded);
    if (parsed.success) return ok(parsed.data);
    return refuse('malformed-certificate', `not a certificate: ${parsed.error.issues[0]?.message}`);
  } catch (error) {
    return refuse('malformed-certificate', `not CBOR: ${(error as Error).message}`);
  }
}
