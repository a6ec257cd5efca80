// Draws the changes of a workload. The simulator of the name log uses them too.

import type { Random } from '@hedgerow/core/testing';
import { pick } from '../support/shuffled.ts';
import type { Change, CompletedCall } from './history.ts';

/** Draws a change of one of the names. It may request one of the first addresses of 10.8.0.0/28, or a revision that `completed` shows. */
export function drawChange(
  method: Change['method'],
  names: readonly string[],
  completed: readonly CompletedCall[],
  random: Random,
): Change {
  const name = pick(random, names);
  const ifRevision = random.chance(0.5) ? lastRevision(completed, name) : undefined;
  if (method === 'release') return { method, name, ifRevision };
  const requested = random.chance(0.3) ? `10.8.0.${2 + random.below(4)}` : undefined;
  const randomValue = random.below(1_000_000);
  if (method === 'allocate')
    return { method, name, requested, value: random.chance(0.4) ? randomValue : undefined };
  const newName = random.chance(0.4)
    ? pick(
        random,
        names.filter((other) => other !== name),
      )
    : undefined;
  const value = newName && random.chance(0.5) ? undefined : randomValue;
  const change = { method, name, requested, value, newName, ifRevision };
  return { ...change, renameId: newName && JSON.stringify(change) };
}

function lastRevision(completed: readonly CompletedCall[], name: string): number | undefined {
  const revisionIn = (call: CompletedCall): number | undefined =>
    call.method !== 'list' && call.name === name ? call.held?.revision : undefined;
  const last = completed.findLast(revisionIn);
  return last && revisionIn(last);
}
