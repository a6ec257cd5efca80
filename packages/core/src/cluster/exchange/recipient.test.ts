import { describe, expect, it } from 'vitest';
import type { Cidr } from '../../address/types.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { RecordBody, SignedRecord } from '../../entries/types.ts';
import type { Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, grantRecord, sealProof } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';

const blocks = ['10.0.0.0/26', '10.0.0.64/26', '10.0.0.128/26'] as const;

function grant(counter: number, record = grantRecord(blocks[counter - 1] as Cidr, 'b')): Message {
  return { type: 'grant', counter, record };
}

/** A member that has accepted the founder's first block. */
function recipient(): TestNode {
  const node = bootedNode({ member: 'b' });
  node.receive('a', grant(1));
  expect(node.estate.in).toEqual({ a: 1 });
  return node;
}

describe('case 1: a recipient ignores a grant if', () => {
  const { body } = grantRecord(blocks[1], 'b');
  const signed = (more: Partial<RecordBody>, writer = 'a'): SignedRecord =>
    signRecord(fakeSigner(writer), { ...body, ...more });

  it.each([
    ['it is for another member', signed({ owner: 'c' })],
    ['its signer is not the sender', signed({}, 'c')],
    ['it is smaller than a block', signed({ prefix: '10.0.0.64/27' })],
    ['it lies outside of the pool', signed({ prefix: '10.9.0.64/26' })],
    ['its pool is unknown', signed({ pool: 'other' })],
    ['it belongs to another cluster', signed({ network: `sha256:${'0'.repeat(64)}` })],
    ['its record is of another kind', signed({ kind: 'reclaim' })],
    ['its signature is wrong', { ...signed({}), signature: new Uint8Array(64) }],
  ])('%s', (_why, record) => {
    const node = recipient();
    expect(node.receive('a', grant(2, record))).toEqual([]);
    expect(node.estate.in).toEqual({ a: 1 });
  });
});

describe('case 2: a grant whose counter was already accepted (k <= in)', () => {
  it('is acknowledged again, and nothing is written', () => {
    expect(recipient().receive('a', grant(1))).toEqual(['a: ack 1']);
  });

  it('is published if the replicated set lacks its record', () => {
    const node = bootedNode({ member: 'b', past: { in: { a: 1 } } });
    node.connect('a');
    expect(node.receive('a', grant(1))).toEqual(['a: ack 1', 'persist', 'gossip']);
  });

  it('raises the alarm "rolled-back" if its record is new and contradicts the replicated set', () => {
    const node = recipient();
    node.receiveGossip(grantRecord(blocks[1], 'c'));
    expect(node.receive('a', grant(1, grantRecord(blocks[1], 'b')))).toEqual(['alarm rolled-back']);
  });
});

describe('case 3: a grant that skips a counter (k > in + 1)', () => {
  it('is not accepted, and the recipient requests the missing grants', () => {
    const node = recipient();
    expect(node.receive('a', grant(3))).toEqual(['a: resend after 1']);
    expect(node.estate.in).toEqual({ a: 1 });
  });

  it('triggers at most one resend request per second', () => {
    const node = recipient();
    node.receive('a', grant(3));
    expect(node.receive('a', grant(3))).toEqual([]);
    node.clock.nowMs += 1_000;
    expect(node.receive('a', grant(3))).toEqual(['a: resend after 1']);
  });
});

describe('case 4: the next grant (k = in + 1)', () => {
  it('is stored, then acknowledged and published', () => {
    const node = recipient();
    node.connect('a');
    node.isDiskSlow = true;
    expect(node.receive('a', grant(2))).toEqual(['persist']);
    expect(node.estate.in).toEqual({ a: 1 });
    expect(node.store().slice(0, 2)).toEqual(['gossip', 'a: ack 2']);
    expect(node.estate.in).toEqual({ a: 2 });
  });

  it('is written once, even if it arrives again during the write', () => {
    const node = recipient();
    node.isDiskSlow = true;
    node.receive('a', grant(2));
    expect(node.receive('a', grant(2))).toEqual([]);
  });

  it('shares one write and one acknowledgement with others that arrive during an earlier write', () => {
    const node = bootedNode({ member: 'b' });
    node.isDiskSlow = true;
    expect(node.receive('a', grant(1))).toEqual(['persist']);
    for (const counter of [2, 3, 2]) expect(node.receive('a', grant(counter))).toEqual([]);
    expect(node.store()).toContain('persist');
    expect(node.estate.in).toEqual({ a: 1 });
    expect(node.store().filter((did) => did.includes('ack'))).toEqual(['a: ack 3']);
    expect(node.estate.in).toEqual({ a: 3 });
  });

  it('is not acknowledged when it could not be stored', () => {
    const node = recipient();
    node.isDiskSlow = true;
    node.receive('a', grant(2));
    expect(node.fail()).toEqual(['alarm storage']);
    expect(node.estate.in).toEqual({ a: 1 });
  });

  it('is accepted even if its donor has departed since sending it', () => {
    const node = recipient();
    node.receiveGossip(sealProof('a'));
    expect(node.receive('a', grant(2))).toContain('a: ack 2');
  });

  it('is not accepted from a force-forgotten donor', () => {
    const node = bootedNode({ member: 'b', past: { shut: ['a'] } });
    expect(node.receive('a', grant(1))).toEqual([]);
    expect(node.estate.in).toEqual({});
  });
});

