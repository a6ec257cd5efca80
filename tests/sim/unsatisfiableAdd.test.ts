// An ADD waits for an address that its network does not exclude, and no node has one.
import { Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const pool = { name: 'default', prefix: '10.0.0.0/22', blockLength: 28, subnet: 'pool' } as const;
const second = 1_000;

it('an ADD that no node can satisfy does not cause a stream of grants', () => {
  const cluster = new Cluster(3, 5, { pools: [pool] });
  const pass = (ms: number): boolean => cluster.runUntil(cluster.nowMs + ms);
  const [first, waiting, ...others] = cluster.nodes as [SimNode, SimNode, ...SimNode[]];
  pass(60 * second);
  // Several nodes own little space each, and are short of blocks themselves.
  for (let times = 0; times < 200; times += 1) {
    first.containers.add();
    if (times % 5 === 0) for (const node of [waiting, ...others]) node.containers.add();
    pass(200);
  }
  pass(600 * second);
  const excluded = ['10.0.0.128/25', '10.0.1.0/24', '10.0.2.0/23'] as const;
  const sizes = Array.from({ length: 5 }, () => {
    for (let times = 0; times < 60; times += 1) {
      waiting.take({ type: 'wanted', pool: pool.name, excluded });
      pass(second);
    }
    return first.replica?.size ?? 0;
  });
  const each = sizes.slice(1).map((size, at) => size - (sizes[at] ?? 0));
  expect(Math.max(...each)).toBeLessThan(20);
});
