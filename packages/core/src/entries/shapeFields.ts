import { isIntegerBetween } from '../pool/bounds.ts';

/** The highest record version or entry sequence. Honest members never reach it. */
export const maxVersion: number = 2 ** 48;

/** An object whose fields are not validated yet. */
export type UncheckedFields = Readonly<Record<string, unknown>>;

/** What is wrong with a value, or undefined. */
export type Problem = string | undefined;

export const networkShape: RegExp = /^sha256:[0-9a-f]{64}$/;
export const idShape: RegExp = /^[0-9a-f]{64}$/;
export const memberShape: RegExp = /^[A-Za-z0-9._-]{1,128}$/;

export function isNonArrayObject(value: unknown): value is UncheckedFields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function hasExactKeys(
  fields: UncheckedFields,
  keys: readonly string[],
  optionalCount: number,
): boolean {
  if (Object.keys(fields).length !== keys.length + optionalCount) return false;
  return keys.every((key) => Object.hasOwn(fields, key));
}

export function isStringMatching(value: unknown, shape: RegExp): value is string {
  return typeof value === 'string' && shape.test(value);
}

export function isCount(value: unknown): boolean {
  return isIntegerBetween(value, 1, maxVersion);
}

export function isListOf(
  value: unknown,
  maxLength: number,
  isValidItem: (text: string) => boolean,
): value is readonly string[] {
  if (!Array.isArray(value) || value.length > maxLength) return false;
  return value.every((item: unknown) => typeof item === 'string' && isValidItem(item));
}
