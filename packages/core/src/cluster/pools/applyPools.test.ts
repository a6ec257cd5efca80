import { expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signAuthorities, signProperties } from '../../entries/index.ts';
import type { SignedProperties } from '../../entries/types.ts';
import type { Properties } from '../../pool/types.ts';
import { announcements, founder, network, pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';

let sequence = 0;
function word(properties: Properties, writer: string = founder): SignedProperties {
  sequence += 1;
  return signProperties(fakeSigner(writer), { network, pool: pool.name, sequence, properties });
}

function opened(node: TestNode): readonly string[] {
  return node.blocks.map((block) => block.split(' ')[0] ?? '');
}

const excludeFirst = word({ exclude: ['10.0.0.0/18'] });

it('a node whose open blocks are excluded opens others at once, and keeps those it has', () => {
  const node = bootedNode();
  expect(opened(node)).toEqual(['10.0.0.0/26']);
  expect(node.receiveGossip(excludeFirst)).toContain('publishBlock 10.0.64.0/26');
  expect(opened(node)).toEqual(['10.0.0.0/26', '10.0.64.0/26']);
});

it('a donor does not grant a requester space that is entirely excluded', () => {
  const node = bootedNode();
  node.receiveGossip(word({ exclude: ['10.0.128.0/17'] }));
  node.connect('b');
  const [answer = ''] = node
    .receive('b', { type: 'request', pool: pool.name, length: 17, needed: true, inCounter: 0 })
    .filter((text) => text.startsWith('b: '));
  const [, given] = /^b: grant 1 of 10\.0\.(\d+)\./.exec(answer) ?? [];
  expect(Number(given)).toBeLessThan(128);
});

it('a leaving node also grants its excluded space', () => {
  const node = bootedNode();
  node.receiveGossip(...announcements('b'), word({ exclude: ['10.0.128.0/17'] }));
  node.connect('b');
  node.applyRaw({ type: 'leave' });
  expect(node.advance(60_000)).toContainEqual(
    expect.stringMatching(/^b: grant \d+ of 10\.0\.128\.0\/17$/),
  );
});

it('a node emits one event per pool change, and none for a repeated change or one without authority', () => {
  const node = bootedNode();
  const told = (entry: SignedProperties): unknown => {
    const input = { type: 'membership', entries: [entry] } as const;
    return node.applyRaw(input).flatMap((effect) => {
      const event = effect.type === 'event' ? effect.event : undefined;
      return event?.type === 'pools' ? [event.pools] : [];
    });
  };
  expect(told(word({ gateway: '10.0.0.9' }))).toEqual([[{ ...pool, gateway: '10.0.0.9' }]]);
  expect(told(word({ gateway: '10.0.0.9' }))).toEqual([]);
  expect(told(word({ gateway: '10.0.0.7' }, 'b'))).toEqual([]);
  expect(told(word({ gateway: null }))).toEqual([[pool]]);
});

it('a pool change survives a restart, and is undone when its signer ceases to be an authority', () => {
  const node = bootedNode();
  node.receiveGossip(excludeFirst);
  node.start({ isAlone: true });
  expect(node.pools).toMatchObject([{ exclude: ['10.0.0.0/18'] }]);
  node.receiveGossip(
    signAuthorities(fakeSigner(founder), { network, sequence: 2, authorities: ['b'] }),
  );
  expect(node.pools).toEqual([pool]);
});

it("the pool's lowFree applies unless the node has its own setting", () => {
  const node = bootedNode();
  expect(node.receiveGossip(word({ lowFree: 100 }))).toContain('publishBlock 10.0.0.64/26');
  const told = bootedNode({ tuning: { lowFree: 10 } });
  expect(told.receiveGossip(word({ lowFree: 100 }))).not.toContain('publishBlock 10.0.0.64/26');
  expect(opened(told)).toEqual(['10.0.0.0/26']);
});
