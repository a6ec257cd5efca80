/** Checks and compares the values of names. The log carries each value as JSON text. */
import { ok } from '../result.ts';
import type { NameCommand, NameOutcome } from './types.ts';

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

/**
 * Moves the revision counter beyond those of lost changes, which callers may still hold. A counter that has not started
 * stays at 0, because older replicas cannot read it.
 */
export function skipLostRevisions(last: number): number {
  return last === 0 ? 0 : last + 1_000_000_000;
}

/** Removes the values that the sender of an allocation already has from its result, which every replica stores. */
export function omitSentValues(command: NameCommand, outcome: NameOutcome): NameOutcome {
  if (command.type !== 'allocate' || !outcome.ok) return outcome;
  return ok(
    outcome.value.map(({ value, ...rest }, at) =>
      value === command.requests[at]?.value ? rest : { ...rest, value },
    ),
  );
}

/** The inverse of `omitSentValues`. */
export function restoreSentValues(
  command: NameCommand | undefined,
  outcome: NameOutcome,
): NameOutcome {
  if (command?.type !== 'allocate' || !outcome.ok) return outcome;
  return ok(
    outcome.value.map((binding, at) => {
      const value = binding.value ?? command.requests[at]?.value;
      return value === undefined ? binding : { ...binding, value };
    }),
  );
}
