/**
 * Schemas for JSON as Go programs read it: keys match in any letter case, and `null` is the same as an absent key. Unlike
 * Go, an unknown key is an error, because import must not drop a setting.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  enclosingPrefix,
  formatAddress,
  formatPrefix,
  type Prefix,
  parseAddress,
} from '@hedgerow/core/address';
import * as z from 'zod';
import { formatList, shortened } from '../../support/text.ts';

/** A JSON object as it was read. */
export type Fields = Readonly<Record<string, unknown>>;

/** An address with a prefix length; host bits are allowed. */
export interface AddressWithPrefix {
  readonly address: Address;
  readonly prefix: Prefix;
}

/** True for an object that is not a list. */
export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The value if it is a string, otherwise ''. */
export function stringOrEmpty(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/**
 * Gives each key that matches one of `names` the letter case of that name. Refuses two spellings of one key with
 * different values. Code: `input`.
 */
export function normalizeKeys(fields: Fields, names: readonly string[]): Result<Fields> {
  const found = new Map<string, unknown>();
  for (const [key, value] of Object.entries(fields)) {
    const name = names.find((each) => each.toLowerCase() === key.toLowerCase()) ?? key;
    if (found.has(name) && JSON.stringify(found.get(name)) !== JSON.stringify(value))
      return refuse('input', `has "${name}" in two spellings with different values: remove one`);
    found.set(name, value);
  }
  return ok(Object.fromEntries(found));
}

/** Returns a schema for an object that accepts only these keys, in any letter case. */
export function goObjectSchema<Shape extends z.ZodRawShape>(
  shape: Shape,
): z.ZodType<z.output<z.ZodObject<Shape>>> {
  return z.preprocess((value, context) => {
    if (!isFields(value)) return value;
    const nonNull = Object.entries(value).filter(([, each]) => each !== null);
    const fields = normalizeKeys(Object.fromEntries(nonNull), Object.keys(shape));
    if (fields.ok) return fields.value;
    context.addIssue({ code: 'custom', message: fields.error.message });
    return z.NEVER;
  }, z.strictObject(shape));
}

/** Checks a value, and names the key of each mistake. `at`: the key of the value itself, or ''. Code: `input`. */
export function parseWithSchema<T>(
  schema: z.ZodType<T>,
  value: unknown,
  path: string,
  at: string,
): Result<T> {
  const parsed = schema.safeParse(value);
  if (parsed.success) return ok(parsed.data);
  const lines = parsed.error.issues.slice(0, 10).map((issue) => {
    const keyOf = (...more: string[]): string =>
      shortened(z.core.toDotPath([...(at === '' ? [] : [at]), ...issue.path, ...more]));
    if (issue.code === 'unrecognized_keys') {
      const keys = formatList(issue.keys.map((key) => keyOf(key)));
      return `import does not understand ${keys}: correct or remove it`;
    }
    if (issue.code !== 'invalid_type') return `${keyOf()} ${issue.message}`.trim();
    return `${keyOf() || 'its content'} must be a JSON ${issue.expected}`;
  });
  return refuseBadFile(path, lines.join('; '));
}

/** The refusal of a file that import cannot use. */
export function refuseBadFile(path: string, why: string): Result<never> {
  return refuse('input', `${path}: ${why}. Nothing was changed.`);
}

/** An address as whereabouts and older Go read it: leading zeros are decimal, and `::ffff:a.b.c.d` is IPv4. */
export function parseGoAddress(text: string): Address | undefined {
  const plain = text.replace(/^::ffff:(?=\d+\.)/i, '');
  const parsed = parseAddress(plain.includes(':') ? plain : plain.replaceAll(/\b0+(?=\d)/g, ''));
  return parsed.ok ? parsed.value : undefined;
}

/** `ADDRESS/LENGTH`, read like `parseGoAddress`. */
export function parseGoCidr(text: string): AddressWithPrefix | undefined {
  const [, head = '', length] = /^([^/]+)\/(\d+)$/.exec(text) ?? [];
  const address = parseGoAddress(head);
  if (address === undefined || Number(length) > bitsOf(address.family)) return undefined;
  return { address, prefix: enclosingPrefix(address, Number(length)) };
}

/** Returns a schema for a string that `read` can parse. Its error message says "must be", followed by `expected`. */
export function stringSchema<T>(
  read: (text: string) => T | undefined,
  expected: string,
): z.ZodType<T> {
  return z.string().transform((text, context) => {
    const value = read(text);
    if (value !== undefined) return value;
    context.addIssue({
      code: 'custom',
      message: `must be ${expected}, not ${JSON.stringify(shortened(text))}`,
    });
    return z.NEVER;
  });
}

/** Makes a schema optional, and treats an empty string as an absent value. */
export function emptyAsAbsent<T>(schema: z.ZodType<T>): z.ZodOptional<z.ZodType<T | undefined>> {
  return z.preprocess((value) => (value === '' ? undefined : value), schema.optional()).optional();
}

/** An address that may be missing. */
export const optionalAddressSchema: z.ZodOptional<z.ZodType<Address | undefined>> = emptyAsAbsent(
  stringSchema(parseGoAddress, 'an IP address'),
);

/** An address with a prefix length. */
export const cidrSchema: z.ZodType<AddressWithPrefix> = stringSchema(
  parseGoCidr,
  'a CIDR such as 192.0.2.0/24',
);

/** `routes` of the CNI specification, in the spelling that hedgerow-ipam reads. */
export const routeListSchema: z.ZodType<readonly Fields[]> = z.array(
  goObjectSchema({
    dst: cidrSchema,
    gw: optionalAddressSchema,
    mtu: z.int().optional(),
    advmss: z.int().optional(),
    priority: z.int().optional(),
    table: z.int().optional(),
    scope: z.int().optional(),
  }).transform(({ dst, gw, ...rest }) => ({
    dst: formatPrefix(dst.prefix),
    ...(gw === undefined ? {} : { gw: formatAddress(gw) }),
    ...rest,
  })),
);
