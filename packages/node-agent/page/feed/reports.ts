/** Parses everything that the agent sends to the page. */
import { escapeInvisible } from '../../src/support/text.ts';

/** Parses JSON and escapes invisible characters in its strings, so that one name cannot be made to look like another. */
export function parseReport<T>(json: string): T {
  return JSON.parse(json, (_key, value) =>
    typeof value === 'string' ? value.split('\n').map(escapeInvisible).join('\n') : value,
  );
}
