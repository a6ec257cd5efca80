/**
 * Rewords Zod's type-oriented errors for the person who wrote the value. Pass `issueText` to `safeParse` as `error`. A
 * schema's custom messages take precedence.
 */
import type * as z from 'zod';

const typeDescriptions: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  tuple: 'a list',
  object: 'an object',
  record: 'an object',
};

/** Describes a Zod issue as a phrase that follows the name of the value: `must be a whole number`. */
export function issueText(issue: z.core.$ZodRawIssue): string {
  switch (issue.code) {
    case 'invalid_type':
      if (issue.input === undefined) return 'is missing';
      return `must be ${typeDescriptions[issue.expected] ?? issue.expected}`;
    case 'invalid_value':
      return `must be ${joinWithOr(issue.values.map(String))}`;
    case 'too_small':
      return describeBound(issue.origin, issue.minimum, 'or more');
    case 'too_big':
      return describeBound(issue.origin, issue.maximum, 'or less');
    case 'unrecognized_keys':
      return `has unknown keys: ${issue.keys.map((key) => `"${key}"`).join(', ')}`;
    default:
      return 'is not valid';
  }
}

function describeBound(origin: string, bound: number | bigint, direction: string): string {
  if (origin === 'string')
    return `must have ${bound} ${bound === 1 ? 'character' : 'characters'} ${direction}`;
  if (origin === 'array')
    return `must have ${bound} ${bound === 1 ? 'entry' : 'entries'} ${direction}`;
  return `must be ${bound} ${direction}`;
}

function joinWithOr(values: readonly string[]): string {
  if (values.length < 2) return values.join();
  return `${values.slice(0, -1).join(', ')} or ${values.at(-1)}`;
}
