import { describe, expect, it } from 'vitest';
import type { FreeHint, Message, Tuning } from '../contract/index.ts';
import { hear } from '../reducer/happenings.ts';
import { phaseOf } from '../reducer/report.ts';
import { announced, granted, network, pieceOf, pool } from '../reducer/testEntries.ts';
import { running, TestNode } from '../reducer/testNode.ts';
import { textsOf } from '../reducer/testTexts.ts';
import { sliceOf } from '../state/index.ts';

type Refusal = Extract<Message, { type: 'refusal' }>;

const nothing: FreeHint = { left: 0, better: [] };

function refusal(more: Partial<Refusal> = {}): Refusal {
  const because = { reason: 'no-reserve', message: 'nothing left' } as const;
  return { type: 'refusal', pool: pool.name, hint: nothing, ...because, ...more };
}

/** A member that has nothing yet and knows these. */
function newcomer(peers: readonly string[], tuning: Partial<Tuning> = {}): TestNode {
  const node = running({ member: 'new', tuning: { requestTimeoutMs: 1_000, ...tuning } });
  for (const peer of peers) node.meets(peer);
  return node;
}

/** A member that has one block, in use, and nothing in reserve; it knows these. */
function inStock(peers: readonly string[]): { readonly node: TestNode; readonly said: string[] } {
  const node = newcomer(['a']);
  const message = { type: 'grant', counter: 1 } as const;
  const said = [...node.hears('a', { ...message, record: granted('10.0.0.0/26', 'new') })];
  said.push(...peers.flatMap((peer) => node.meets(peer)));
  return { node, said };
}

function requests(said: readonly string[]): readonly string[] {
  return said.filter((text) => text.includes(': request'));
}

it('a joining node requests no space of a pool whose new zones it has not applied yet', () => {
  const node = newcomer(['a']);
  const { state, env } = node.turn();
  const requested = (zones: object) => {
    const pools = { current: new Map([[pool.name, { ...pool, ...zones }]]) };
    const replica = new Proxy(node.replica, {
      get: (real, key) => (key === 'pools' ? pools : Reflect.get(real, key)),
    });
    const turn = { ...node.turn(), env: { ...env, replica } };
    sliceOf(state, 'exchange').demands.clear();
    hear(turn, { type: 'joined' });
    return requests(textsOf(turn.effects));
  };
  expect(requested({})).toHaveLength(1);
  expect(requested({ zone: ['elsewhere'] })).toEqual([]);
});

describe('who has nothing left asks', () => {
  it('nobody while nobody is connected, and says so', () => {
    const node = newcomer([]);
    expect(requests(node.waits(60_000))).toEqual([]);
    expect(node.waiting).toMatchObject([{ code: 'space', args: { donors: 'unreachable' } }]);
  });

  it('one donor at a time, and the next one after a refusal', () => {
    const node = running({ member: 'new' });
    expect(requests(node.meets('a', 'c'))).toEqual(['a: request /17 needed']);
    expect(node.hears('a', refusal())).toEqual(['c: request /17 needed']);
  });

  it('the next one when a donor does not answer in time', () => {
    const node = newcomer(['a', 'c']);
    expect(node.waits(999)).toEqual([]);
    expect(node.waits(1)).toEqual(['c: request /17 needed']);
    expect(node.waiting).toMatchObject([{ args: { asking: 'c', answers: [{ member: 'a' }] } }]);
  });

  it('the next one at once when a donor is gone', () => {
    const node = newcomer(['a', 'c']);
    node.take({ type: 'disconnected', peer: 'a' });
    expect(node.waits(0)).toEqual(['c: request /17 needed']);
  });

  it('nobody twice in one round', () => {
    const node = newcomer(['a', 'c']);
    node.hears('a', refusal());
    expect(node.hears('c', refusal({ hint: { left: 0, better: ['a'] } }))).toEqual([]);
  });

  it('first whom a donor names as having more', () => {
    const node = newcomer(['a', 'c', 'd', 'e']);
    const hint = { left: 0, better: ['unknown', 'e'] };
    expect(node.hears('a', refusal({ hint }))).toEqual(['e: request /17 needed']);
  });

  it('by chance, more often those that own more', () => {
    const asked = (chance: number): readonly string[] => {
      const node = newcomer([]);
      node.learns(granted('10.0.192.0/18', 'c'));
      node.clock.nowMs += 1;
      node.random = () => 0;
      for (const peer of ['a', 'c']) node.take({ type: 'connected', peer });
      node.hears('a', refusal());
      node.hears('c', refusal());
      node.random = () => chance;
      return requests(node.does({ type: 'wanted', pool: pool.name }));
    };
    // The founder has three quarters of the pool.
    expect(asked(0.74)).toEqual(['a: request /128 needed']);
    expect(asked(0.76)).toEqual(['c: request /128 needed']);
  });

  it('nobody because of a refusal that it did not wait for', () => {
    expect(newcomer(['a', 'c']).hears('c', refusal())).toEqual([]);
  });
});

