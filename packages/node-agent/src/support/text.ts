// Formats counts, ids, durations and shell words for messages, and makes text safe for a terminal.
import type { MemberId } from '@hedgerow/core/internal/crypto';

/** Formats a count with its noun: `1 block`, `2 blocks`. */
export function plural(count: number, noun: string): string {
  const suffix = /[sx]$/.test(noun) ? 'es' : 's';
  return `${count} ${noun}${count === 1 ? '' : suffix}`;
}

/** No host has this many addresses allocated or reserved in its blocks. */
const maxSubtracted = 2 ** 32;

/**
 * Caps a number of addresses at 2^53 - 1, beyond which JSON numbers are inexact. A number just below that is a capped
 * size from which allocations were subtracted, so it is capped too.
 */
export function cappedCount(addresses: number): number {
  return addresses > Number.MAX_SAFE_INTEGER - maxSubtracted ? Number.MAX_SAFE_INTEGER : addresses;
}

/** Formats a number of addresses that may have been capped. */
export function formatCount(addresses: number): string {
  return cappedCount(addresses) < Number.MAX_SAFE_INTEGER ? `${addresses}` : '2^53 or more';
}

/** A count with its noun: "1 address", "256 addresses". */
export function addressCountText(addresses: number): string {
  return addresses === 1 ? '1 address' : `${formatCount(addresses)} addresses`;
}

/**
 * How many characters of an id are shown. All ids share the first 8, and finding a key that matches the next 8 is
 * impractical.
 */
const shortIdLength = 16;

/** The start of a member's id, which commands accept in place of the full id. */
export function shortId(member: MemberId): string {
  return member.slice(0, shortIdLength);
}

/** Formats a duration in the largest whole unit that fits: `24 h`, `90 min`, `3 s`. */
export function roundedDurationText(ms: number): string {
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 120) return `${minutes} min`;
  const hours = Math.round(minutes / 60);
  return hours < 72 ? `${hours} h` : `${Math.round(hours / 24)} days`;
}

/** The word as a shell takes it: in single quotes if it has a character that a shell would interpret. */
export function shellQuote(word: string): string {
  return /^[\w./:@=+,-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * Matches control characters, and characters that change the direction of writing. A name from another machine could
 * use them to colour, move or overwrite text on the terminal.
 */
const controlChars = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;
/** Matches the colour sequences of `colourByIndex` and `colourByTone`, and each control character except newline and tab. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with an escape character
const colourOrControl = /\u001b\[(?:0|2|22|3[1-39]|30;48;5;\d{1,3})m|[^\P{Cc}\n\t]/gu;
const replacementChar = '\ufffd';

/**
 * Copies a report, replacing control and bidirectional characters in its strings. Only for terminal output: JSON has
 * its own escapes.
 */
export function printable<T>(report: T): T {
  const sanitize = (value: unknown): unknown => {
    if (typeof value === 'string') return value.replaceAll(controlChars, replacementChar);
    if (Array.isArray(value)) return value.map(sanitize);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, sanitize(each)]));
  };
  return sanitize(report) as T;
}

/** Replaces control characters in formatted output. Keeps this program's colour sequences if `colour` is set. */
export function printableText(text: string, colour: boolean): string {
  return text.replaceAll(colourOrControl, (found) =>
    colour && found.length > 1 ? found : replacementChar,
  );
}

/** Control and formatting characters such as U+202E, other characters without a glyph, and the mark of undecodable bytes. */
const invisibleChars = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\ufffd]/gu;

/** Replaces each character that could hide or reorder text with its JSON escape, such as `\u202e`. */
export function escapeInvisible(text: string): string {
  const escapeUnit = (unit: string): string =>
    `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return text.replace(invisibleChars, (found) => found.split('').map(escapeUnit).join(''));
}

/** JSON for a terminal. It escapes the control characters that `JSON.stringify` leaves, which `printableText` would replace. */
export function printableJson(value: unknown, indent?: number): string {
  return JSON.stringify(value, undefined, indent).replace(/[\u007f-\u009f]/g, escapeInvisible);
}

/** A member's name, or its short id if it has announced none. */
export function nameOrId({ name, member }: { name: string; member: MemberId }): string {
  return name || shortId(member);
}

/** Lists the first `maxItems` items and counts the rest: "a, b and 3 more". */
export function formatList(items: readonly string[], maxItems: number = 6): string {
  const omittedCount = items.length - maxItems;
  return `${items.slice(0, maxItems).join(', ')}${omittedCount > 0 ? ` and ${omittedCount} more` : ''}`;
}

const maxEchoLength = 200;

/** Cuts a piece of the user's input to a length that a message can repeat. */
export function shortened(text: string): string {
  return text.length > maxEchoLength ? `${text.slice(0, maxEchoLength)}...` : text;
}
