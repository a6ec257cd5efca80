import { describe, expect, it } from 'vitest';
import type { FreeHint, Message, Tuning } from '../contract/index.ts';
import { dispatchEvent } from '../reducer/internalEvents.ts';
import { phaseOf } from '../reducer/report.ts';
import {
  announcements,
  grantedHolding,
  grantRecord,
  network,
  pool,
} from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import { sliceOf } from '../state/index.ts';

type Refusal = Extract<Message, { type: 'refusal' }>;

const nothing: FreeHint = { left: 0, better: [] };

function refusal(more: Partial<Refusal> = {}): Refusal {
  const because = { reason: 'no-reserve', message: 'nothing left' } as const;
  return { type: 'refusal', pool: pool.name, hint: nothing, ...because, ...more };
}

/** A member without space that is connected to these peers. */
function newcomer(peers: readonly string[], tuning: Partial<Tuning> = {}): TestNode {
  const node = bootedNode({ member: 'new', tuning: { requestTimeoutMs: 1_000, ...tuning } });
  for (const peer of peers) node.connect(peer);
  return node;
}

/** A member with one open block and no reserve that is connected to these peers. */
function inStock(peers: readonly string[]): { readonly node: TestNode; readonly said: string[] } {
  const node = newcomer(['a']);
  const message = { type: 'grant', counter: 1 } as const;
  const said = [...node.receive('a', { ...message, record: grantRecord('10.0.0.0/26', 'new') })];
  said.push(...peers.flatMap((peer) => node.connect(peer)));
  return { node, said };
}

function requests(said: readonly string[]): readonly string[] {
  return said.filter((text) => text.includes(': request'));
}

it('a joining node requests no space of a pool whose latest zones exclude it, even before it has applied that change', () => {
  const node = newcomer(['a']);
  const { state, env } = node.turn();
  const requested = (zones: object) => {
    const pools = { current: new Map([[pool.name, { ...pool, ...zones }]]), wanted: [] };
    const replica = new Proxy(node.replica, {
      get: (real, key) => (key === 'pools' ? pools : Reflect.get(real, key)),
    });
    const turn = { ...node.turn(), env: { ...env, replica } };
    sliceOf(state, 'exchange').demands.clear();
    dispatchEvent(turn, { type: 'joined' });
    return requests(describeEffects(turn.effects));
  };
  expect(requested({})).toHaveLength(1);
  expect(requested({ zone: ['elsewhere'] })).toEqual([]);
});

describe('a node without space', () => {
  it('sends no request while no member is connected, and reports that donors are unreachable', () => {
    const node = newcomer([]);
    expect(requests(node.advance(60_000))).toEqual([]);
    expect(node.waiting).toMatchObject([{ code: 'space', args: { donors: 'unreachable' } }]);
  });

  it('asks one donor at a time, and the next after a refusal', () => {
    const node = bootedNode({ member: 'new' });
    expect(requests(node.connect('a', 'c'))).toEqual(['a: request /17 needed']);
    expect(node.receive('a', refusal())).toEqual(['c: request /17 needed']);
  });

  it('ends its pause even if a message overtakes the timer, as on a busy host', () => {
    const node = newcomer(['a']);
    expect(requests(node.receive('a', refusal()))).toEqual([]);
    node.clock.nowMs = node.wakeAtMs + 5;
    const said = node.receive('a', { type: 'heartbeatReply', bootNonce: 'any' });
    expect(requests(said)).toHaveLength(1);
  });

  it('asks the next donor when one does not answer in time', () => {
    const node = newcomer(['a', 'c']);
    expect(node.advance(999)).toEqual([]);
    expect(node.advance(1)).toEqual(['c: request /17 needed']);
    expect(node.waiting).toMatchObject([{ args: { asking: 'c', answers: [{ member: 'a' }] } }]);
  });

  it('asks the next donor at once when one disconnects', () => {
    const node = newcomer(['a', 'c']);
    node.applyRaw({ type: 'disconnected', peer: 'a' });
    expect(node.advance(0)).toEqual(['c: request /17 needed']);
  });

  it('asks no donor twice in one round', () => {
    const node = newcomer(['a', 'c']);
    node.receive('a', refusal());
    expect(node.receive('c', refusal({ hint: { left: 0, better: ['a'] } }))).toEqual([]);
  });

  it('next asks the member that a refusal names as having more space', () => {
    const node = newcomer(['a', 'c', 'd', 'e']);
    const hint = { left: 0, better: ['unknown', 'e'] };
    expect(node.receive('a', refusal({ hint }))).toEqual(['e: request /17 needed']);
  });

  it('picks donors at random, weighted by the space that they own', () => {
    const asked = (chance: number): readonly string[] => {
      const node = newcomer([]);
      node.receiveGossip(grantRecord('10.0.192.0/18', 'c'));
      node.clock.nowMs += 1;
      node.random = () => 0;
      for (const peer of ['a', 'c']) node.applyRaw({ type: 'connected', peer });
      node.receive('a', refusal());
      node.receive('c', refusal());
      node.random = () => chance;
      return requests(node.apply({ type: 'wanted', pool: pool.name }));
    };
    // The founder has three quarters of the pool.
    expect(asked(0.74)).toEqual(['a: request /128 needed']);
    expect(asked(0.76)).toEqual(['c: request /128 needed']);
  });

  it('ignores a refusal from a member that it has not asked', () => {
    expect(newcomer(['a', 'c']).receive('c', refusal())).toEqual([]);
  });
});

