import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signAdmission, signProperties } from '../../entries/index.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Estate } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import type { InternalEvent } from '../state/index.ts';
import { dispatchEvent } from './internalEvents.ts';
import { TestCluster } from './testCluster.ts';
import {
  founder,
  grantedHolding,
  grantRecord,
  guardiansProof,
  network,
  pool,
} from './testEntries.ts';
import { bootedNode, type TestNode } from './testNode.ts';
import { describeEffects } from './testTexts.ts';

const block = '10.0.0.0/26';
const members: InternalEvent = { type: 'members' };
const records: InternalEvent = { type: 'records', records: [] };
const guardians: InternalEvent = { type: 'guardians' };

/** Returns the node's immediate effects for this internal event. */
function after(node: TestNode, happening: InternalEvent): readonly string[] {
  const turn = node.turn();
  dispatchEvent(turn, happening);
  return describeEffects(turn.effects);
}

/** A member that got a grant before its predecessor record, which is now in its set. */
function waiting(past: Partial<Estate> = {}): TestNode {
  const before = grantRecord('10.0.0.0/17', founder);
  const node = bootedNode({ member: 'b', past });
  const record = grantRecord(block, 'b', before.body);
  node.receive(founder, { type: 'grant', counter: 1, record });
  node.preload(before);
  expect(node.queue).toEqual([]);
  return node;
}

describe('a node recomputes its peers only after events that concern members:', () => {
  it.each<[string, InternalEvent, boolean]>([
    ['a proof', { type: 'proof', owner: 'x' }, true],
    ['a change of members', members, true],
    ['a change of guardians', guardians, true],
    ['a change of pools', { type: 'pools' }, false],
    ['new records', records, false],
  ])('%s', (_what, happening, expected) => {
    const node = bootedNode();
    after(node, happening);
    expect(node.turn().state.arePeersStale).toBe(expected);
  });
});

describe('a deferred grant is checked again', () => {
  it.each([members, records, guardians])('after the internal event $type', (happening) => {
    const node = waiting();
    after(node, happening);
    expect(node.queue).toMatchObject([{ change: { kind: 'accept', from: founder } }]);
  });
});

it('a node closes its blocks and reads its register at once on a proof of guardians that it did not know of', () => {
  const node = bootedNode();
  node.preload(guardiansProof(founder, setOf(2, 'g', 'h', 'i')));
  const did = after(node, { type: 'proof', owner: founder });
  expect(did).toEqual([`closeBlock ${block}`, 'g: prepare', 'h: prepare', 'i: prepare']);
});

describe('after a change of members', () => {
  it('a connected node that was just admitted becomes a peer', () => {
    const node = bootedNode();
    node.connect('N');
    const more = { member: 'N', sequence: 1, role: 'member', salt: '0'.repeat(32) } as const;
    node.preload(signAdmission(fakeSigner(founder), { network, ...more }));
    after(node, members);
    expect(node.turn().state.peers.get('N')?.connected).toBe(true);
  });

  it('a node reconsiders its choice of guardians', () => {
    const node = bootedNode();
    node.advance(1);
    expect(node.turn().state.register.isSetStale).toBe(false);
    after(node, members);
    expect(node.turn().state.register.isSetStale).toBe(true);
  });
});

it('after a pool change, a node recounts its free addresses and opens a block if needed', () => {
  const node = bootedNode();
  const properties = { exclude: ['10.0.0.0/18'] };
  const word = { network, pool: pool.name, sequence: 1, properties };
  const did = node.receiveGossip(signProperties(fakeSigner(founder), word));
  expect(did).toContain('publishBlock 10.0.64.0/26');
});

describe('after new records', () => {
  it('a node closes disputed blocks before it rereads its register because of a reclaim', () => {
    const node = new TestCluster(['a', 'b', 'c']).node(founder);
    node.preload(grantRecord(block, 'y'), grantRecord(block, 'z'));
    const { body, ...signed } = grantRecord('10.0.0.64/26', 'b');
    const taken: SignedRecord = { ...signed, body: { ...body, kind: 'reclaim' } };
    const did = after(node, { type: 'records', records: [taken] });
    expect(did).toEqual(['alarm dispute', `closeBlock ${block}`, 'b: prepare', 'c: prepare']);
  });

  it('a node that detects its own rollback does not accept a deferred grant', () => {
    const mine = grantRecord('10.0.128.0/26', 'b');
    const node = waiting({ holdings: [grantedHolding(mine)] });
    after(node, { type: 'records', records: [grantRecord('10.0.128.0/26', 'c', mine.body)] });
    expect([node.alarms, node.queue]).toEqual([['rolled-back'], []]);
  });
});
