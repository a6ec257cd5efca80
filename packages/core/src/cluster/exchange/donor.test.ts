import { describe, expect, it, vi } from 'vitest';
import { acknowledgedCounter } from '../../estate/index.ts';
import type { Message } from '../contract/index.ts';
import {
  announcements,
  founder,
  grantedHolding,
  grantRecord,
  pool,
  root,
  sealProof,
} from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';

type Request = Extract<Message, { type: 'request' }>;

function request(more: Partial<Request> = {}): Request {
  const { name, blockLength } = pool;
  return { type: 'request', pool: name, length: blockLength, needed: true, inCounter: 0, ...more };
}

/** A founder that granted `b` two blocks, of which the first is acknowledged. */
function givenTwo(): TestNode {
  const donor = bootedNode();
  donor.connect('b');
  for (const inCounter of [0, 1]) {
    donor.receive('b', { type: 'ack', counter: inCounter });
    donor.receive('b', request({ inCounter }));
  }
  expect(donor.estate).toMatchObject({ out: { b: 2 } });
  expect(acknowledgedCounter(donor.estate, 'b')).toBe(1);
  return donor;
}

describe('a donor refuses', () => {
  it('"unknown-pool": it has no pool of that name', () => {
    const said = bootedNode().receive('b', request({ pool: 'other' }));
    expect(said).toEqual(['b: refusal unknown-pool']);
  });

  it('"not-ready": it has not booted', () => {
    expect(new TestNode().receive('b', request())).toEqual(['b: refusal not-ready']);
  });

  it('"not-ready": it is in quarantine', () => {
    const donor = bootedNode();
    donor.applyRaw({ type: 'wiped', pool: pool.name, prefix: '10.0.0.0/26', lost: 'notes' });
    expect(donor.isQuarantined).toBe(true);
    expect(donor.receive('b', request())).toEqual(['b: refusal not-ready']);
  });

  it('"not-ready": it is leaving', () => {
    const donor = bootedNode();
    donor.applyRaw({ type: 'leave' });
    expect(donor.receive('b', request())).toEqual(['b: refusal not-ready']);
  });

  it('"not-ready": its disk has just refused a write', () => {
    const donor = bootedNode();
    donor.isDiskSlow = true;
    donor.receive('b', request());
    donor.fail();
    expect(donor.receive('c', request())).toEqual(['c: refusal not-ready']);
  });

  it('"not-ready": the requester has departed', () => {
    const donor = bootedNode();
    donor.receiveGossip(sealProof('b'));
    expect(donor.receive('b', request())).toEqual(['b: refusal not-ready']);
    expect(donor.estate.out).toEqual({});
  });

  it('"rolled-back", with an alarm: the requester has accepted more grants than the donor has sent', () => {
    const donor = givenTwo();
    const said = donor.receive('b', request({ inCounter: 3 }));
    expect(said).toEqual(['alarm rolled-back', 'b: refusal rolled-back']);
  });

  it('"rolled-back", without an alarm: the counter is below an acknowledged one, as in a delayed request', () => {
    const answer = givenTwo()
      .applyRaw({ type: 'message', from: 'b', message: request({ inCounter: 0 }) })
      .find((effect) => effect.type === 'send');
    expect(answer?.message).toMatchObject({ reason: 'rolled-back', acknowledged: 1 });
  });

  it('"rolled-back", with an alarm: the requester denies a grant that it had acknowledged', () => {
    const said = givenTwo().receive('b', request({ inCounter: 0, denies: 1 }));
    expect(said).toEqual(['alarm rolled-back', 'b: refusal rolled-back']);
  });

  it('"quota": the requester already owns its quota of the pool', () => {
    const holdings = [{ ...grantedHolding({ body: root }), prefix: '10.0.0.0/17' }];
    const donor = bootedNode({ past: { holdings }, tuning: { quota: 0.25 } });
    donor.receiveGossip(grantRecord('10.0.128.0/19', 'b'), grantRecord('10.0.192.0/18', 'c'));
    expect(donor.receive('c', request())).toEqual(['c: refusal quota']);
    expect(donor.receive('b', request()).join()).toMatch(/b: grant 1 of/);
  });

  it('"too-fast": the requester has exceeded its rate limit, which recovers with time', () => {
    const donor = bootedNode({ tuning: { grantBurst: 2, grantsPerMinute: 60 } });
    const ask = (inCounter: number): string | undefined => {
      donor.receive('b', { type: 'ack', counter: inCounter });
      return donor.receive('b', request({ inCounter })).at(-1);
    };
    expect(ask(0)).toContain('grant 1');
    expect(ask(1)).toContain('grant 2');
    expect(ask(2)).toBe('b: refusal too-fast');
    expect(donor.receive('c', request()).at(-1)).toContain('grant 1');
    donor.clock.nowMs += 1_000;
    expect(ask(2)).toContain('grant 3');
  });

  it('"too-fast", for up to hours: the requester has already received thousands of grants', () => {
    const ask = (out: number, ms: number): string | undefined => {
      const donor = bootedNode({ past: { out: { b: out } } });
      const next = (inCounter: number): string | undefined => {
        donor.receive('b', { type: 'ack', counter: inCounter });
        return donor.receive('b', request({ inCounter })).at(-1);
      };
      for (let at = 0; at < 20; at += 1) expect(next(out + at)).toContain('grant');
      donor.clock.nowMs += ms;
      return next(out + 20);
    };
    expect(ask(0, 500)).toContain('grant');
    expect(ask(10_000, 30_000)).toBe('b: refusal too-fast');
    expect(ask(10_000, 60_000)).toContain('grant');
    expect(ask(100_000, 3_600_000)).toBe('b: refusal too-fast');
  });

  it('"quota": it has used half of its publishing limit', () => {
    const donor = bootedNode();
    const published = vi.spyOn(donor.replica, 'published');
    published.mockReturnValue({ entries: 131_071, bytes: 0 });
    expect(donor.receive('b', request()).join()).toContain('grant');
    published.mockReturnValue({ entries: 131_072, bytes: 0 });
    expect(donor.receive('c', request())).toEqual(['c: refusal quota']);
  });

  it('"no-reserve": nothing is left', () => {
    const donor = bootedNode({ past: { holdings: [] } });
    expect(donor.receive('b', request())).toEqual(['b: refusal no-reserve']);
  });
});

