/**
 * Runtime type checks for the options of public functions. They run once, on entry, so that a refusal names the bad
 * option instead of failing deep inside. They use no schema library: every allocation by a program passes here, and the
 * allocator loads no schemas.
 */
import { quote } from './address/explain.ts';
import { ok, type Refusal, type Result, refuse } from './result.ts';

/** The type of an option, worded as it appears in error messages. */
export type OptionKind =
  | 'a text'
  | 'a number'
  | 'true or false'
  | 'a list'
  | 'a list of texts'
  | 'an object'
  | 'a text or an object'
  | 'an AbortSignal'
  | 'a function'
  | 'any value';

const typeCheckByKind: Readonly<Record<OptionKind, (value: unknown) => boolean>> = {
  'a text': isText,
  'a number': (value) => typeof value === 'number' && !Number.isNaN(value),
  'true or false': (value) => typeof value === 'boolean',
  'a list': Array.isArray,
  'a list of texts': (value) => Array.isArray(value) && value.every(isText),
  'an object': isObject,
  'a text or an object': (value) => isText(value) || isObject(value),
  // Checked by shape, because core has no `AbortSignal` global for `instanceof`.
  'an AbortSignal': (value) => isObject(value) && 'aborted' in value,
  'a function': (value) => typeof value === 'function',
  'any value': (value) => value !== undefined,
};

/** The required type of each option. A type marked with `?` is optional. */
export type OptionKinds<T> = {
  readonly [K in keyof T]-?:
    | OptionKind
    | (Record<never, never> extends Pick<T, K> ? `${OptionKind}?` : never);
};

/**
 * Returns the options if each has its required type. The caller must check the contents of objects and of other lists.
 * Code: `bad-option`.
 */
export function checkOptions<T extends object>(
  options: T,
  expected: OptionKinds<T>,
): Result<T, Refusal<'bad-option'>> {
  if (!isObject(options))
    return refuse('bad-option', wrongTypeMessage('options', 'an object', options));
  for (const [name, kindSpec] of Object.entries<string>(expected)) {
    const value: unknown = options[name as keyof T];
    const kind = kindSpec.replace('?', '') as OptionKind;
    if (typeCheckByKind[kind](value) || (value === undefined && kind !== kindSpec)) continue;
    return refuse('bad-option', wrongOptionMessage(name, kind, value));
  }
  return ok(options);
}

/** Names the wrong item of a list of strings, or else the option itself. */
function wrongOptionMessage(name: string, kind: OptionKind, value: unknown): string {
  if (kind !== 'a list of texts' || !Array.isArray(value))
    return wrongTypeMessage(name, kind, value);
  const at = value.findIndex((each) => !isText(each));
  return wrongTypeMessage(`${name}[${at}]`, 'a text', value[at]);
}

/** The error message for an option whose value has the wrong type. */
export function wrongTypeMessage(name: string, kind: OptionKind, value: unknown): string {
  return `\`${name}\` must be ${kind.replace('text', 'string')}, not ${quote(value)}`;
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
