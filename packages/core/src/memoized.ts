/** Caches for pure functions. */

/**
 * Caches up to `maxEntries` results of `compute`. Results are shared, so callers must not mutate them. Undefined is not
 * cached.
 */
export function memoized<T>(maxEntries: number, compute: (text: string) => T): (text: string) => T {
  const cache = new Map<string, T>();
  return (text) => {
    let result = cache.get(text);
    if (result !== undefined) return result;
    result = compute(text);
    if (cache.size >= maxEntries) cache.clear();
    if (result !== undefined) cache.set(text, result);
    return result;
  };
}
