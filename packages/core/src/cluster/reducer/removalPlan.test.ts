import { expect, it } from 'vitest';
import { setOf } from '../../register/fixtures.ts';
import { remediesOf } from './remedies.ts';
import { planRemoval, unattendedSteps } from './removalPlan.ts';
import { announcements, guardiansProof, sealProof } from './testEntries.ts';
import { bootedNode, TestNode } from './testNode.ts';

/** A node without guardians that has reached neither `b` nor `c` since its restart. */
function aloneFor(ms: number) {
  const node = new TestNode({ past: { bootNonce: 'start0' } });
  node.preload(...announcements('a', 'b', 'c'));
  node.start();
  node.advance(ms);
  return node.turn();
}

it('a removal plan for one lost member force-forgets all unreachable members together', () => {
  expect(planRemoval(aloneFor(1_000), { lost: ['b'] }).steps).toMatchObject([
    { action: 'force-forget', members: ['b', 'c'], waitMs: 0, risk: 'split' },
  ]);
});

it('a removal plan force-forgets already forgotten guardians if another member has no quorum without them', () => {
  const node = bootedNode();
  node.receiveGossip(...announcements('b', 'c', 'd'), guardiansProof('b', setOf(2, 'b', 'c', 'd')));
  node.receiveGossip(sealProof('c'), sealProof('d'));
  node.connect('b');
  expect(planRemoval(node.turn(), { lost: ['c', 'd'] })).toMatchObject({
    steps: [{ action: 'force-forget', members: ['c', 'd'] }],
    withoutQuorum: ['b'],
  });
});

it('a removal plan has no steps if the agent of an unreachable member still answers', () => {
  expect(planRemoval(aloneFor(1_000), { answering: ['c'] }).steps).toEqual([]);
});

it('a node plans no removal, and advises catching up, while it does not know one of the live members', () => {
  const node = aloneFor(600_000);
  const live = ['b', 'newer'];
  expect(planRemoval(node, { live })).toMatchObject({ steps: [], unknown: ['newer'] });
  expect(remediesOf(node.state, node.env, live)).toEqual([
    { action: 'catch-up', members: ['newer'] },
  ]);
});

it.each([
  [60_000, ['b', 'c'], 1],
  [60_000, ['b'], 0],
  [5_000, ['b', 'c'], 0],
])(
  'after %i ms alone, with the machines %j destroyed, %i removal steps may run without an operator',
  (ms, lost, count) => {
    expect(unattendedSteps(planRemoval(aloneFor(ms), { lost }).steps, new Set(lost))).toHaveLength(
      count,
    );
  },
);
