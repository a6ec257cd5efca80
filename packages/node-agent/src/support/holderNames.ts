/** The names that programs give to the holders of addresses. */
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';

/** The network under which the agent allocates the addresses of its tunnel device. */
export const tunnelNetwork = 'hedgerow-tunnel';

export { probeNetwork } from '@hedgerow/core/internal/claims';

const maxBytes = 256;

/** Accepts any string of 1 to 256 bytes of UTF-8. */
export function checkHolderName(name: string): Result<string, Refusal<'bad-name'>> {
  if (/\p{Surrogate}/u.test(name))
    return refuse('bad-name', 'The name is not valid Unicode: it has an unpaired surrogate.');
  const bytes = new TextEncoder().encode(name).length;
  if (bytes > 0 && bytes <= maxBytes) return ok(name);
  return refuse('bad-name', `The name has ${bytes} bytes; use 1 to ${maxBytes} bytes of UTF-8.`);
}

/**
 * Returns the name as lists show it. The result is a JSON string if the name has control characters, begins with a
 * quote, or is a word that claims use internally.
 */
export function nameToLabel(name: string): string {
  if (!/\p{Cc}|^"|^(answered|undone)$/u.test(name)) return name;
  return JSON.stringify(name).replace(
    /\p{Cc}/gu,
    (char) => `\\u00${char.charCodeAt(0).toString(16)}`,
  );
}

/** The inverse of `nameToLabel`. */
export function labelToName(label: string): string {
  return /^"([^"\\\p{Cc}]|\\["\\bfnrt]|\\u[\da-f]{4})*"$/u.test(label) ? JSON.parse(label) : label;
}

/** Shortens a container's id as the runtimes do. */
export function shortContainerId(id: string): string {
  return /^[\da-f]{64}$/.test(id) ? id.slice(0, 12) : id;
}
