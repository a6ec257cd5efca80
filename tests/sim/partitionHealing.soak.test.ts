// A large cluster heals after a partition into two halves.
import { Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const members = 40;
const minute = 60_000;

/** Cuts every link between the two halves. */
function divide({ links, nodes }: Cluster): readonly (readonly [SimNode, SimNode])[] {
  const [left, right] = [0, 1].map((side) => nodes.filter(({ index }) => index % 2 === side));
  const pairs = (left ?? []).flatMap((one) => (right ?? []).map((other) => [one, other] as const));
  for (const [one, other] of pairs) {
    links.cut(one, other);
    links.disconnect(one, other);
  }
  return pairs;
}

const areEqual = (nodes: readonly SimNode[]): boolean =>
  new Set(nodes.map(({ replica }) => replica?.mark())).size === 1;

// Entries cross between the halves over a few connections. If only anti-entropy spread them further, that would take up to 30 s.
it.each([1, 2, 3, 4])(
  'all replicas converge within 6 s after a partition heals, seed %i',
  (seed) => {
    const cluster = new Cluster(seed, members, { tokenPlaces: 4, linkMs: 1 });
    const { links, nodes } = cluster;
    cluster.runUntil(5 * minute);
    const pairs = divide(cluster);
    cluster.runUntil(cluster.nowMs + minute);
    for (const node of nodes.slice(0, 6)) {
      node.take({
        type: 'announce',
        body: { ...node.announcement(), name: `apart-${node.index}` },
      });
    }
    cluster.runUntil(cluster.nowMs + 4 * minute);
    expect(areEqual(nodes)).toBe(false);
    for (const [one, other] of pairs) links.mend(one, other);
    cluster.runUntil(cluster.nowMs + 6_000);
    expect(areEqual(nodes)).toBe(true);
  },
);

// A guardian's idle time must not count as unreachable time once its connection breaks, or its owners would replace it at once.
it('a short partition after a long idle period adds no entry to the replicated set', () => {
  const tuning = { heartbeatMs: 10_000, reclaimMs: 10 * minute };
  const cluster = new Cluster(1, members, { tokenPlaces: 4, linkMs: 1, tuning });
  const entries = (): number | undefined => cluster.nodes[0]?.replica?.size;
  cluster.runUntil(20 * minute);
  const before = entries();
  const pairs = divide(cluster);
  // After three heartbeats, owners with a quorum replace the guardians on the other side.
  cluster.runUntil(cluster.nowMs + 1.5 * tuning.heartbeatMs);
  for (const [one, other] of pairs) cluster.links.mend(one, other);
  cluster.runUntil(cluster.nowMs + 5 * minute);
  expect(entries()).toBe(before);
});
