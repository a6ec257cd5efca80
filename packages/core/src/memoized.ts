/** Caches for pure functions. */

/**
 * Caches up to `maxEntries` results of `compute`. Results are shared, so callers must not mutate them. Undefined is not
 * cached.
 */
export function memoized<T>(maxEntries: number, compute: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>();
  return (text) => {
    let result = known.get(text);
    if (result !== undefined) return result;
    result = compute(text);
    if (known.size >= maxEntries) known.clear();
    if (result !== undefined) known.set(text, result);
    return result;
  };
}

/** A map, weak or not. */
interface Memory<K, T> {
  get(key: K): T | undefined;
  set(key: K, value: T): unknown;
}

/** Returns the value cached in `known` for this key. On a miss, computes it with `make` and caches it. */
export function once<K, T>(known: Memory<K, T>, key: K, make: (key: K) => T): T {
  let value = known.get(key);
  if (value === undefined) {
    value = make(key);
    known.set(key, value);
  }
  return value;
}
