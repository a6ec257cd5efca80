// Update validation: the checks that untrusted bytes must pass before they reach Yjs, the set or the view.
//
// The result depends only on the bytes, never on what a replica knows about members, records or revocations. Otherwise
// two replicas could reject different entries, and would never converge.
import { equalBytes, type Verify } from '../crypto/index.ts';
import type { NetworkId } from '../crypto/types.ts';
import {
  decodeEntry,
  entryId,
  type RecordId,
  type SignedEntry,
  verifyEntry,
} from '../entries/index.ts';
import { idShape } from '../entries/shapeFields.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { decodeEnvelope, idOfKey, positionKey, readEnvelope, verifyEnvelope } from './envelope.ts';
import type { Place } from './types.ts';
import { decodeUpdate, type YjsItem } from './wire.ts';

/** The cluster id and the signature check that validation uses. */
export interface ValidationRules {
  readonly network: NetworkId;
  readonly verify: Verify;
}

type InvalidUpdate = Refusal<'invalid'>;

/**
 * The entries already verified in one update, as bytes by id. This saves work, because every log repeats the admission
 * of its publisher's sponsor.
 */
type VerifiedEntries = Map<RecordId, Uint8Array>;

/** Validates an update's limits, structure and signatures. Returns all its positions in order, or refuses it whole. */
export function validateUpdate(
  update: Uint8Array,
  rules: ValidationRules,
): Result<readonly Place[], InvalidUpdate> {
  const structs = decodeUpdate(update);
  return structs.ok ? validateStructs(structs.value, rules) : structs;
}

/** Like `validateUpdate`, for an update that is already decoded. */
export function validateStructs(
  structs: readonly YjsItem[],
  rules: ValidationRules,
): Result<readonly Place[], InvalidUpdate> {
  const positions: Place[] = [];
  const verified: VerifiedEntries = new Map();
  for (const struct of structs) {
    const position = validateStruct(struct, rules, verified);
    if (!position.ok) return position;
    positions.push(position.value);
  }
  return ok(positions);
}

/** Decodes a Yjs item from this node's own database. Skips the signatures, which were verified before it was stored. */
export function decodeStoredItem({
  client,
  clock,
  key,
  value,
}: YjsItem): Result<Place, InvalidUpdate> {
  const envelope = readEnvelope(value);
  const id = idOfKey(key);
  if (envelope === undefined) return refuseEntry(id, 'has a malformed envelope');
  const entry = decodeEntry(envelope.payload);
  if (!entry.ok) return refuseEntry(id, `cannot be read: ${entry.error.message}`);
  const { publisher } = envelope;
  const bytes = key.length + value.length;
  const position: Place = { client, publisher, clock, id, entry: entry.value, bytes };
  const isKeyValid = positionKey(position) === key && idShape.test(id);
  return isKeyValid ? ok(position) : refuseEntry(id, 'has a key that is not its own');
}

/** Returns an entry's id, or refuses the entry if it belongs to another cluster or its writer did not sign it. */
export function checkClusterAndSignature(
  entry: SignedEntry,
  rules: ValidationRules,
  id: RecordId = entryId(entry),
): Result<RecordId, InvalidUpdate> {
  if (entry.body.network !== rules.network) return refuseEntry(id, 'belongs to another cluster');
  if (!verifyEntry(entry, rules.verify)) return refuseEntry(id, 'is not signed by its writer');
  return ok(id);
}

/**
 * Validates one Yjs item of an update. A peer may omit the key, which can be computed from the entry and its position.
 */
function validateStruct(
  struct: YjsItem,
  rules: ValidationRules,
  verified: VerifiedEntries,
): Result<Place, InvalidUpdate> {
  const { client, clock, value } = struct;
  const entryLabel = struct.key === '' ? `at ${client}/${clock}` : idOfKey(struct.key);
  const envelope = decodeEnvelope(value);
  if (envelope === undefined) return refuseEntry(entryLabel, 'has a malformed envelope');
  const entry = decodeEntry(envelope.payload);
  if (!entry.ok) return refuseEntry(entryLabel, `cannot be read: ${entry.error.message}`);
  const id = entryId(entry.value);
  const verifiedBytes = verified.get(id);
  if (verifiedBytes === undefined || !equalBytes(verifiedBytes, envelope.payload)) {
    const signatureCheck = checkClusterAndSignature(entry.value, rules, id);
    if (!signatureCheck.ok) return signatureCheck;
    verified.set(id, envelope.payload);
  }
  const key = positionKey({ id, client, clock });
  if (struct.key !== '' && struct.key !== key)
    return refuseEntry(entryLabel, 'has a key that is not its own');
  if (!verifyEnvelope(rules.network, { client, clock, key }, envelope, rules.verify)) {
    return refuseEntry(
      id,
      'was not published at this position by its publisher, or belongs to another cluster',
    );
  }
  const { publisher } = envelope;
  const bytes = key.length + value.length;
  return ok({ client, publisher, clock, id, entry: entry.value, bytes });
}

/** The refusal of an update because of one entry. `name` is the entry's id or log position. */
function refuseEntry(
  name: string,
  problem: string,
): { readonly ok: false; readonly error: InvalidUpdate } {
  return refuse(
    'invalid',
    `the entry ${name} ${problem}. The whole update was rejected and changed nothing; the peer that sent it is faulty or compromised.`,
  );
}
