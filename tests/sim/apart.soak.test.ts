// A large cluster that was in two parts, and has connections between them again.
import { Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const members = 40;
const minute = 60_000;

/** Who is in one half is cut off from all in the other one. */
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

// What was said in one half came to the other one over a few connections, and went on from there whenever two nodes happened to compare
// their sets: up to half a minute later.
it.each([1, 2, 3, 4])(
  'both halves know everything a moment after they meet again, seed %i',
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

// Guardians that had had nothing to say for long counted as missed for all that time once their connections broke: their registers moved.
it('a short time apart after a long quiet one changes nothing', () => {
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
