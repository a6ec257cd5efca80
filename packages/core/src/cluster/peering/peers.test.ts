// The peers that a node of a large cluster stays connected to. With `meshUpTo: 4`, five members are a large cluster.
import { describe, expect, it } from 'vitest';
import type { Effect, Tuning } from '../contract/index.ts';
import { mayBeReachable, seemsAlive, unreachableMs } from '../members/index.ts';
import { announcements } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { send } from '../state/index.ts';

const tuning = { heartbeatMs: 1_000, reclaimMs: 100_000, meshUpTo: 4, neighbours: 2 };
const many = Array.from({ length: 40 }, (_, at) => `m${at}`);

/** A node whose random numbers cycle through the members. */
function drawing(more: Partial<Tuning> = {}): TestNode {
  const node = bootedNode({ tuning: { ...tuning, ...more } });
  let drawn = 0;
  node.random = () => {
    drawn += 1;
    return (drawn * 0.137) % 1;
  };
  return node;
}

/** The peers in the last `peers` effect, or `all` for a full mesh. */
function toldAfter(effects: readonly Effect[]): readonly string[] | 'all' | 'as before' {
  const told = effects.filter((effect) => effect.type === 'peers').at(-1);
  return told === undefined ? 'as before' : (told.stayConnectedTo ?? 'all');
}

function peersOf(node: TestNode): readonly string[] {
  return [...(node.turn().state.stayConnectedTo?.keys() ?? [])];
}

describe('a node stays connected', () => {
  it('to all members in a small cluster', () => {
    const node = drawing();
    expect(node.receiveGossip(...announcements('a', 'b', 'c', 'd'))).not.toContain('peers');
    expect(peersOf(node)).toEqual([]);
  });

  it('to a few randomly drawn members in a large cluster', () => {
    const node = drawing();
    expect(node.receiveGossip(...announcements('a', ...many))).toContain('peers');
    expect(new Set(peersOf(node)).size).toBe(2);
    expect(peersOf(node)).not.toContain('a');
  });

  it('to the guardians that it draws from all members, and then moves its register to them', () => {
    const node = drawing();
    node.receiveGossip(...announcements('a', ...many));
    node.advance(1_200);
    const called = [...node.turn().state.pendingDials.keys()];
    expect(called).toHaveLength(6);
    node.connect(...called);
    node.advance(3_000);
    const { proposer } = node.turn().state.register.proposing ?? {};
    expect(proposer?.goal?.kind).toBe('move');
  });
});

describe('the guardians that a node draws in a large cluster', () => {
  const newcomers = Array.from({ length: 40 }, (_, at) => `late${at}`);

  it('are dialled once, and are not redrawn when other members join meanwhile', () => {
    const node = drawing();
    node.receiveGossip(...announcements('a', ...many));
    node.advance(1_200);
    const called = [...node.turn().state.pendingDials.keys()];
    const said = newcomers.flatMap((each) => node.receiveGossip(...announcements(each)));
    expect(said.filter((text) => text.endsWith('syncHash'))).toEqual([]);
    expect([...node.turn().state.pendingDials.keys()]).toEqual(called);
  });
});

describe('a neighbour in a partial mesh', () => {
  it('is replaced if it does not connect', () => {
    const node = drawing();
    node.receiveGossip(...announcements('a', ...many));
    const [first, second] = peersOf(node) as [string, string];
    node.connect(first);
    node.clock.nowMs += 31_000;
    const peers = toldAfter(node.applyRaw({ type: 'tick' }));
    expect(peers).toContain(first);
    expect(peers).not.toContain(second);
  });

  it('is replaced periodically, so that the parts of a split cluster reconnect', () => {
    const node = drawing();
    node.receiveGossip(...announcements('a', ...many));
    const seen = new Set<string>();
    for (let minute = 0; minute < 60; minute += 1) {
      const { neighbours } = node.turn().state;
      node.connect(...neighbours.filter((each) => !seen.has(each)));
      for (const each of neighbours) seen.add(each);
      node.advance(5_000);
    }
    expect(seen.size).toBeGreaterThan(8);
    expect(node.turn().state.neighbours).toHaveLength(2);
  });
});

describe('in a large cluster, a member', () => {
  it('counts as unreachable only from an unanswered dial until it connects', () => {
    const node = drawing();
    node.receiveGossip(...announcements('a', ...many));
    const [nonMember] = many.filter((each) => !peersOf(node).includes(each)) as [string];
    node.clock.nowMs += 50_000;
    expect(unreachableMs(node.turn(), nonMember)).toBe(0);
    node.receive(nonMember, {
      type: 'request',
      pool: 'default',
      length: 26,
      needed: true,
      inCounter: 0,
    });
    node.clock.nowMs += 700;
    expect(unreachableMs(node.turn(), nonMember)).toBe(700);
    node.connect(nonMember);
    node.clock.nowMs += 700;
    expect(unreachableMs(node.turn(), nonMember)).toBe(0);
  });

  it('that did not answer may be dialled again after a pause, but does not count as alive', () => {
    const node = drawing({ heartbeatMs: 5_000 });
    node.receiveGossip(...announcements('a', ...many));
    const [nonMember] = many.filter((each) => !peersOf(node).includes(each)) as [string];
    const call = () => send(node.turn(), nonMember, { type: 'syncHash', hash: '' });
    const told = () => [mayBeReachable(node.turn(), nonMember), seemsAlive(node.turn(), nonMember)];
    const after = (ms: number) => {
      node.clock.nowMs += ms;
      return told();
    };
    call();
    expect(after(10_000)).toEqual([true, true]);
    expect(after(5_000)).toEqual([false, false]);
    expect(after(15_000)).toEqual([true, false]);
    call();
    expect(after(14_000)).toEqual([true, false]);
    expect(after(1_000)).toEqual([false, false]);
    expect(unreachableMs(node.turn(), nonMember)).toBe(45_000);
  });
});