describe('a donor with its last blocks in reserve', () => {
  const tuning = { reserveBlocks: 2_000 };

  it('refuses a requester that is only refilling its reserve', () => {
    const said = bootedNode({ tuning }).receive('b', request({ needed: false }));
    expect(said).toEqual(['b: refusal no-reserve']);
  });

  it('grants one to a requester that urgently needs a block', () => {
    expect(bootedNode({ tuning }).receive('b', request())).toContain('b: grant 1 of 10.0.0.64/26');
  });
});

describe('a grant', () => {
  it('is stored, then sent', () => {
    const donor = bootedNode();
    donor.isDiskSlow = true;
    expect(donor.receive('b', request())).toEqual(['persist']);
    expect(donor.store()).toEqual(['b: grant 1 of 10.0.0.64/26']);
  });

  it('is not sent until its failed write has been retried successfully', () => {
    const donor = bootedNode();
    donor.isDiskSlow = true;
    donor.receive('b', request());
    expect(donor.fail()).toEqual(['alarm storage']);
    expect(donor.estate.out).toEqual({});
    expect(donor.advance(1_000)).toEqual(['persist']);
    expect(donor.store()).toEqual(['b: grant 1 of 10.0.0.64/26']);
  });

  it('is sent again in reply to a repeated request, instead of a second grant', () => {
    const donor = bootedNode();
    const [, first] = donor.receive('b', request());
    expect(donor.receive('b', request())).toEqual([first]);
    expect(donor.estate.out).toEqual({ b: 1 });
  });

  it('counts as acknowledged when the counter in the next request includes it', () => {
    const donor = bootedNode();
    donor.receive('b', request());
    donor.receive('b', request({ inCounter: 1 }));
    expect(donor.estate.outbox).toEqual([]);
  });

  it('is sent again while it is not acknowledged, in pauses that double', () => {
    const donor = bootedNode({ tuning: { resendMs: 1_000, resendMaxMs: 4_000 } });
    donor.connect('b');
    const [, grant] = donor.receive('b', request());
    const sentAt: number[] = [];
    for (let second = 1; second <= 12; second += 1) {
      if (donor.advance(1_000).includes(grant as string)) sentAt.push(second);
    }
    expect(sentAt).toEqual([1, 2, 4, 8, 12]);
  });

  it('is sent again when its recipient connects, and not while it is disconnected', () => {
    const donor = bootedNode();
    const [, grant] = donor.receive('b', request());
    expect(donor.advance(10_000)).not.toContain(grant);
    expect(donor.connect('b')).toEqual(['b: hello', grant]);
  });
});

