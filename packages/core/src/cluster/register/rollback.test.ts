import { describe, expect, it, vi } from 'vitest';
import { entryId } from '../../entries/idsAndSignatures.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import { Cluster } from '../../testing/world/cluster.ts';
import type { Message } from '../contract/index.ts';
import { alarmsOf } from '../reducer/report.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, grantRecord, network } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { arePeerCountersAhead } from './rollback.ts';

function hello(taken: number): Message {
  const about = { epoch: 0, taken, given: 0 };
  return { type: 'hello', network, bootNonce: 'start1', hash: '', about };
}

it.each([
  [{ taken: 2, given: 3 }, false],
  [{ taken: 0, given: 0 }, false],
  [{ taken: 3, given: 3 }, true],
  [{ taken: 2, given: 4 }, true],
])(
  "after 2 grants sent and 3 accepted, a peer's counters %o contradict the register: %s",
  (word, is) => {
    const node = bootedNode({ past: { out: { b: 2 }, in: { b: 3 } } });
    expect(arePeerCountersAhead(node.turn(), 'b', word)).toBe(is);
  },
);

describe('a peer that reports more grants than an owner with guardians knows of', () => {
  const five = ['a', 'b', 'c', 'd', 'e'];

  it('makes the owner reread its register, without an alarm or a quarantine', () => {
    const cluster = new TestCluster(five);
    const message = hello(99);
    const did = cluster.apply('a', { type: 'message', from: 'b', message });
    expect(did.slice(0, 2)).toEqual(['b: prepare', 'c: prepare']);
    expect([cluster.node('a').isQuarantined, cluster.node('a').alarms]).toEqual([false, []]);
  });

  it('causes no alarm if it reclaimed the reserve while the owner was partitioned', () => {
    const cluster = new TestCluster(five, { reclaimMs: 300_000, heartbeatMs: 10_000 });
    cluster.down('a');
    cluster.advance(600_000);
    const { out: before } = cluster.node('a').estate;
    const { out } = cluster.node('b').guardedEstate('a') ?? cluster.node('a').estate;
    const heir = Object.keys(out).find((member) => out[member] !== before[member]);
    expect(heir).toBeDefined();
    cluster.up('a', heir);
    cluster.advance(60_000);
    expect(cluster.node('a').alarms).toEqual([]);
  });
});

it('a rolled-back node in a cluster of two raises an alarm instead of waiting forever', () => {
  const cluster = new Cluster(3, 2, {});
  const node = cluster.nodes[1] as SimNode;
  for (let count = 0; count < 150; count += 1) {
    cluster.runUntil(cluster.nowMs + 1000);
    node.containers.add();
  }
  node.crash('rollback', false);
  node.disk.rollBack(8);
  node.memory.forget();
  node.start();
  cluster.runUntil(cluster.nowMs + 120_000);
  const alarms = node.state === undefined ? [] : alarmsOf(node.state);
  expect(alarms.map(({ code }) => code)).toContain('rolled-back');
});

describe('a start without guardians', () => {
  const own = grantRecord('10.0.1.0/24', 'b');
  const others = [grantRecord('10.0.1.0/26', 'c', own.body), ...announcements('b', 'c', 'd')];

  it('detects a rollback from a published grant that it signed but its store lacks', () => {
    const node = new TestNode();
    node.preload(...others, own);
    const read = vi.spyOn(node.replica, 'get');
    node.start();
    expect(node.alarms).toEqual([expect.stringContaining('rolled-back')]);
    expect(read.mock.calls).toEqual([[entryId(own)]]);
  });

  it('reads no entries of other members when it checks for a rollback', () => {
    const node = new TestNode();
    node.preload(...others);
    const read = vi.spyOn(node.replica, 'get');
    node.start();
    expect([node.alarms, read.mock.calls]).toEqual([[], []]);
  });
});
