/**
 * Text as a terminal may have it. Names come from other machines, and host names from whoever set them: control characters in
 * them could colour, move or overwrite what a person reads.
 */

/** Control characters, and those that turn the direction of writing. */
const hidden = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;
/** What `paint` and `tint` write; line ends and tabs stay. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with an escape character
const hiddenButOurs = /\u001b\[(?:0|2|3[1-3]|30;48;5;\d{1,3})m|[^\P{Cc}\n\t]/gu;
const instead = '\ufffd';

/** A report whose texts have none of them. For people alone: JSON escapes them by itself. */
export function printable<T>(report: T): T {
  const cleaned = (value: unknown): unknown => {
    if (typeof value === 'string') return value.replaceAll(hidden, instead);
    if (Array.isArray(value)) return value.map(cleaned);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, cleaned(each)]));
  };
  return cleaned(report) as T;
}

/** Finished text: our own colours stay where the terminal takes them. */
export function printableText(text: string, colour: boolean): string {
  return text.replaceAll(hiddenButOurs, (found) => (colour && found.length > 1 ? found : instead));
}
