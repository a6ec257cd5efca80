import { describe, expect, it } from 'vitest';
import { announced, ended, granted } from '../reducer/testEntries.ts';
import { running, type TestNode } from '../reducer/testNode.ts';
import {
  isOwnSealed,
  isSilent,
  isTalking,
  knownMembers,
  livingMembers,
  silentMs,
  wasCutOff,
} from './heard.ts';

const tuning = { heartbeatMs: 1_000, reclaimMs: 10_000 };
const collect = { type: 'collect', owner: 'nobody' } as const;

/** A node that knows these members and is connected to them. */
function among(...members: readonly string[]): TestNode {
  const node = running({ tuning });
  node.learns(...announced('a', ...members));
  node.meets(...members);
  return node;
}

describe("a member's silence is measured", () => {
  it('from its last message', () => {
    const node = among('b');
    node.clock.nowMs += 500;
    node.receive('b', collect);
    node.clock.nowMs += 700;
    expect(silentMs(node.turn(), 'b')).toBe(700);
  });

  it("from this node's start if there was never any contact", () => {
    const node = running();
    node.clock.nowMs += 300;
    expect(silentMs(node.turn(), 'unknown')).toBe(300);
  });
});

describe('a member counts as in contact', () => {
  it('while it is connected and has sent a message within three heartbeats', () => {
    const node = among('b');
    node.clock.nowMs += 2_999;
    expect(isTalking(node.turn(), 'b')).toBe(true);
    node.clock.nowMs += 1;
    expect(isTalking(node.turn(), 'b')).toBe(false);
  });

  it('only until it disconnects', () => {
    const node = among('b');
    node.take({ type: 'disconnected', peer: 'b' });
    expect(isTalking(node.turn(), 'b')).toBe(false);
  });
});

describe('a node considers itself recently partitioned', () => {
  it('until half of its peers have been connected for a heartbeat', () => {
    const node = among('b', 'c', 'd');
    expect(wasCutOff(node.turn())).toBe(true);
    node.clock.nowMs += 1_000;
    expect(wasCutOff(node.turn())).toBe(false);
    for (const peer of ['b', 'c']) node.take({ type: 'disconnected', peer });
    node.meets('b');
    // Half of them may have restarted.
    expect(wasCutOff(node.turn())).toBe(false);
    node.meets('c');
    expect(wasCutOff(node.turn())).toBe(true);
  });

  it('only by its permanent peers in a large cluster, and not by other new connections', () => {
    const node = running({ tuning: { ...tuning, meshUpTo: 4, neighbours: 2 } });
    const many = Array.from({ length: 40 }, (_, at) => `m${at}`);
    node.learns(...announced('a', ...many));
    const peers = [...(node.turn().state.stayConnectedTo?.keys() ?? [])];
    node.meets(...peers);
    node.clock.nowMs += 1_000;
    node.meets(...many.filter((each) => !peers.includes(each)));
    expect(wasCutOff(node.turn())).toBe(false);
  });
});

describe('a member counts as silent, which allows a reclaim,', () => {
  const silent = (gone: readonly string[], afterMs = 10_000): boolean => {
    const node = among('b', 'c', 'd', 'e');
    for (const peer of gone) node.take({ type: 'disconnected', peer });
    node.clock.nowMs += afterMs;
    return isSilent(node.turn(), 'b');
  };

  it('after the reclaim delay, not before', () => {
    expect([silent(['b'], 9_999), silent(['b'])]).toEqual([false, true]);
  });

  it('only while this node reaches half of the others, because it may be partitioned itself', () => {
    expect(silent(['b', 'c'])).toBe(true);
    expect(silent(['b', 'c', 'd'])).toBe(false);
  });
});

describe('members', () => {
  it('count as living if they are announced and have not departed, and the node itself always does', () => {
    const node = running();
    node.learns(...announced('b', 'c'), ended('c'));
    expect(livingMembers(node.turn())).toEqual(['b', 'a']);
  });

  it('count as known if they own space, even before they are announced', () => {
    const node = running();
    node.learns(...announced('b'), granted('10.0.64.0/18', 'd'), granted('10.0.128.0/18', 'e'));
    node.learns(ended('e'));
    expect(knownMembers(node.turn())).toEqual(['a', 'b', 'd']);
  });
});

it('a running node does not report its own register as sealed', () => {
  expect(isOwnSealed(running().turn())).toBe(false);
});
