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
import { decodeEnvelope, idOfKey, keyOf, readEnvelope, verifyEnvelope } from './envelope.ts';
import type { Place } from './types.ts';
import { decodeUpdate, type Struct } from './wire.ts';

/** The cluster id and the signature check that validation uses. */
export interface ValidationRules {
  readonly network: NetworkId;
  readonly verify: Verify;
}

type Refused = Refusal<'invalid'>;

/**
 * The entries already verified in one update, as bytes by id. This saves work, because every log repeats the admission
 * of its publisher's sponsor.
 */
type Checked = Map<RecordId, Uint8Array>;

/** Validates an update's limits, structure and signatures. Returns all its positions in order, or refuses it whole. */
export function openUpdate(
  update: Uint8Array,
  rules: ValidationRules,
): Result<readonly Place[], Refused> {
  const structs = decodeUpdate(update);
  return structs.ok ? openStructs(structs.value, rules) : structs;
}

/** Like `openUpdate`, for an update that is already decoded. */
export function openStructs(
  structs: readonly Struct[],
  rules: ValidationRules,
): Result<readonly Place[], Refused> {
  const places: Place[] = [];
  const checked: Checked = new Map();
  for (const struct of structs) {
    const place = openStruct(struct, rules, checked);
    if (!place.ok) return place;
    places.push(place.value);
  }
  return ok(places);
}

/** Decodes a Yjs item from this node's own database. Skips the signatures, which were verified before it was stored. */
export function openTrusted({ client, clock, key, value }: Struct): Result<Place, Refused> {
  const envelope = readEnvelope(value);
  const id = idOfKey(key);
  if (envelope === undefined) return invalid(id, 'has a malformed envelope');
  const entry = decodeEntry(envelope.payload);
  if (!entry.ok) return invalid(id, `cannot be read: ${entry.error.message}`);
  const { publisher } = envelope;
  const bytes = key.length + value.length;
  const place: Place = { client, publisher, clock, id, entry: entry.value, bytes };
  const isKey = keyOf(place) === key && idShape.test(id);
  return isKey ? ok(place) : invalid(id, 'has a key that is not its own');
}

/** Returns an entry's id, or refuses the entry if it belongs to another cluster or its writer did not sign it. */
export function checkSigned(
  entry: SignedEntry,
  rules: ValidationRules,
  id: RecordId = entryId(entry),
): Result<RecordId, Refused> {
  if (entry.body.network !== rules.network) return invalid(id, 'belongs to another cluster');
  if (!verifyEntry(entry, rules.verify)) return invalid(id, 'is not signed by its writer');
  return ok(id);
}

/**
 * Validates one Yjs item of an update. A peer may omit the key, which can be computed from the entry and its position.
 */
function openStruct(
  struct: Struct,
  rules: ValidationRules,
  checked: Checked,
): Result<Place, Refused> {
  const { client, clock, value } = struct;
  const name = struct.key === '' ? `at ${client}/${clock}` : idOfKey(struct.key);
  const envelope = decodeEnvelope(value);
  if (envelope === undefined) return invalid(name, 'has a malformed envelope');
  const entry = decodeEntry(envelope.payload);
  if (!entry.ok) return invalid(name, `cannot be read: ${entry.error.message}`);
  const id = entryId(entry.value);
  const before = checked.get(id);
  if (before === undefined || !equalBytes(before, envelope.payload)) {
    const signed = checkSigned(entry.value, rules, id);
    if (!signed.ok) return signed;
    checked.set(id, envelope.payload);
  }
  const key = keyOf({ id, client, clock });
  if (struct.key !== '' && struct.key !== key)
    return invalid(name, 'has a key that is not its own');
  if (!verifyEnvelope(rules.network, { client, clock, key }, envelope, rules.verify)) {
    return invalid(
      id,
      'was not published at this position by its publisher, or belongs to another cluster',
    );
  }
  const { publisher } = envelope;
  const bytes = key.length + value.length;
  return ok({ client, publisher, clock, id, entry: entry.value, bytes });
}

/** The refusal of an update because of one entry. `name` is the entry's id or log position. */
function invalid(name: string, what: string): { readonly ok: false; readonly error: Refused } {
  return refuse(
    'invalid',
    `the entry ${name} ${what}. The whole update was rejected and changed nothing; the peer that sent it is faulty or compromised.`,
  );
}
