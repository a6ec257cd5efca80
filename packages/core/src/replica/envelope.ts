// The envelope around each entry in the CRDT, which names its publisher and binds it to a log position.
//
// The publisher signs the position, so no member can publish in another's name. The client id is a hash of the
// publisher's identity, so no member can occupy another's positions either. A collision takes 2^53 attempts, and costs
// only one round of repair.
import { decode, encode } from 'cborg';
import {
  concat,
  digestLength,
  equalBytes,
  type Signer,
  sha256Bytes,
  signatureLength,
  utf8,
  type Verify,
} from '../crypto/index.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import { maxEntryBytes, type RecordId } from '../entries/index.ts';
import { internString } from '../intern.ts';
import type { Place } from './types.ts';

const clientTag = 'hedgerow/client/1';
const signingTag = utf8('hedgerow/envelope-signature/1\n');
const publisherShape = /^[!-~]{1,128}$/;
const storeShape = /^[!-~]{1,64}$/;

/** An encoded entry with its publisher. */
export interface Envelope {
  readonly publisher: MemberId;
  /** The random id of the publisher's database: 1 to 64 printable characters. */
  readonly storeId: string;
  /** The publisher's signature over `envelopeSigningBytes`. */
  readonly signature: Uint8Array;
  /** The entry, as `encodeEntry` encodes it. */
  readonly payload: Uint8Array;
}

/**
 * The Yjs client id of a member's log: the first 53 bits of a hash of its member id and store id. It survives restarts
 * and changes with the database, so a new database never reuses the positions of a lost one.
 */
export function clientIdOf(member: MemberId, storeId: string): number {
  const hash = sha256Bytes(encode([clientTag, member, storeId]));
  const view = new DataView(hash.buffer, hash.byteOffset);
  return view.getUint32(0) * 2 ** 21 + (view.getUint32(4) >>> 11);
}

/**
 * The key of a log position in the root map. The entry id makes it content-addressed. Client and clock make it unique,
 * because Yjs deletes the first value when a key gets a second, and a deletion cannot be repaired.
 */
export function positionKey({ id, client, clock }: Pick<Place, 'id' | 'client' | 'clock'>): string {
  return `${id}/${client.toString(36)}/${clock.toString(36)}`;
}

/** Extracts the entry id from a key, as a separate string. A plain slice would keep the whole key in memory. */
export function idOfKey(key: string): RecordId {
  return internString(key.slice(0, 2 * digestLength));
}

/** The bytes that a publisher signs. They bind the encoded entry to this log position and cluster. */
function envelopeSigningBytes(
  network: NetworkId,
  client: number,
  clock: number,
  key: string,
  payload: Uint8Array,
): Uint8Array {
  return concat(signingTag, encode([network, client, clock, key, sha256Bytes(payload)]));
}

/** Puts an encoded entry into an envelope for one log position. Returns the value that belongs under its key. */
export function wrapInEnvelope(
  network: NetworkId,
  signer: Signer,
  storeId: string,
  position: { readonly id: RecordId; readonly client: number; readonly clock: number },
  payload: Uint8Array,
): Uint8Array {
  const { client, clock } = position;
  const bytes = envelopeSigningBytes(network, client, clock, positionKey(position), payload);
  return encode([signer.member, storeId, signer.sign(bytes), payload]);
}

/** The envelope in these bytes if they are its one canonical encoding (CBOR, RFC 8949 4.2.1), else undefined. */
export function decodeEnvelope(value: Uint8Array): Envelope | undefined {
  const envelope = readEnvelope(value);
  if (envelope === undefined) return undefined;
  const { publisher, storeId, signature, payload } = envelope;
  return equalBytes(encode([publisher, storeId, signature, payload]), value) ? envelope : undefined;
}

/** Like `decodeEnvelope`, without the check for canonical encoding. For bytes that passed it before. */
export function readEnvelope(value: Uint8Array): Envelope | undefined {
  let fields: unknown;
  try {
    fields = decode(value, { strict: true, allowIndefinite: false });
  } catch {
    return undefined;
  }
  if (!Array.isArray(fields) || fields.length !== 4) return undefined;
  const [publisher, storeId, signature, payload] = fields as readonly unknown[];
  if (typeof publisher !== 'string' || !publisherShape.test(publisher)) return undefined;
  if (typeof storeId !== 'string' || !storeShape.test(storeId)) return undefined;
  if (!(signature instanceof Uint8Array) || signature.length !== signatureLength) return undefined;
  if (!(payload instanceof Uint8Array) || payload.length > maxEntryBytes) return undefined;
  return { publisher: internString(publisher), storeId, signature, payload };
}

/** True when the envelope's publisher owns this client id and signed this log position. */
export function verifyEnvelope(
  network: NetworkId,
  position: { readonly client: number; readonly clock: number; readonly key: string },
  envelope: Envelope,
  verify: Verify,
): boolean {
  const { publisher, storeId, signature, payload } = envelope;
  if (clientIdOf(publisher, storeId) !== position.client) return false;
  const bytes = envelopeSigningBytes(
    network,
    position.client,
    position.clock,
    position.key,
    payload,
  );
  return verify(publisher, bytes, signature);
}
