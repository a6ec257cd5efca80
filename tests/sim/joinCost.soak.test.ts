// The cost of one join to a large cluster.
import { Cluster, type ClusterOptions } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const members = 100;

// If a joining node announced itself before it had a peer, every member would miss the start of its log, and need anti-entropy.
it('most members learn of a joining node by gossip, without anti-entropy', () => {
  let comparing = new Set<number>();
  const checker = {
    invariant: 'none',
    says: 'notes who compares sets',
    stepped: ({ index }: { readonly index: number }, input: Input): undefined => {
      if (input.type === 'message' && input.message.type === 'syncUpdate') comparing.add(index);
    },
  };
  const options = { tokenPlaces: 4, linkMs: 1, areReplicasShared: true };
  const cluster = new Cluster(1, 1, { ...options, checkers: () => [checker] });
  for (let joined = 1; joined < members; joined += 1) {
    comparing = new Set();
    cluster.addNode(cluster.nodes[0]).start();
    cluster.runUntil(cluster.nowMs + 3_000);
  }
  const hashes = new Set(cluster.nodes.map(({ replica }) => replica?.hash()));
  expect([hashes.size, cluster.violation]).toEqual([1, undefined]);
  expect(comparing.size).toBeLessThan(30);
});

type Input = Parameters<
  NonNullable<ReturnType<NonNullable<ClusterOptions['checkers']>>[number]['stepped']>
>[1];
