import { describe, expect, it } from 'vitest';
import { forgetRefusalText } from '../../diagnostics/index.ts';
import { durableKey } from '../../estate/durable.ts';
import type { Holding, OutboxEntry } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import { silentHeartbeats } from '../../register/index.ts';
import { maxHoldings } from '../contract/index.ts';
import {
  announcements,
  grantedHolding,
  grantRecord,
  guardiansProof,
  root,
  sealProof,
} from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { estateOf, type RecoveryCase, sliceOf } from '../state/index.ts';
import { nextRecoveryCaseStep } from './nextStep.ts';
import { decidedCell, describeNextStep, openCase, owner } from './testCase.ts';

const reclaimMs = 10_000;
const heartbeatMs = 1_000;
const before = grantRecord('10.0.128.0/17', owner);
const reserve: Holding = { ...grantedHolding(before), prefix: '10.0.128.0/26' };
const committed: Holding = { ...reserve, prefix: '10.0.128.64/26', use: 'committed' };

/** The owner's first grant to this member, in its outbox. */
function onItsWay(to: string): OutboxEntry {
  return { to, counter: 1, record: grantRecord('10.0.129.0/26', to, before.body) };
}

/** A guardian that has had no contact with the owner for the reclaim delay. */
function heir(set = setOf(2, 'a', 'h', 'i')): TestNode {
  const holdings = [{ ...grantedHolding({ body: root }), prefix: '10.0.0.0/17' }];
  const node = bootedNode({ past: { holdings }, tuning: { reclaimMs, heartbeatMs } });
  node.receiveGossip(...announcements('a', owner), before, guardiansProof(owner, set));
  node.clock.nowMs += reclaimMs;
  return node;
}

describe('a forget', () => {
  it('seals the register, whether or not it has holdings', () => {
    expect(
      describeNextStep(heir().turn(), 'forget', decidedCell({ holdings: [reserve, committed] })),
    ).toBe('write seal');
    expect(describeNextStep(heir().turn(), 'forget', decidedCell())).toBe('write seal');
  });

  it('waits while another heir takes over the space, and ends once that heir has published the transfer', () => {
    const [node, entry] = [heir(), onItsWay('h')];
    const next = () =>
      describeNextStep(node.turn(), 'forget', decidedCell({ sealed: true, outbox: [entry] }));
    expect(next()).toContain('h has not yet taken over its space');
    node.receiveGossip(entry.record);
    expect(next()).toBe('done');
  });

  it("pauses for seconds while it waits for another heir, so that its reads do not disrupt that heir's writes", () => {
    const turn = heir().turn();
    describeNextStep(turn, 'forget', decidedCell({ sealed: true, outbox: [onItsWay('h')] }));
    expect(turn.state.recoveries.get(owner)?.pauseMs).toBeGreaterThan(2_000);
  });

  it('is refused while the owner is connected to this node', () => {
    const node = heir();
    node.connect(owner);
    expect(describeNextStep(node.turn(), 'forget', decidedCell())).toBe(
      `refused: ${forgetRefusalText('connected', { member: owner })}`,
    );
  });

  it('is refused while a guardian is in contact with the owner', () => {
    const next = describeNextStep(heir().turn(), 'forget', decidedCell(), ['h']);
    expect(next).toBe(
      `refused: ${forgetRefusalText('still-running', { member: owner, seenBy: ['h'] })}`,
    );
  });

  it('waits until each reachable guardian has recently reported whether it is in contact with the owner', () => {
    const node = heir();
    node.connect('h');
    const turn = node.turn();
    openCase(turn, 'forget');
    const recovery = turn.state.recoveries.get(owner) as RecoveryCase;
    const next = (): string => nextRecoveryCaseStep(node.turn(), recovery, decidedCell()).kind;
    const allSay = (): void => {
      for (const each of ['a', 'h'])
        recovery.hearing.set(each, { isHeard: false, atMs: node.clock.nowMs });
    };
    expect(next()).toBe('wait');
    allSay();
    expect(next()).toBe('write');
    node.clock.nowMs += heartbeatMs;
    expect(next()).toBe('wait');
    // The guardian hangs.
    node.clock.nowMs += silentHeartbeats * heartbeatMs;
    expect(next()).toBe('write');
  });

  it('in a large cluster gives dialled guardians time to connect', () => {
    const node = heir();
    const many = Array.from({ length: 20 }, (_, at) => `m${at}`);
    node.receiveGossip(...announcements('a', 'h', 'i', ...many));
    openCase(node.turn(), 'forget');
    node.applyRaw({ type: 'tick' });
    const recovery = node.turn().state.recoveries.get(owner) as RecoveryCase;
    const next = () => nextRecoveryCaseStep(node.turn(), recovery, decidedCell());
    recovery.hearing.set('a', { isHeard: false, atMs: node.clock.nowMs + 2_999 });
    node.clock.nowMs += 2_999;
    expect(next()).toMatchObject({
      kind: 'wait',
      reason: expect.stringMatching(/^h, i must first report/),
    });
    node.clock.nowMs += 1;
    expect(next().kind).toBe('write');
  });

  it('is done when the register is sealed and empty', () => {
    const sealed = { sealed: true, out: { a: 1 } } as const;
    expect(describeNextStep(heir().turn(), 'forget', decidedCell(sealed))).toBe('done, a has it');
    expect(
      describeNextStep(heir().turn(), 'forget', decidedCell({ ...sealed, out: { b: 1 } })),
    ).toBe('done');
  });
});

