// Counts of what the checkpoints of a run did.
import { isRetired } from '@hedgerow/core/internal/replica';
import type { Cluster } from '@hedgerow/core/testing';

/** What happened in a finished run, by name. The counts of several runs can be added up. */
export function checkpointCounts({ checkpoints, nodes }: Cluster): ReadonlyMap<string, number> {
  const { generations, recomputed, downloaded, confirmed } = checkpoints;
  const retired = [...new Set(nodes.map(({ member }) => member))].filter((member) =>
    nodes.some(({ replica }) => replica !== undefined && isRetired(replica, member)),
  );
  return new Map([
    ['checkpoints', generations.size],
    ['runs with 3 or more', Number(generations.size >= 3)],
    ['recomputed by a node', recomputed],
    ['downloaded by a node', downloaded],
    ['confirmed by the operator', confirmed],
    ['retired members', retired.length],
    ['runs that retired one', Number(retired.length > 0)],
  ]);
}

/** Such counts in one line. */
export function countsText(counts: ReadonlyMap<string, number>): string {
  return [...counts].map(([name, count]) => `${name}: ${count}`).join(', ');
}
