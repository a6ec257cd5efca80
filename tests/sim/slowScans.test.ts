// The reducer and the real run directory stay in agreement when requests and answers are delayed, and notice when they are not.
import { allCheckers, Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import {
  type ClaimsRunDir,
  claimsRunDir,
} from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import {
  acceptLossAtStart,
  slowHostScans,
} from '../../packages/node-agent/src/testing/slowScans.ts';

const pools = [
  { name: 'default', prefix: '10.32.0.0/24', blockLength: 29, subnet: 'pool' },
] as const;
const many = 28;

function pass(cluster: Cluster, ms: number): void {
  cluster.runUntil(cluster.nowMs + ms);
  expect(cluster.violation).toBe(undefined);
}

function fill(cluster: Cluster, { containers }: SimNode): void {
  for (let count = 0; count < many; count += 1) {
    containers.add();
    pass(cluster, 1_000);
  }
  pass(cluster, 10_000);
  expect(containers.running).toHaveLength(many);
}

function stage(tolerated: readonly string[] = []) {
  const tuning = { lowFree: 4, highFree: 8 };
  const cluster = new Cluster(1, 3, {
    pools,
    tuning,
    tolerated,
    runDir: claimsRunDir,
    checkers: allCheckers,
  });
  const node = cluster.nodes[0] as SimNode;
  pass(cluster, 20_000);
  return { cluster, node, run: node.run as ClaimsRunDir };
}

it('a restarting node with slow host scans opens no released block and keeps no alarm, however soon the operator accepts a wipe', () => {
  for (const afterMs of [1, 100, 300, 1_000, 2_000, 4_000]) {
    const { cluster, node } = stage();
    fill(cluster, node);
    slowHostScans.play(cluster, [0, 3_000]);
    acceptLossAtStart.play(cluster, [0, afterMs]);
    pass(cluster, 30_000);
    fill(cluster, node);
    expect([...(node.state?.alarms.keys() ?? ['down'])]).toEqual([]);
  }
});

it('a node closes a block that opened without a request from the reducer, and raises an alarm until the block is gone', () => {
  const { cluster, node, run } = stage(['S2']);
  const prefix = '10.32.0.240/29';
  run.aim('publish', 'default', prefix);
  node.pollSoon(1);
  pass(cluster, 3_000);
  expect(node.alarms).toMatchObject([
    { code: 'strays', cause: 'block-unlisted', args: { prefix } },
  ]);
  expect(run.stock('default', []).map((each) => each.prefix)).not.toContain(prefix);
  expect(node.state?.alarms.size).toBe(0);
});
