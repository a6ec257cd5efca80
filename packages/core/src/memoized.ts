/** Caches for pure functions. */

/** `compute`, with up to `most` results kept. Callers share these, so none may change one. An undefined result is not kept. */
export function memoized<T>(most: number, compute: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>();
  return (text) => {
    let result = known.get(text);
    if (result !== undefined) return result;
    result = compute(text);
    if (known.size >= most) known.clear();
    if (result !== undefined) known.set(text, result);
    return result;
  };
}

/** A map, weak or not. */
interface Memory<K, T> {
  get(key: K): T | undefined;
  set(key: K, value: T): unknown;
}

/** What `known` has for this key, or else what `make` says, which is kept there. */
export function once<K, T>(known: Memory<K, T>, key: K, make: (key: K) => T): T {
  let value = known.get(key);
  if (value === undefined) {
    value = make(key);
    known.set(key, value);
  }
  return value;
}
