// How a node spreads entries that it got by anti-entropy.
import { expect, it } from 'vitest';
import { announcements } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';

const many = Array.from({ length: 20 }, (_, at) => `m${at}`);

/** A node of a large cluster with three peers. */
function among(): TestNode {
  const node = bootedNode({ tuning: { meshUpTo: 4, neighbours: 2, syncMs: 3_600_000 } });
  node.receiveGossip(...announcements('a', ...many));
  node.connect('m1', 'm2', 'm3');
  return node;
}

/** The hashes that the node sends to its three peers. It also sends some to the members that it dials as guardians. */
const marksTold = (did: readonly string[]): readonly string[] =>
  did.filter((each) => /^m[123]: syncHash$/.test(each));

it('after anti-entropy brings new entries, a node sends its hash to all peers once updates pause', () => {
  const node = among();
  node.receiveSync('m1', announcements('late'), false);
  expect(marksTold(node.advance(700))).toEqual([]);
  node.receiveGossip(...announcements('later'));
  expect(marksTold(node.advance(700))).toEqual([]);
  expect(marksTold(node.advance(400))).toEqual(['m1: syncHash', 'm2: syncHash', 'm3: syncHash']);
  expect(marksTold(node.advance(2_000))).toEqual([]);
});

it('a node sends no hash for entries that arrived by gossip', () => {
  const node = among();
  node.receiveGossip(...announcements('news'));
  expect(marksTold(node.advance(2_000))).toEqual([]);
});

it('under continuous updates, a node sends its hash about every ten seconds', () => {
  const node = among();
  node.receiveSync('m1', announcements('late'), false);
  const told: number[] = [];
  for (let second = 1; second <= 40; second += 1) {
    const did = marksTold([
      ...node.receiveGossip(...announcements(`new${second}`)),
      ...node.advance(900),
    ]);
    if (did.length > 0) told.push(second);
    // A Byzantine member can send entries to one node at a time.
    if (told.length > 0) node.receiveSync('m2', announcements(`lie${second}`), false);
  }
  expect(told).toEqual([12, 24, 36]);
});
