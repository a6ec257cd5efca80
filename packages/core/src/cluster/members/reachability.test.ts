import { describe, expect, it } from 'vitest';
import { announcements, grantRecord, sealProof } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import {
  currentMembers,
  hasRecentMessage,
  isLongSilent,
  isOwnRegisterSealed,
  knownMembers,
  silentMs,
} from './reachability.ts';
import { hasJustReconnected } from './reconnected.ts';

const tuning = { heartbeatMs: 1_000, reclaimMs: 10_000 };
const collect = { type: 'collect', owner: 'nobody' } as const;

/** A node that knows these members and is connected to them. */
function among(...members: readonly string[]): TestNode {
  const node = bootedNode({ tuning });
  node.receiveGossip(...announcements('a', ...members));
  node.connect(...members);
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
    const node = bootedNode();
    node.clock.nowMs += 300;
    expect(silentMs(node.turn(), 'unknown')).toBe(300);
  });
});

describe('a member counts as in contact', () => {
  it('while it is connected and has sent a message within three heartbeats', () => {
    const node = among('b');
    node.clock.nowMs += 2_999;
    expect(hasRecentMessage(node.turn(), 'b')).toBe(true);
    node.clock.nowMs += 1;
    expect(hasRecentMessage(node.turn(), 'b')).toBe(false);
  });

  it('only until it disconnects', () => {
    const node = among('b');
    node.applyRaw({ type: 'disconnected', peer: 'b' });
    expect(hasRecentMessage(node.turn(), 'b')).toBe(false);
  });
});

describe('a node considers itself recently partitioned', () => {
  it('until half of its peers have been connected for a heartbeat', () => {
    const node = among('b', 'c', 'd');
    expect(hasJustReconnected(node.turn())).toBe(true);
    node.clock.nowMs += 1_000;
    expect(hasJustReconnected(node.turn())).toBe(false);
    for (const peer of ['b', 'c']) node.applyRaw({ type: 'disconnected', peer });
    node.connect('b');
    // Half of them may have restarted.
    expect(hasJustReconnected(node.turn())).toBe(false);
    node.connect('c');
    expect(hasJustReconnected(node.turn())).toBe(true);
  });

  it('in a large cluster only if its permanent peers have just reconnected, not if other members have', () => {
    const node = bootedNode({ tuning: { ...tuning, meshUpTo: 4, neighbours: 2 } });
    const many = Array.from({ length: 40 }, (_, at) => `m${at}`);
    node.receiveGossip(...announcements('a', ...many));
    const peers = [...(node.turn().state.stayConnectedTo?.keys() ?? [])];
    node.connect(...peers);
    node.clock.nowMs += 1_000;
    node.connect(...many.filter((each) => !peers.includes(each)));
    expect(hasJustReconnected(node.turn())).toBe(false);
  });
});

describe('a member counts as silent, which allows a reclaim,', () => {
  const silent = (gone: readonly string[], afterMs = 10_000): boolean => {
    const node = among('b', 'c', 'd', 'e');
    for (const peer of gone) node.applyRaw({ type: 'disconnected', peer });
    node.clock.nowMs += afterMs;
    return isLongSilent(node.turn(), 'b');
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
    const node = bootedNode();
    node.receiveGossip(...announcements('b', 'c'), sealProof('c'));
    expect(currentMembers(node.turn())).toEqual(['b', 'a']);
  });

  it('count as known if they own space, even before they are announced', () => {
    const node = bootedNode();
    node.receiveGossip(
      ...announcements('b'),
      grantRecord('10.0.64.0/18', 'd'),
      grantRecord('10.0.128.0/18', 'e'),
    );
    node.receiveGossip(sealProof('e'));
    expect(knownMembers(node.turn())).toEqual(['a', 'b', 'd']);
  });
});

it('a running node does not report its own register as sealed', () => {
  expect(isOwnRegisterSealed(bootedNode().turn())).toBe(false);
});