describe('case 5: a recipient defers a grant', () => {
  it('while a predecessor record is unknown, and accepts it when that arrives', () => {
    const node = bootedNode({ member: 'b' });
    const before = grantRecord('10.0.1.0/24', 'c');
    const message = grant(1, grantRecord('10.0.1.0/26', 'b', before.body));
    node.connect('c');
    expect(node.receive('c', message)).toEqual(['c: syncVector']);
    expect(node.estate.in).toEqual({});
    expect(node.receiveGossip(before)).toContain('c: ack 1');
  });

  it('while it knows three members but has no guardians yet', () => {
    const node = recipient();
    node.receiveGossip(...announcements('a', 'b', 'c'));
    expect(node.receive('a', grant(2))).toEqual([]);
    expect(node.receiveGossip(sealProof('c'))).toContain('a: ack 2');
  });
});

describe('case 6: a recipient refuses a grant permanently, with an alarm, if', () => {
  it('the donor did not own the space', () => {
    const node = recipient();
    node.receiveGossip(grantRecord('10.0.1.0/24', 'c'));
    const stolen = signRecord(fakeSigner('a'), grantRecord('10.0.1.0/26', 'b').body);
    expect(node.receive('a', grant(2, stolen))).toEqual(['alarm dispute']);
    expect(node.estate.in).toEqual({ a: 1 });
  });

  it('the record was accepted before', () => {
    expect(recipient().receive('a', grant(2, grantRecord(blocks[0], 'b')))).toEqual([
      'alarm dispute',
    ]);
  });
});

it('a donor treats its grant as acknowledged when the recipient grants the same space back', () => {
  const donor = bootedNode();
  donor.receive('b', {
    type: 'request',
    pool: 'default',
    length: 26,
    needed: true,
    inCounter: 0,
  });
  const [given] = donor.estate.outbox;
  const { record } = given as NonNullable<typeof given>;
  donor.receiveGossip(record);
  const back = grantRecord(record.body.prefix, 'a', record.body);
  expect(donor.receive('b', grant(1, back))).toContain('b: ack 1');
  expect(donor.estate.outbox).toEqual([]);
});

it('a recipient accepts a grant although another member has published a forgery with the same body', () => {
  const node = recipient();
  const { body } = grantRecord(blocks[1], 'b');
  node.receiveGossip(signRecord(fakeSigner('c'), body));
  expect(node.replica.view.status(recordId(body))).toBe('pending');
  expect(node.receive('a', grant(2))).toContain('a: ack 2');
});

it('a recipient refuses a replayed grant whose space was reclaimed, before the view shows the reclaim', () => {
  const node = bootedNode({ member: 'b', past: { in: { a: 1 } } });
  const record = grantRecord(blocks[0], 'b');
  node.receiveGossip(record);
  node.receive('a', grant(2, record));
  expect([node.holdings, node.alarms]).toEqual([[], ['dispute']]);
});

it('a recipient drops an invalid grant of a departed donor without an alarm', () => {
  const node = recipient();
  node.receiveGossip(sealProof('a'), grantRecord(blocks[1], 'c'));
  expect(node.receive('a', grant(2))).toEqual([]);
  expect(node.estate.in).toEqual({ a: 1 });
});

it('a recipient accepts a grant while it is leaving', () => {
  const node = recipient();
  node.applyRaw({ type: 'leave' });
  expect(node.receive('a', grant(2))).toContain('a: ack 2');
});

it('a recipient with a wiped run directory accepts ordinary grants, but not the grant of a VM handover', () => {
  const node = recipient();
  node.applyRaw({ type: 'wiped', pool: 'default', prefix: '10.0.0.0/26', lost: 'notes' });
  const handover = { ...grant(2), promisedTo: { member: node.estate.member, id: 'vm' } };
  expect(node.receive('a', handover)).not.toContain('a: ack 2');
  expect(node.receive('a', grant(2))).toContain('a: ack 2');
});

it('a recipient does not acknowledge a repeated grant that only its guardians have stored', () => {
  const cluster = new TestCluster([...'abcde']);
  const node = cluster.node('b');
  const inCounter = node.estate.in.a ?? 0;
  node.isDiskSlow = true;
  const message: Message = {
    type: 'request',
    pool: 'default',
    length: 26,
    needed: true,
    inCounter,
  };
  cluster.apply('a', { type: 'message', from: 'b', message });
  expect(node.estate.in.a).toBe(inCounter + 1);
  const ack = `a: ack ${inCounter + 1}`;
  const { outbox } = cluster.node('a').estate;
  expect(outbox).toHaveLength(1);
  for (const { counter, record } of outbox)
    expect(node.receive('a', grant(counter, record))).not.toContain(ack);
  expect(node.store()).toContain(ack);
});