describe('a round without success', () => {
  it('does not keep a node joining if the pool is full', () => {
    const node = newcomer(['a']);
    expect(phaseOf(node.turn().state, 2)).toBe('joining');
    for (let round = 0; round < 30; round += 1) {
      node.hears('a', refusal());
      node.waits(500);
    }
    expect(phaseOf(node.turn().state, 2)).toBe('ready');
  });

  it('is followed by a pause, each twice as long up to the longest', () => {
    const node = newcomer(['a'], { roundPauseMs: 1_000, roundPauseMaxMs: 4_000 });
    const pauses: number[] = [];
    for (let round = 0; round < 4; round += 1) {
      node.hears('a', refusal());
      const sinceMs = node.clock.nowMs;
      while (requests(node.waits(500)).length === 0) expect(node.clock.nowMs).toBeLessThan(60_000);
      pauses.push(node.clock.nowMs - sinceMs);
    }
    expect(pauses).toEqual([2_000, 4_000, 4_000, 4_000]);
  });

  it('pauses no longer than until somebody waits for an address', () => {
    const node = newcomer(['a']);
    node.hears('a', refusal());
    expect(node.does({ type: 'wanted', pool: pool.name })).toEqual(['a: request /128 needed']);
  });

  it('leaves the words of the donors as the reason that status shows', () => {
    const node = newcomer(['a']);
    node.hears('a', refusal({ hint: { left: 3, better: [] } }));
    expect(node.waiting).toMatchObject([{ args: { answers: [{ member: 'a', freeBlocks: 3 }] } }]);
  });
});

describe('who only fills up its reserve', () => {
  it('says so', () => {
    expect(requests(inStock([]).said)).toEqual(['a: request /17']);
  });

  it('asks three donors in a round, no more', () => {
    const { node } = inStock(['c', 'd', 'e']);
    const asked = ['a', 'c', 'd', 'e'].flatMap((peer) => node.hears(peer, refusal()));
    expect(requests(asked)).toHaveLength(2);
  });

  it('begins anew when it needs a block', () => {
    const { node } = inStock(['c']);
    const blocks = [{ pool: pool.name, prefix: '10.0.0.0/26', used: 62 }] as const;
    expect(requests(node.does({ type: 'usage', blocks }))).toEqual([
      expect.stringMatching(/^[ac]: request \/17 needed$/),
    ]);
  });
});

describe('who has just joined and met somebody', () => {
  const about = { epoch: 0, taken: 0, given: 0 };
  const hello = { type: 'hello', network, bootNonce: 'n', hash: '', about } as const;
  const met = (): TestNode => {
    const node = new TestNode({ member: 'new' });
    node.start();
    expect(requests(node.meets('a'))).toEqual([]);
    return node;
  };
  const asking = (): TestNode => {
    const node = met();
    expect(requests(node.hears('a', hello))).toEqual([]);
    return node;
  };

  it('waits until it has the set, and asks for its fair share then', () => {
    const node = asking();
    const [first, rest] = [announced('new', 'm0', 'm1', 'm2'), announced('m3', 'm4', 'm5', 'm6')];
    expect(requests(node.gets('a', first, true))).toEqual([]);
    expect(requests(node.gets('a', rest, false))).toEqual([]);
    // The other members never connect, so the node stops waiting for guardians.
    expect(requests(node.waits(3_000))).toEqual(['a: request /19 needed']);
  });

  it('does not wait in a small cluster', () => {
    expect(requests(met().hears('a', { ...hello, isSmall: true }))).toHaveLength(1);
    const node = asking();
    node.meets('b');
    expect(requests(node.hears('b', { ...hello, isSmall: true }))).toEqual([]);
  });

  it('waits for a second at most', () => {
    const node = asking();
    expect(requests(node.waits(999))).toEqual([]);
    expect(node.wakeAtMs).toBe(node.clock.nowMs + 1);
    expect(requests(node.waits(1))).toHaveLength(1);
  });
});

describe('how much is asked for', () => {
  it.each([
    [2, 17],
    [8, 19],
    [9, 20],
    [600, 26],
  ])('a newcomer among %i members asks for its fair share: /%i', (count, length) => {
    const node = newcomer([], { meshUpTo: count });
    node.learns(...announced('new', ...Array.from({ length: count - 1 }, (_, at) => `m${at}`)));
    node.waits(3_000);
    expect(requests(node.meets('a'))).toEqual([`a: request /${length} needed`]);
  });

  it('later the same, however little is in use', () => {
    const piece = pieceOf(granted('10.0.1.0/26', 'new'));
    const holdings = [{ ...piece, use: 'committed' as const }];
    const node = running({ member: 'new', past: { holdings } });
    expect(requests(node.meets('a'))).toEqual(['a: request /17']);
  });
});

describe('a refusal that says "rolled-back"', () => {
  const rolledBack = (acknowledged: number): Refusal =>
    refusal({ reason: 'rolled-back', message: 'it has forgotten grants', acknowledged });

  it('answered an old request where this node knows of as many grants', () => {
    const { node } = inStock([]);
    expect(node.hears('a', rolledBack(1))).toEqual([]);
    expect(node.alarms).toEqual([]);
  });

  it('is denied, with an alarm, where it knows of fewer', () => {
    const node = newcomer(['a']);
    const effects = node.take({ type: 'message', from: 'a', message: rolledBack(2) });
    const denial = { type: 'request', inCounter: 0, denies: 2 };
    expect(effects).toContainEqual(
      expect.objectContaining({ to: 'a', message: expect.objectContaining(denial) }),
    );
    expect(node.alarms).toEqual(['rolled-back']);
  });
});
