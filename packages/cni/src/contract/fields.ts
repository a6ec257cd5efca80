/** Reading of untyped JSON: each reader gives a value of its type or says which field is wrong. */
import { ok } from '@hedgerow/core';
import { type CniResult, cniError } from './errors.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The JSON object in a string. Anything else reads as an empty object. */
export function parseObject(text: string): JsonObject {
  try {
    const parsed: unknown = JSON.parse(text);
    return isObject(parsed) ? parsed : {};
  } catch {
    return {};
  }
}

/** Returns the CNI error (code 7) for an invalid field. `expected` describes a valid value. */
export function badField(field: string, expected: string): ReturnType<typeof cniError> {
  return cniError('config', `${field} must be ${expected}`, 'correct the network configuration');
}

/** Converts a numeric string to a number, because templates often quote numbers. Returns other values unchanged. */
export function coerceNumber(value: unknown): unknown {
  return typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
}

/** Like `coerceNumber`, for `"true"` and `"false"`. */
export function coerceBoolean(value: unknown): unknown {
  return value === 'true' || value === 'false' ? value === 'true' : value;
}

/** An object; a missing one and null read as empty. */
export function readObject(value: unknown, field: string): CniResult<JsonObject> {
  if (value === undefined || value === null) return ok({});
  return isObject(value) ? ok(value) : badField(field, 'an object');
}

/** A list of strings. A missing value and null read as undefined. */
export function readStringList(
  value: unknown,
  field: string,
): CniResult<readonly string[] | undefined> {
  if (value === undefined || value === null) return ok(undefined);
  const texts = Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
  if (Array.isArray(value) && texts.length === value.length) return ok(texts);
  return badField(field, 'a list of strings');
}

/** A string. A missing value, null and '' read as undefined. */
export function readText(value: unknown, field: string): CniResult<string | undefined> {
  if (value === undefined || value === null || value === '') return ok(undefined);
  return typeof value === 'string' ? ok(value) : badField(field, 'a string');
}

/** Normalizes a key, so that `range_start`, `rangeStart` and `RangeStart` are equal. */
export function normalizeKey(key: string): string {
  return key.toLowerCase().replaceAll('-', '').replaceAll('_', '');
}

/** True if the strings are equal or differ by one typo: a missing, extra, wrong or transposed letter. */
export function isWithinOneTypo(text: string, expected: string): boolean {
  if (Math.abs(text.length - expected.length) > 1) return false;
  let at = 0;
  while (at < text.length && text[at] === expected[at]) at++;
  const [rest, wanted] = [text.slice(at), expected.slice(at)];
  return (
    rest === wanted ||
    rest.slice(1) === wanted.slice(1) ||
    rest.slice(1) === wanted ||
    rest === wanted.slice(1) ||
    (rest[0] === wanted[1] && rest[1] === wanted[0] && rest.slice(2) === wanted.slice(2))
  );
}
