/** Checks and compares the values of names. The log carries each value as JSON text. */

/** True if the text is valid JSON. */
export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** True if two values differ at most in the order of their keys, which a caller's repetition may not keep. */
export function isSameValue(one: string | undefined, other: string | undefined): boolean {
  if (one === other) return true;
  if (one === undefined || one.length !== other?.length) return false;
  return withSortedKeys(one) === withSortedKeys(other);
}

/** Returns the same JSON text for all orders of a value's keys. */
export function withSortedKeys(text: string): string {
  return JSON.stringify(JSON.parse(text), (_, part: unknown) => {
    if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
    return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
