// The machines of an idle cluster get a new machine id, one after the other.

import { expect, test } from 'vitest';
import { allCheckers } from '../../packages/core/src/testing/checkers/all.ts';
import type { SimNode } from '../../packages/core/src/testing/machine/node.ts';
import { Cluster } from '../../packages/core/src/testing/world/cluster.ts';

const minute = 60_000;
const tuning = { heartbeatMs: 10_000, reclaimMs: 5 * minute, reserveBlocks: 1 };

/** Starts the node once as a suspected clone, and then with the operator's `--adopt`. */
function adopt(node: SimNode): void {
  const { cluster } = node;
  for (const words of [{ suspicion: 'the machine is another one' }, { isAdopted: true }]) {
    node.crash('suspect', false);
    cluster.runUntil(cluster.nowMs + 1_000);
    node.start(words);
    cluster.runUntil(cluster.nowMs + 3 * minute);
  }
}

test('all four nodes of an idle cluster can start with --adopt, an hour apart', () => {
  const cluster = new Cluster(3, 4, { checkers: allCheckers, tuning });
  cluster.runUntil(5 * minute);
  cluster.tried.add('suspect');
  for (const node of cluster.nodes) {
    adopt(node);
    expect(cluster.violation).toBe(undefined);
    expect(node.state?.booted, node.name).toBe(true);
    cluster.runUntil(cluster.nowMs + 60 * minute);
  }
  expect(cluster.violation).toBe(undefined);
});
