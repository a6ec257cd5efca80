// A node sends `hello` to a non-member, but ignores its messages until the set or its own `hello` proves its membership.
import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signAdmission, signRevocation } from '../../entries/index.ts';
import type { Message } from '../contract/index.ts';
import { announcements, founder, network } from './testEntries.ts';
import { bootedNode, TestNode } from './testNode.ts';

const body = { network, member: 'N', sequence: 1, role: 'member', salt: '0'.repeat(32) } as const;
const admission = signAdmission(fakeSigner(founder), body);
const revocation = signRevocation(fakeSigner(founder), { network, member: 'N', sequence: 1 });
const request: Message = {
  type: 'request',
  pool: 'default',
  length: 26,
  needed: true,
  inCounter: 0,
};

/** The `hello` of a joining node, which carries its proof of membership. */
function helloOf(newcomer: TestNode): Message {
  const greeting = newcomer
    .applyRaw({ type: 'connected', peer: founder })
    .flatMap((effect) => (effect.type === 'send' ? [effect.message] : []))
    .find(({ type }) => type === 'hello');
  if (greeting === undefined) throw new Error('it does not greet');
  return greeting;
}

describe('a non-member', () => {
  it('is sent a hello, but its requests and gossip are ignored', () => {
    const node = bootedNode();
    expect(node.connect('N')).toEqual(['N: hello']);
    expect(node.receive('N', request)).toEqual([]);
    expect(node.apply({ type: 'gossip', from: 'N', update: { places: [] } })).toEqual(['ignore']);
    node.apply({ type: 'disconnected', peer: 'N' });
    expect(node.turn().state.peers.has('N')).toBe(false);
  });

  it('is served once its admission is known, and ignored again after its revocation', () => {
    const node = bootedNode();
    node.connect('N');
    node.receiveGossip(admission, ...announcements('N'));
    expect(node.receive('N', request)).toEqual(['persist', 'N: grant 1 of 10.0.0.64/26']);
    node.receiveGossip(revocation);
    expect(node.receive('N', request)).toEqual([]);
    expect(node.apply({ type: 'gossip', from: 'N', update: { places: [] } })).toEqual(['reject']);
    expect(node.turn().state.peers.get('N')?.connected).toBe(false);
  });
});

it('a joining node is served at once if its hello proves its admission', () => {
  const newcomer = new TestNode({ member: 'N' });
  newcomer.replica.receive(newcomer.replica.prepare([admission]) ?? { places: [] });
  const node = bootedNode();
  node.connect('N');
  expect(node.receive('N', helloOf(newcomer))).toContain('storeLater');
  expect(node.receive('N', request)).toContain('N: grant 1 of 10.0.0.64/26');
});

it("a hello with another node's proof of membership is ignored", () => {
  const newcomer = new TestNode({ member: 'N' });
  newcomer.replica.receive(newcomer.replica.prepare([admission]) ?? { places: [] });
  const node = bootedNode();
  const size = node.replica.size;
  node.connect('eve');
  expect(node.receive('eve', helloOf(newcomer))).toEqual([]);
  expect(node.replica.size).toBe(size);
});

it('a revoked node enters quarantine and raises an alarm', () => {
  const node = new TestNode({ member: 'N' });
  node.replica.receive(node.replica.prepare([admission]) ?? { places: [] });
  node.start({ isAlone: true });
  node.receiveGossip(revocation);
  expect([node.isQuarantined, node.alarms]).toEqual([true, ['revoked']]);
});
