// The gate: what a stranger's bytes must be before any of it gets near Yjs, the set or the view.
// It looks at bytes only. What a replica happens to know (members, lineage, revocations) decides nothing here:
// else two replicas could refuse different things, and would differ for ever.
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

/** What the gate of one network checks with. */
export interface GateRules {
  readonly network: NetworkId;
  readonly verify: Verify;
}

type Refused = Refusal<'invalid'>;

/** The bytes of the entries of one update whose signatures are valid, by id. Every log repeats the admission of its publisher's sponsor. */
type Checked = Map<RecordId, Uint8Array>;

/** All places of an update, in its order, when bounds, structure and every signature are right; else nothing. */
export function openUpdate(
  update: Uint8Array,
  rules: GateRules,
): Result<readonly Place[], Refused> {
  const structs = decodeUpdate(update);
  return structs.ok ? openStructs(structs.value, rules) : structs;
}

/** As `openUpdate`, of what `decodeUpdate` gave. */
export function openStructs(
  structs: readonly Struct[],
  rules: GateRules,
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

/** The place in a struct of our own database: its signatures were checked before it was stored. */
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

/** The id of an entry that belongs to this network and that its writer signed. */
export function checkSigned(
  entry: SignedEntry,
  rules: GateRules,
  id: RecordId = entryId(entry),
): Result<RecordId, Refused> {
  if (entry.body.network !== rules.network) return invalid(id, 'belongs to another cluster');
  if (!verifyEntry(entry, rules.verify)) return invalid(id, 'is not signed by its writer');
  return ok(id);
}

/** A struct of others need not have its key: it follows from the rest. */
function openStruct(struct: Struct, rules: GateRules, checked: Checked): Result<Place, Refused> {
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

/** `name`: the id of the entry, or where it stands. */
function invalid(name: string, what: string): { readonly ok: false; readonly error: Refused } {
  return refuse(
    'invalid',
    `the entry ${name} ${what}. The whole update was rejected and changed nothing; the peer that sent it is faulty or compromised.`,
  );
}
