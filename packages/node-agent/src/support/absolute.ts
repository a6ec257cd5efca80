/**
 * Paths that programs pass in must be absolute, because a relative one changes its meaning with the working directory.
 */
import { isAbsolute, normalize } from 'node:path';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';

/**
 * Checks that an option's path is absolute, and returns it without `.`, `..` or a trailing slash. Code:
 * `relative-path`.
 */
export function checkAbsolute(
  option: string,
  path: string,
): Result<string, Refusal<'relative-path'>> {
  if (isAbsolute(path)) return ok(normalize(path).replace(/(?<=.)\/+$/, ''));
  return refuse(
    'relative-path',
    `\`${option}\` is "${path}", which depends on the working directory. Pass an absolute path, ` +
      'for example from path.resolve. Nothing was changed.',
  );
}
