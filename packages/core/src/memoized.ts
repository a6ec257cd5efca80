/** Bounded memory for pure functions of a string. */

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
