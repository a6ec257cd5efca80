import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { forgetRefusalText } from '../../diagnostics/index.ts';
import { signAdmission } from '../../entries/clusterEntry.ts';
import type { Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, founder, network, pool } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';

const minute = 60_000;
const tuning = { heartbeatMs: 10_000, reclaimMs: 5 * minute };
const five = ['a', 'b', 'c', 'd', 'e'];

describe('guardians that have lost contact with an owner', () => {
  const reserveOf = (cluster: TestCluster): readonly string[] =>
    (cluster.node('b').guardedEstate('a')?.holdings ?? []).flatMap(({ prefix, use }) =>
      use === 'reserve' ? [prefix] : [],
    );

  it('reclaim its reserve only after the reclaim delay, and leave its open blocks', () => {
    const cluster = new TestCluster(five, tuning);
    cluster.down('a');
    cluster.advance(4 * minute);
    expect(reserveOf(cluster)).not.toEqual([]);
    cluster.advance(3 * minute);
    expect(reserveOf(cluster)).toEqual([]);
    const left = cluster.node('b').guardedEstate('a');
    expect(left?.holdings).toMatchObject([{ prefix: '10.0.0.0/26', use: 'committed' }]);
    expect(Object.values(left?.out ?? {}).some((count) => count > 1)).toBe(true);
  });

  it('deliver the grants in its outbox', () => {
    const cluster = new TestCluster(five, tuning);
    const inCounter = cluster.node('b').estate.in.a ?? 0;
    const message: Message = {
      type: 'request',
      pool: pool.name,
      length: 26,
      needed: true,
      inCounter,
    };
    cluster.down('b');
    cluster.apply('a', { type: 'message', from: 'b', message });
    expect(cluster.node('a').estate.outbox).toHaveLength(1);
    cluster.down('a');
    cluster.up('b');
    cluster.advance(2 * minute);
    expect(cluster.node('b').estate.in.a).toBe(inCounter + 1);
    expect(cluster.node('c').guardedEstate('a')?.outbox).toEqual([]);
  });
});

it('a donor reads the register of a dead recipient at growing intervals', () => {
  const cluster = new TestCluster(five, { ...tuning, reclaimMs: 2 * minute });
  const donor = cluster.node('a');
  const inCounter = cluster.node('b').estate.in.a ?? 0;
  const message: Message = {
    type: 'request',
    pool: pool.name,
    length: 26,
    needed: true,
    inCounter,
  };
  cluster.down('b');
  cluster.apply('a', { type: 'message', from: 'b', message });
  cluster.advance(5 * minute);
  const reads: number[] = [];
  for (let delays = 3; delays <= 24; delays += 1) {
    if (cluster.advance(2 * minute).some((text) => /prepare|read|errand/.test(text)))
      reads.push(delays);
  }
  expect(donor.estate.outbox).toHaveLength(1);
  expect(reads).toEqual([4, 8, 16, 24]);
});

describe('a forget is refused with an explanation', () => {
  const refusal = (node: TestNode, member: string): string | undefined => {
    const effects = node.applyRaw({ type: 'forget', member, now: false });
    return effects.flatMap((effect) =>
      effect.type === 'event' && effect.event.type === 'forgotten' ? [effect.event.message] : [],
    )[0];
  };

  it.each([
    ['a', 'self'],
    ['unknown', 'unknown'],
    ['b', 'connected'],
    ['c', 'no-guardians'],
    ['d', 'never-started'],
  ] as const)('for the member "%s", whose cause of refusal is "%s"', (member, cause) => {
    const node = bootedNode();
    node.receiveGossip(...announcements('b', 'c'));
    const admitted = { network, member: 'd', sequence: 1, salt: '0'.repeat(32) };
    node.receiveGossip(signAdmission(fakeSigner(founder), { ...admitted, role: 'member' }));
    node.connect('b');
    expect(refusal(node, member)).toBe(forgetRefusalText(cause, { member }));
  });

  it('by a node that has not booted', () => {
    const node = new TestNode();
    node.preload(...announcements('b'));
    expect(refusal(node, 'b')).toBe(forgetRefusalText('starting', {}));
  });
});

it('a forget completes, and leaves the forgotten member without any space', () => {
  const cluster = new TestCluster(five, tuning);
  cluster.down('e');
  cluster.advance(minute);
  cluster.apply('a', { type: 'forget', member: 'e', now: true });
  expect(cluster.advance(minute)).toContain('forgotten e: done');
  expect(cluster.node('a').replica.registers.isGone('e')).toBe(true);
  expect([...cluster.node('a').replica.view.ownedBy('e')]).toEqual([]);
});
