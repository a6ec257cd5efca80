// A random order that a seed fixes.

import type { Random } from '@hedgerow/core/testing';

/** Returns a shuffled copy. */
export function shuffled<T>(items: readonly T[], random: Random): T[] {
  const remaining = [...items];
  return items.flatMap(() => remaining.splice(random.below(remaining.length), 1));
}

/** Returns one of the items. The list must not be empty. */
export function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.below(items.length)] as T;
}
