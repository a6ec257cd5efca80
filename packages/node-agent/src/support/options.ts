/**
 * Checks the options of public functions once, on entry, so that a refusal names the bad option. A schema's message
 * follows the option's name, as in "must be a string". This file uses `zod/mini`, because the allocator and the Docker
 * driver load it.
 */
import { issueText, ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { quote } from '@hedgerow/core/address';
import * as z from 'zod/mini';
import { type $ZodType, safeParse, toDotPath } from 'zod/v4/core';

type OptionRefusal = Refusal<'bad-option'>;

/** A schema for each option of `T`. That of a required option must refuse undefined. */
export type OptionSchemas<T> = {
  readonly [K in keyof T]-?: undefined extends T[K] ? $ZodType : $ZodType<NonNullable<unknown>>;
};

const string = z.string('must be a string');
// Unlike `z.object`, these copy nothing.
const object = z.custom<object>(isObject, 'must be an object');

/** The common schemas. They are shared, because building one costs more than a check. */
export const required: {
  readonly string: $ZodType<string>;
  readonly strings: $ZodType<string[]>;
  readonly number: $ZodType<number>;
  readonly list: $ZodType<readonly unknown[]>;
  readonly object: $ZodType<object>;
  readonly stringOrObject: $ZodType<string | object>;
} = {
  string,
  strings: z.array(string, 'must be a list of strings'),
  number: z.custom<number>(
    (value) => typeof value === 'number' && !Number.isNaN(value),
    'must be a number',
  ),
  list: z.custom<readonly unknown[]>(Array.isArray, 'must be a list'),
  object,
  stringOrObject: z.custom<string | object>(
    (value) => typeof value === 'string' || isObject(value),
    'must be a string or an object',
  ),
};

/** Like `required`, for options that may be omitted. */
export const optional: Readonly<
  Record<keyof typeof required | 'boolean' | 'signal' | 'function' | 'value', $ZodType>
> = {
  string: z.optional(string),
  strings: z.optional(required.strings),
  // `z.number` would refuse `Infinity`, which is a valid time to wait.
  number: z.optional(required.number),
  boolean: z.optional(z.boolean('must be true or false')),
  list: z.optional(required.list),
  object: z.optional(object),
  stringOrObject: z.optional(required.stringOrObject),
  // Checked by shape, so that a signal of another realm passes.
  signal: z.optional(
    z.custom((value) => isObject(value) && 'aborted' in value, 'must be an AbortSignal'),
  ),
  function: z.optional(z.custom((value) => typeof value === 'function', 'must be a function')),
  value: z.unknown(),
};

/** Returns the options unchanged if each passes its schema. Code: `bad-option`. */
export function checkOptions<T extends object>(
  options: T,
  schemas: OptionSchemas<T>,
): Result<T, OptionRefusal> {
  if (!isObject(options))
    return refuse('bad-option', `\`options\` must be an object, not ${quote(options)}`);
  for (const [name, schema] of Object.entries<$ZodType>(schemas)) {
    const parsed = safeParse(schema, options[name as keyof T], {
      error: issueText,
      reportInput: true,
    });
    const issue = parsed.error?.issues[0];
    if (issue === undefined) continue;
    const path = toDotPath([name, ...issue.path]);
    const { code, input, message } = issue;
    const found = code === 'too_big' && Array.isArray(input) ? input.length : quote(input);
    return refuse('bad-option', `\`${path}\` ${message}, not ${found}`);
  }
  return ok(options);
}

/** Like `checkOptions`, but also refuses unknown keys: a misspelled `dryRun` must not release anything. Code: `bad-option`. */
export function checkStrictOptions<T extends object>(
  options: T,
  schemas: OptionSchemas<T>,
): Result<T, OptionRefusal> {
  const checked = checkOptions(options, schemas);
  return checked.ok ? checkOptionNames(options, Object.keys(schemas)) : checked;
}

/** Refuses a key that is not in `known`. `parent` names the option that `options` is the value of. Code: `bad-option`. */
export function checkOptionNames<T extends object>(
  options: T,
  known: readonly string[],
  parent?: string,
): Result<T, OptionRefusal> {
  const unknownKey = Object.keys(options).find((key) => !known.includes(key));
  if (unknownKey === undefined) return ok(options);
  const subject = parent === undefined ? 'There is' : `\`${parent}\` has`;
  return refuse(
    'bad-option',
    `${subject} no option "${unknownKey}". Available options: ${known.join(', ') || 'none'}.`,
  );
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
