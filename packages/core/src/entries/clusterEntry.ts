/**
 * Ids and signatures of the entries about members, pools and disputes. `idsAndSignatures.ts` explains why each kind has its own
 * tags.
 */
import { encode } from 'cborg';
import { concat, sha256Hex, utf8 } from '../crypto/bytes.ts';
import type { Signer, Verify } from '../crypto/types.ts';
import type {
  AdditionBody,
  AdmissionBody,
  AuthoritiesBody,
  ClusterEntry,
  PropertiesBody,
  RecordId,
  RevocationBody,
  RulingBody,
  SignedAddition,
  SignedAdmission,
  SignedAuthorities,
  SignedProperties,
  SignedRevocation,
  SignedRuling,
} from './types.ts';

const entryTag = 'hedgerow/membership-entry/1';
const signingTag = utf8('hedgerow/membership-signature/1\n');

/** An entry before it is signed. */
type UnsignedClusterEntry = Pick<ClusterEntry, 'type' | 'body'>;

/** Deterministic bytes of a body, which begin with its type. */
function canonicalBytes({ type, body }: UnsignedClusterEntry): Uint8Array {
  const { network, sequence } = body;
  if ('authorities' in body) return encode([type, network, sequence, body.authorities]);
  if ('properties' in body) return encode([type, network, sequence, body.pool, body.properties]);
  if ('pool' in body) {
    const formerPrefixField = body.grows === undefined ? [] : [body.grows];
    return encode([type, network, sequence, body.pool, ...formerPrefixField]);
  }
  if ('stands' in body) return encode([type, network, sequence, body.stands, body.yields]);
  if (!('role' in body)) return encode([type, network, sequence, body.member]);
  const { member, role, salt, nodeAddresses = null } = body;
  const markField = body.ephemeral ? ['ephemeral'] : [];
  return encode([type, network, sequence, member, role, salt, nodeAddresses, ...markField]);
}

/** The bytes that the writer signs. */
function signingBytes(entry: UnsignedClusterEntry): Uint8Array {
  return concat(signingTag, canonicalBytes(entry));
}

/** An entry's id: SHA-256 over body and writer. The same body from two writers makes two entries. */
export function membershipEntryId(entry: ClusterEntry): RecordId {
  return sha256Hex(encode([entryTag, canonicalBytes(entry), entry.writer]));
}

function signEntry<const Entry extends UnsignedClusterEntry>(
  signer: Signer,
  entry: Entry,
): Entry & Pick<ClusterEntry, 'writer' | 'signature'> {
  return { ...entry, writer: signer.member, signature: signer.sign(signingBytes(entry)) };
}

/** Signs the admission of a member. */
export function signAdmission(signer: Signer, body: AdmissionBody): SignedAdmission {
  return signEntry(signer, { type: 'admission', body });
}

/** Signs the revocation of a member, as an authority. */
export function signRevocation(signer: Signer, body: RevocationBody): SignedRevocation {
  return signEntry(signer, { type: 'revocation', body });
}

/** Signs an authority's vote for the next list of authorities. */
export function signAuthorities(signer: Signer, body: AuthoritiesBody): SignedAuthorities {
  return signEntry(signer, { type: 'authorities', body });
}

/** Signs a change of a pool's properties, as an authority. */
export function signProperties(signer: Signer, body: PropertiesBody): SignedProperties {
  return signEntry(signer, { type: 'properties', body });
}

/** Signs a request to add or grow a pool, as an authority. */
export function signAddition(signer: Signer, body: AdditionBody): SignedAddition {
  return signEntry(signer, { type: 'addition', body });
}

/** Signs a dispute resolution, as an authority or as a member that has yielded. */
export function signRuling(signer: Signer, body: RulingBody): SignedRuling {
  return signEntry(signer, { type: 'ruling', body });
}

/** True if the entry's signature is valid. It does not check that the writer is entitled to write the entry. */
export function verifyMembership(entry: ClusterEntry, verify: Verify): boolean {
  return verify(entry.writer, signingBytes(entry), entry.signature);
}
