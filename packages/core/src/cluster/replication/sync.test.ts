import { expect, test } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { firstEstate } from '../../estate/index.ts';
import { grant } from '../../replica/fixtures.ts';
import { kinds, publish, type ReplicaFactory } from '../../replica/testReplicas.ts';
import type { Input, Message } from '../contract/index.ts';
import { step } from '../reducer/index.ts';
import { announcements, grantRecord } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { createPublisher } from '../reducer/testPublisher.ts';
import { createNode } from '../state/index.ts';

/** A started node on a replica of this kind, and what it says to its one peer. */
function nodeOf(make: ReplicaFactory, member: string, peer: string) {
  const replica = make(member);
  const signer = fakeSigner(member);
  const authorities = [member];
  const genesis = { cluster: 't', nonce: '0'.repeat(32), pools: [], founders: [], authorities };
  const ballot = { counter: 0, proposer: member, bootNonce: '' };
  const register = { ballot, estate: firstEstate(member, []) };
  const state = createNode({ member, genesis, register, store: 's' });
  const env = { nowMs: 1_000, random: () => 0.5, signer, verify: fakeVerify, replica };
  step(state, { type: 'connected', peer }, env);
  const hear = (message: Message): readonly Message[] =>
    step(state, { type: 'message', from: peer, message }, env).effects.flatMap((effect) =>
      effect.type === 'send' ? [effect.message] : [],
    );
  return { replica, hear };
}

test.each(kinds)('a %s replica that is far behind catches up in one exchange', (_, make) => {
  const [full, empty] = [nodeOf(make, 'full', 'empty'), nodeOf(make, 'empty', 'full')];
  publish(full.replica, ...Array.from({ length: 1_000 }, (_, n) => grant(n)));
  let updates = 0;
  let said = empty.hear({ type: 'syncHash', hash: full.replica.hash() });
  for (let hearer = full; said.length > 0; hearer = hearer === full ? empty : full) {
    updates += said.filter(({ type }) => type === 'syncUpdate').length;
    said = said.flatMap((message) => hearer.hear(message));
  }
  expect(empty.replica.hash()).toBe(full.replica.hash());
  expect(updates).toBeGreaterThan(1);
});

/** Delivers messages between two nodes until none is left. Returns their types. */
function talk(one: TestNode, other: TestNode): readonly string[] {
  const said: string[] = [];
  const waiting = [
    { to: one, from: other, input: { type: 'connected', peer: other.member } as Input },
    { to: other, from: one, input: { type: 'connected', peer: one.member } as Input },
  ];
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    if (said.length > 1_000) throw new Error(`no end: ${said.slice(-5).join()}`);
    const { to, from } = next;
    for (const effect of to.applyRaw(next.input)) {
      if (effect.type !== 'send' && effect.type !== 'gossip') continue;
      const carried =
        effect.type === 'send' ? { message: effect.message } : { update: effect.update };
      const type = effect.type === 'send' ? 'message' : 'gossip';
      said.push(effect.type === 'send' ? effect.message.type : type);
      waiting.push({ to: from, from: to, input: { type, from: to.member, ...carried } as Input });
    }
  }
  return said;
}

test('two different entries at one log position, as after a restored snapshot, reach both nodes', () => {
  const [one, other] = [bootedNode({ member: 'b' }), bootedNode({ member: 'd' })];
  // Both begin the log of the same store.
  one.replica.receive(createPublisher('c')(grantRecord('10.0.0.0/24', 'c')));
  other.replica.receive(createPublisher('c')(grantRecord('10.0.128.0/24', 'c')));
  expect(talk(one, other)).toContain('syncIds');
  expect(one.replica.hash()).toBe(other.replica.hash());
  expect(one.replica.ids()).toEqual(expect.arrayContaining([...other.replica.ids()]));
});

test('a peer that keeps sending new hashes delays synchronization with another peer by only seconds', () => {
  const node = bootedNode();
  node.receiveGossip(...announcements('a', 'b', 'c'));
  node.connect('b', 'c');
  const did = ['b', 'c'].flatMap((peer) => node.receive(peer, { type: 'syncHash', hash: peer }));
  expect(did).toEqual(['b: syncVector']);
  for (let round = 0; round < 20; round += 1) {
    did.push(...node.advance(600), ...node.receive('b', { type: 'syncHash', hash: `${round}` }));
  }
  expect(did).toContain('c: syncVector');
});