describe('a reclaim', () => {
  it('takes the reserve of a silent owner', () => {
    expect(
      describeNextStep(heir().turn(), 'reclaim', decidedCell({ holdings: [reserve, committed] })),
    ).toBe('write reclaim');
  });

  it('leaves open blocks with the owner, because containers may use them', () => {
    expect(describeNextStep(heir().turn(), 'reclaim', decidedCell({ holdings: [committed] }))).toBe(
      'done',
    );
  });

  it('takes nothing if the owner is in contact again', () => {
    const node = heir();
    node.receive(owner, { type: 'collect', owner: 'nobody' });
    expect(describeNextStep(node.turn(), 'reclaim', decidedCell({ holdings: [reserve] }))).toBe(
      'done',
    );
  });
});

describe("unpublished records in a silent owner's register", () => {
  const record = grantRecord('10.0.1.0/26', owner, root);

  it('are published before the recovery continues', () => {
    const node = heir();
    const next = describeNextStep(node.turn(), 'settle', decidedCell({ unpublished: [record] }));
    expect(next).toBe('wait: the records that its owner had not published must be stored first');
    expect(node.queue).toEqual([{ kind: 'publish', entries: [record] }]);
  });

  it('are removed from the register once they are in the set', () => {
    const node = heir();
    node.receiveGossip(record);
    expect(describeNextStep(node.turn(), 'settle', decidedCell({ unpublished: [record] }))).toBe(
      'write published',
    );
  });
});

describe("a grant to this node in a silent owner's outbox", () => {
  const held = decidedCell({ outbox: [onItsWay('a')], out: { a: 1 } });

  it("is first accepted into this node's register", () => {
    const node = heir();
    expect(describeNextStep(node.turn(), 'collect', held)).toBe(
      'wait: accepted grants must be written first',
    );
    expect(node.queue).toMatchObject([{ change: { kind: 'accept', from: owner, counter: 1 } }]);
  });

  it('is removed from the outbox once it is accepted and published', () => {
    const node = heir();
    describeNextStep(node.turn(), 'collect', held);
    node.advance(1);
    expect(node.estate.in).toEqual({ x: 1 });
    expect(describeNextStep(node.turn(), 'collect', held)).toBe('write acknowledged');
  });

  it('is left for the owner to deliver if the owner returns', () => {
    const node = heir();
    node.receive(owner, { type: 'collect', owner: 'nobody' });
    expect(describeNextStep(node.turn(), 'collect', held)).toBe('done');
  });
});

describe("a grant to another member in a silent owner's outbox", () => {
  it("is not taken back before the departed recipient's grant counter has been read", () => {
    const node = heir();
    node.receiveGossip(sealProof('z'));
    const next = describeNextStep(
      node.turn(),
      'settle',
      decidedCell({ outbox: [onItsWay('z')], out: { z: 1 } }),
    );
    expect(next).toBe('wait: the last grant that z accepted');
  });

  it('is left alone if its recipient has not departed', () => {
    const next = describeNextStep(
      heir().turn(),
      'settle',
      decidedCell({ outbox: [onItsWay('z')], out: { z: 1 } }),
    );
    expect(next).toBe('done');
  });
});

describe('the guardians of a silent owner', () => {
  /** The next step with these reachable members and these guardians. */
  const next = (inReach: readonly string[], ...guardians: readonly string[]): string => {
    const node = heir(setOf(2, ...guardians));
    node.receiveGossip(...announcements('g', ...inReach));
    node.connect(...inReach);
    return describeNextStep(node.turn(), 'settle', decidedCell());
  };

  it('change if one of them is lost', () => {
    expect(next(['b', 'c', 'd'], 'a', 'b', 'g')).toBe('move to a,b,c,d');
  });

  it('do not change if fewer than three members are reachable', () => {
    expect(next(['b'], 'a', 'b', 'g')).toBe('done');
  });

  it('do not change while all of them are reachable', () => {
    expect(next(['b', 'c'], 'a', 'b', 'c')).toBe('done');
  });
});

