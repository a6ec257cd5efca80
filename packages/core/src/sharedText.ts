// Texts that are kept in great number, most of them equal: a large set names each member a dozen times, and its network in every entry.

/**
 * An equal text, of which memory has one for all who asked. Names of properties are such texts, and are collected like all else: nothing
 * that a stranger sends stays by that. Of a piece of a longer text it is a copy, which does not keep the whole.
 */
export function sharedText(text: string): string {
  const holder: Record<string, true> = Object.create(null);
  holder[text] = true;
  return Object.keys(holder)[0] as string;
}
