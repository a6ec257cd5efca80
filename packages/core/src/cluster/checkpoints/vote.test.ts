import { expect, it, vi } from 'vitest';
import { type CheckpointBase, type Proposals, signSupport } from '../../checkpoint/index.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { featureLevel, signLevel } from '../../membership/levels.ts';
import { computeBaseAt, currentCut } from '../../replica/checkpoints.ts';
import { announcements, founder, network, sealProof } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { cacheBase, computedBase, mayVote, votersOf } from './vote.ts';

it('a node still knows the voters of a proposed checkpoint after other proposals have evicted its base from the cache', () => {
  const node = bootedNode();
  node.receiveGossip(...announcements('a', 'b', 'c'));
  const turn = node.turn();
  const base = computeBaseAt(node.replica, currentCut(node.replica)) as CheckpointBase;
  for (let id = 0; id < 10; id += 1) cacheBase(turn, `${id}`, base);
  const first = {
    generation: 1,
    round: 1,
    id: '0',
    supporters: new Set<string>(),
    votes: new Map(),
    cuts: new Map(),
  };
  expect(computedBase(turn, first)).toBe(undefined);
  expect(votersOf(turn, first)).toEqual(['a', 'b', 'c']);
});

it('a node votes on the first checkpoint only once it knows of a founder', () => {
  const levels = ['b', founder].map((each) => signLevel(fakeSigner(each), network, featureLevel));
  const votes = [[], announcements(founder), [sealProof(founder)]].map((entries) => {
    const node = bootedNode({ member: 'b' });
    node.preload(...levels, ...entries);
    return mayVote(node.turn());
  });
  expect(votes).toEqual([false, true, true]);
});

const supportOf = (member: string) =>
  signSupport(fakeSigner(member), network, { generation: 1, round: 1, id: '0'.repeat(64) });

it('support for a checkpoint is not reported as a change of members', () => {
  const node = bootedNode();
  const effects = vi.spyOn(node, 'applyRaw');
  node.receiveGossip(...announcements('b'));
  node.receiveGossip(supportOf('b'));
  const events = effects.mock.results.map(({ value }) =>
    JSON.stringify(value).includes('"type":"members"'),
  );
  expect(events).toEqual([true, false]);
});

it('a node of a large cluster tallies a burst of checkpoint support in one pass', () => {
  const node = bootedNode();
  const members = Array.from({ length: 250 }, (_, at) => `m${at}`);
  node.preload(...announcements(...members));
  const body = { zone: '', store: 'sa', nodeAddresses: [], dial: [], name: 'a' };
  node.apply({ type: 'announce', body, level: featureLevel });
  const counted = vi.spyOn(node.replica.proposals as Proposals, 'all');
  for (const member of members.slice(0, 30)) node.receiveGossip(supportOf(member));
  expect(counted).toHaveBeenCalledTimes(0);
  node.advance(50);
  expect(counted).toHaveBeenCalledTimes(1);
});