it('a donor drops a grant from its outbox after reading that the silent recipient had accepted it', () => {
  const record = grantRecord('10.0.1.0/26', owner);
  const outbox = [{ to: owner, counter: 1, record }];
  const node = bootedNode({ past: { out: { x: 1 }, outbox } });
  node.receiveGossip(
    ...announcements('a', owner),
    record,
    guardiansProof(owner, setOf(2, 'a', 'h', 'i')),
  );
  expect(describeNextStep(node.turn(), 'lookUp', decidedCell({ in: { a: 1 } }))).toBe('done');
  const change = { kind: 'acknowledged', to: owner, counter: 1 };
  expect(node.queue).toEqual([{ kind: 'change', change }]);
});

it('an heir that reclaims from a silent owner publishes its own earlier grant to that owner, if the owner had accepted it', () => {
  const record = grantRecord('10.0.1.0/26', owner);
  const node = bootedNode({ past: { out: { x: 1 }, outbox: [{ to: owner, counter: 1, record }] } });
  node.receiveGossip(guardiansProof(owner, setOf(2, 'a', 'h', 'i')));
  describeNextStep(node.turn(), 'reclaim', decidedCell({ in: { a: 1 } }));
  expect(node.queue).toContainEqual({ kind: 'publish', entries: [record] });
});

it("a guardian stops settling a silent owner's unfinished grants when the owner returns", () => {
  const node = heir();
  node.receiveGossip(sealProof('z'));
  node.receive(owner, { type: 'collect', owner: 'nobody' });
  expect(describeNextStep(node.turn(), 'settle', decidedCell({ outbox: [onItsWay('z')] }))).toBe(
    'done',
  );
});

it("a recipient accepts a grant from a forgotten owner's outbox although that owner is still connected", () => {
  const node = heir();
  node.receiveGossip(sealProof(owner));
  node.connect(owner);
  describeNextStep(node.turn(), 'collect', decidedCell({ outbox: [onItsWay('a')] }));
  expect(node.queue).toMatchObject([{ change: { kind: 'accept', from: owner } }]);
});

it("a guardian publishes a silent owner's grant that a dead recipient had accepted", () => {
  const node = heir();
  const entry = onItsWay('z');
  sliceOf(node.turn().state, 'recovery').accepted.set('z', { [owner]: 1 });
  describeNextStep(node.turn(), 'settle', decidedCell({ outbox: [entry] }));
  expect(node.queue).toEqual([{ kind: 'publish', entries: [entry.record] }]);
});

it("a guardian marks a silent owner's other grants as acknowledged while it cannot yet accept the grant to itself", () => {
  const node = heir();
  const other = onItsWay('z');
  node.receiveGossip(other.record);
  sliceOf(node.turn().state, 'recovery').accepted.set('z', { [owner]: 1 });
  const early = { to: 'a', counter: 2, record: grantRecord('10.0.130.0/26', 'a', before.body) };
  expect(describeNextStep(node.turn(), 'settle', decidedCell({ outbox: [early, other] }))).toBe(
    'write acknowledged',
  );
});

it('a guardian that has left does not try to accept a grant', () => {
  const node = new TestNode({ past: { holdings: [], sealed: true } });
  node.preload(before, guardiansProof(owner, setOf(2, 'a', 'h', 'i')), sealProof('a'));
  node.clock.nowMs += 3_600_000;
  const next = describeNextStep(node.turn(), 'settle', decidedCell({ outbox: [onItsWay('a')] }));
  expect([next, node.queue]).toEqual(['wait: the last grant that a accepted', []]);
});

it('a guardian refuses to seal if the durable addresses do not fit the register of the heir', () => {
  const turn = heir().turn();
  const holdings = [{ ...committed, durableKeys: `${durableKey('laptop')}:5` }];
  const decided = decidedCell({ holdings, durableSerial: 1 });
  expect(describeNextStep(turn, 'forget', decided)).toBe('write seal');
  Object.assign(estateOf(turn.state), { holdings: new Array(maxHoldings - 1).fill(reserve) });
  expect(describeNextStep(turn, 'forget', decided)).toMatch(/^refused: .* do not fit on /);
});