describe('an unsuccessful round of requests', () => {
  it('lets a joining node become ready without space if the pool is full', () => {
    const node = newcomer(['a']);
    expect(phaseOf(node.turn().state, 2)).toBe('joining');
    for (let round = 0; round < 30; round += 1) {
      node.receive('a', refusal());
      node.advance(500);
    }
    expect(phaseOf(node.turn().state, 2)).toBe('ready');
  });

  it('is followed by a pause that doubles up to a maximum', () => {
    const node = newcomer(['a'], { roundPauseMs: 1_000, roundPauseMaxMs: 4_000 });
    const pauses: number[] = [];
    for (let round = 0; round < 4; round += 1) {
      node.receive('a', refusal());
      const sinceMs = node.clock.nowMs;
      while (requests(node.advance(500)).length === 0)
        expect(node.clock.nowMs).toBeLessThan(60_000);
      pauses.push(node.clock.nowMs - sinceMs);
    }
    expect(pauses).toEqual([2_000, 4_000, 4_000, 4_000]);
  });

  it('is repeated at once when a container waits for an address', () => {
    const node = newcomer(['a']);
    node.receive('a', refusal());
    expect(node.apply({ type: 'wanted', pool: pool.name })).toEqual(['a: request /128 needed']);
  });

  it("makes status report the donors' answers", () => {
    const node = newcomer(['a']);
    node.receive('a', refusal({ hint: { left: 3, better: [] } }));
    expect(node.waiting).toMatchObject([{ args: { answers: [{ member: 'a', freeBlocks: 3 }] } }]);
  });
});

describe('a node that is only refilling its reserve', () => {
  it('does not mark its request as urgent', () => {
    expect(requests(inStock([]).said)).toEqual(['a: request /17']);
  });

  it('asks at most three donors in a round', () => {
    const { node } = inStock(['c', 'd', 'e']);
    const asked = ['a', 'c', 'd', 'e'].flatMap((peer) => node.receive(peer, refusal()));
    expect(requests(asked)).toHaveLength(2);
  });

  it('starts a new, urgent round when it needs a block', () => {
    const { node } = inStock(['c']);
    const blocks = [{ pool: pool.name, prefix: '10.0.0.0/26', used: 62 }] as const;
    expect(requests(node.apply({ type: 'usage', blocks }))).toEqual([
      expect.stringMatching(/^[ac]: request \/17 needed$/),
    ]);
  });
});

describe('a joining node with its first peer', () => {
  const about = { epoch: 0, taken: 0, given: 0 };
  const hello = { type: 'hello', network, bootNonce: 'n', hash: '', about } as const;
  const met = (): TestNode => {
    const node = new TestNode({ member: 'new' });
    node.start();
    expect(requests(node.connect('a'))).toEqual([]);
    return node;
  };
  const asking = (): TestNode => {
    const node = met();
    expect(requests(node.receive('a', hello))).toEqual([]);
    return node;
  };

  it('waits for the replicated set before it requests its fair share', () => {
    const node = asking();
    const [first, rest] = [
      announcements('new', 'm0', 'm1', 'm2'),
      announcements('m3', 'm4', 'm5', 'm6'),
    ];
    expect(requests(node.receiveSync('a', first, true))).toEqual([]);
    expect(requests(node.receiveSync('a', rest, false))).toEqual([]);
    // The other members never connect, so the node stops waiting for guardians.
    expect(requests(node.advance(3_000))).toEqual(['a: request /19 needed']);
  });

  it('requests space at once if that peer reports a small cluster', () => {
    expect(requests(met().receive('a', { ...hello, isSmall: true }))).toHaveLength(1);
    const node = asking();
    node.connect('b');
    expect(requests(node.receive('b', { ...hello, isSmall: true }))).toEqual([]);
  });

  it('waits at most a second for the replicated set', () => {
    const node = asking();
    expect(requests(node.advance(999))).toEqual([]);
    expect(node.wakeAtMs).toBe(node.clock.nowMs + 1);
    expect(requests(node.advance(1))).toHaveLength(1);
  });
});

describe('the size of a request', () => {
  it.each([
    [2, 17],
    [8, 19],
    [9, 20],
    [600, 26],
  ])('is the fair share for a joining node among %i members: /%i', (count, length) => {
    const node = newcomer([], { meshUpTo: count });
    node.receiveGossip(
      ...announcements('new', ...Array.from({ length: count - 1 }, (_, at) => `m${at}`)),
    );
    node.advance(3_000);
    expect(requests(node.connect('a'))).toEqual([`a: request /${length} needed`]);
  });

  it('is also the fair share for a refill, however few addresses are in use', () => {
    const piece = grantedHolding(grantRecord('10.0.1.0/26', 'new'));
    const holdings = [{ ...piece, use: 'committed' as const }];
    const node = bootedNode({ member: 'new', past: { holdings } });
    expect(requests(node.connect('a'))).toEqual(['a: request /17']);
  });
});

describe('a refusal that says "rolled-back"', () => {
  const rolledBack = (acknowledged: number): Refusal =>
    refusal({ reason: 'rolled-back', message: 'it has forgotten grants', acknowledged });

  it('is ignored as stale if the requester knows of as many grants as the donor', () => {
    const { node } = inStock([]);
    expect(node.receive('a', rolledBack(1))).toEqual([]);
    expect(node.alarms).toEqual([]);
  });

  it("makes the requester deny the donor's grant counter and raise an alarm if it knows of fewer grants", () => {
    const node = newcomer(['a']);
    const effects = node.applyRaw({ type: 'message', from: 'a', message: rolledBack(2) });
    const denial = { type: 'request', inCounter: 0, denies: 2 };
    expect(effects).toContainEqual(
      expect.objectContaining({ to: 'a', message: expect.objectContaining(denial) }),
    );
    expect(node.alarms).toEqual(['rolled-back']);
  });
});