describe('an acknowledgement', () => {
  it("makes the donor publish the grant's record and remove the grant from its outbox", () => {
    const donor = bootedNode();
    donor.receive('b', request());
    expect(donor.replica.view.shares(pool.name).get('b')).toBe(undefined);
    donor.receive('b', { type: 'ack', counter: 1 });
    expect(donor.estate.outbox).toEqual([]);
    expect(donor.replica.view.shares(pool.name).get('b')).toBe(64n);
  });

  it('of a grant that was never sent changes nothing', () => {
    const donor = bootedNode();
    donor.receive('b', request());
    expect(donor.receive('b', { type: 'ack', counter: 2 })).toEqual([]);
    expect(donor.estate.outbox).toHaveLength(1);
  });
});

it("each grant counts as one entry against the donor's publishing limit", () => {
  const donor = bootedNode();
  const before = donor.replica.published(founder).entries;
  for (let inCounter = 0; inCounter < 20; inCounter += 1) {
    donor.receive('b', request({ inCounter }));
    donor.receive('b', { type: 'ack', counter: inCounter + 1 });
  }
  expect(donor.replica.published(founder).entries - before).toBe(20);
});

it("a refusal reports the donor's remaining reserve, and the members that own more", () => {
  const donor = bootedNode({ tuning: { quota: 0.25 } });
  donor.receiveGossip(
    ...announcements('c', 'd'),
    grantRecord('10.0.128.0/17', 'c'),
    grantRecord('10.0.64.0/18', 'd'),
  );
  const [other] = donor.applyRaw({
    type: 'message',
    from: 'd',
    message: request({ pool: 'other' }),
  });
  expect(other).toMatchObject({ message: { hint: { left: 0, better: [] } } });
  const [full] = donor.applyRaw({ type: 'message', from: 'd', message: request() });
  // Its register has 1,023 blocks beside the one that is open; the set shows it with a quarter of the pool.
  expect(full).toMatchObject({ message: { hint: { left: 1_023, better: ['c'] } } });
});

it('a donor grants space only once the record of its own ownership is in the replicated set', () => {
  const record = grantRecord('10.0.4.0/22', 'b');
  const node = bootedNode({ member: 'b', past: { holdings: [grantedHolding(record)] } });
  const message: Message = {
    type: 'request',
    pool: 'default',
    length: 26,
    needed: true,
    inCounter: 0,
  };
  expect(node.receive('c', message)).toEqual(['c: refusal no-reserve']);
  node.receiveGossip(record);
  expect(node.receive('c', message).join()).toContain('c: grant 1');
});

it('a donor refuses a member that a census has barred, and does not suspect a rollback', () => {
  const node = bootedNode({ past: { shut: ['b'], out: { b: 1 } } });
  const message: Message = {
    type: 'request',
    pool: 'default',
    length: 26,
    needed: true,
    inCounter: 0,
  };
  expect(node.receive('b', message)).toEqual(['b: refusal not-ready']);
});
