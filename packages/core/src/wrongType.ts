/** What core's parsers tell a caller without a type checker. They load no schema library, because the plugin uses them. */
import { quote } from './address/explain.ts';

/** The error message for an argument whose value has the wrong type. */
export function wrongTypeMessage(
  name: string,
  type: 'a string' | 'a list',
  value: unknown,
): string {
  return `\`${name}\` must be ${type}, not ${quote(value)}`;
}
