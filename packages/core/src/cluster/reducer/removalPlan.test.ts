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

it('names all unreachable members in a force-forget', () => {
  expect(planRemoval(aloneFor(1_000), { lost: ['b'] }).steps).toMatchObject([
    { action: 'force-forget', members: ['b', 'c'], waitMs: 0, risk: 'split' },
  ]);
});

it('force-forgets the forgotten guardians without which another member has no quorum', () => {
  const node = bootedNode();
  node.receiveGossip(...announcements('b', 'c', 'd'), guardiansProof('b', setOf(2, 'b', 'c', 'd')));
  node.receiveGossip(sealProof('c'), sealProof('d'));
  node.connect('b');
  expect(planRemoval(node.turn(), { lost: ['c', 'd'] })).toMatchObject({
    steps: [{ action: 'force-forget', members: ['c', 'd'] }],
    withoutQuorum: ['b'],
  });
});

it('removes no member whose agent answers', () => {
  expect(planRemoval(aloneFor(1_000), { answering: ['c'] }).steps).toEqual([]);
});

it('plans and advises no removal while a live member is unknown', () => {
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
])('after %i ms with %j destroyed, a program may take %i steps', (ms, lost, count) => {
  expect(unattendedSteps(planRemoval(aloneFor(ms), { lost }).steps, new Set(lost))).toHaveLength(
    count,
  );
});
