/** Finds a free address among the allocated ones by binary search, so a full range costs no more than an empty one. */
import type { Address } from '@hedgerow/core/address';
import type { Span } from '@hedgerow/core/internal/spans';

/** A set of addresses. */
export class TakenAddresses {
  /** The values of each family in ascending order. */
  readonly #values: Record<Address['family'], bigint[]> = { 4: [], 6: [] };

  add({ family, value }: Address): void {
    const values = this.#values[family];
    const at = positionOf(values, value);
    if (values[at] !== value) values.splice(at, 0, value);
  }

  delete({ family, value }: Address): void {
    const values = this.#values[family];
    const at = positionOf(values, value);
    if (values[at] === value) values.splice(at, 1);
  }

  /** Returns the lowest address that the set lacks in the first span that has one. */
  firstFree(spans: Iterable<Span>): Address | undefined {
    for (const { family, first, last } of spans) {
      const values = this.#values[family];
      const start = positionOf(values, first);
      // The values are distinct, so each one after a gap exceeds the count from `first`.
      const takenCount = countWhile(
        values.length - start,
        (offset) => values[start + offset] === first + BigInt(offset),
      );
      const value = first + BigInt(takenCount);
      if (value <= last) return { family, value };
    }
    return undefined;
  }
}

/** The index at which the sorted list has the value, or would have it. */
function positionOf(values: readonly bigint[], value: bigint): number {
  return countWhile(values.length, (at) => (values[at] as bigint) < value);
}

/** Counts the indexes below `length` that pass the test. They must precede all that fail it. */
function countWhile(length: number, passes: (at: number) => boolean): number {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
