// String interning. A large replicated set repeats each member id a dozen times, and the cluster id in every entry.

/**
 * Returns an equal string whose memory all callers share. It relies on the engine interning property names. These are
 * still garbage-collected, so untrusted input cannot pile up. A slice is copied, which frees the string that it came
 * from.
 */
export function internString(text: string): string {
  const holder: Record<string, true> = Object.create(null);
  holder[text] = true;
  return Object.keys(holder)[0] as string;
}
