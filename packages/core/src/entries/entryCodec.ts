// Encodes each entry as one CBOR map (RFC 8949), whose keys are the field names of its type. Decoding is strict and
// bounded and never throws. Ids and signatures do not depend on these bytes, only on the fields.
import { type DecodeOptions, decode, encode } from 'cborg';
import { internString } from '../intern.ts';
import { type Refusal, type Result, refuse } from '../result.ts';
import { checkEntry } from './entryShape.ts';
import type { SignedEntry } from './types.ts';

/** Most bytes of one entry: room for a full certificate, and for any announcement. */
export const maxEntryBytes: number = 32 * 1024;

/** Options for decoding untrusted CBOR. They reject non-minimal encodings, duplicate keys and unused value types. */
export const strictCbor: DecodeOptions = {
  strict: true,
  rejectDuplicateMapKeys: true,
  allowIndefinite: false,
  allowUndefined: false,
  allowBigInt: false,
  allowInfinity: false,
  allowNaN: false,
};

/** The bytes of an entry. Equal entries have equal bytes. */
export function encodeEntry(entry: SignedEntry): Uint8Array {
  return encode(entry, { ignoreUndefinedProperties: true });
}

/** Decodes an entry and validates its shape. The signature is checked separately, by `verifyEntry`. */
export function decodeEntry(bytes: unknown): Result<SignedEntry, Refusal<'malformed-entry'>> {
  if (!(bytes instanceof Uint8Array)) return refuse('malformed-entry', 'an entry is not bytes');
  if (bytes.length > maxEntryBytes) {
    return refuse(
      'malformed-entry',
      `an entry of ${bytes.length} bytes is over the limit of ${maxEntryBytes}`,
    );
  }
  let decoded: unknown;
  try {
    decoded = decode(bytes, strictCbor);
  } catch (error) {
    return refuse('malformed-entry', `an entry is not CBOR: ${(error as Error).message}`);
  }
  const entry = checkEntry(decoded);
  if (entry.ok) for (const fields of [entry.value, entry.value.body]) compactFields(fields);
  return entry;
}

/** The fields whose strings `compactFields` interns, because many entries have the same values. */
const internedFields = new Set([
  'writer',
  'network',
  'member',
  'owner',
  'store',
  'pool',
  'kind',
  'role',
]);

/**
 * Reduces the memory of long-lived decoded fields, without changing their values. It interns common strings, and copies
 * arrays, because V8 leaves 16 spare slots in one that has grown.
 */
function compactFields(decoded: object): void {
  const fields = decoded as Record<string, unknown>;
  for (const [name, value] of Object.entries(fields)) {
    if (Array.isArray(value)) fields[name] = value.slice();
    else if (typeof value === 'string' && internedFields.has(name))
      fields[name] = internString(value);
  }
}
