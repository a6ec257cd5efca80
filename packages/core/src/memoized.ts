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

/** A map, weak or not. */
interface Cache<K, T> {
  get(key: K): T | undefined;
  set(key: K, value: T): unknown;
}

/** Returns the value cached in `cache` for this key. On a miss, computes it with `compute` and caches it. */
export function getOrCompute<K, T>(cache: Cache<K, T>, key: K, compute: (key: K) => T): T {
  let value = cache.get(key);
  if (value === undefined) {
    value = compute(key);
    cache.set(key, value);
  }
  return value;
}
