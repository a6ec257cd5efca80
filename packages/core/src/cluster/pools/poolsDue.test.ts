import { expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signAuthorities, signProperties } from '../../entries/index.ts';
import type { SignedProperties } from '../../entries/types.ts';
import type { Properties } from '../../pool/types.ts';
import { announced, founder, network, pool } from '../reducer/testEntries.ts';
import { running, type TestNode } from '../reducer/testNode.ts';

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
  const node = running();
  expect(opened(node)).toEqual(['10.0.0.0/26']);
  expect(node.learns(excludeFirst)).toContain('publishBlock 10.0.64.0/26');
  expect(opened(node)).toEqual(['10.0.0.0/26', '10.0.64.0/26']);
});

it('a donor does not grant a requester space that is entirely excluded', () => {
  const node = running();
  node.learns(word({ exclude: ['10.0.128.0/17'] }));
  node.meets('b');
  const [answer = ''] = node
    .receive('b', { type: 'request', pool: pool.name, length: 17, needed: true, inCounter: 0 })
    .filter((text) => text.startsWith('b: '));
  const [, given] = /^b: grant 1 of 10\.0\.(\d+)\./.exec(answer) ?? [];
  expect(Number(given)).toBeLessThan(128);
});

it('a leaving node also grants its excluded space', () => {
  const node = running();
  node.learns(...announced('b'), word({ exclude: ['10.0.128.0/17'] }));
  node.meets('b');
  node.take({ type: 'leave' });
  expect(node.waits(60_000)).toContainEqual(
    expect.stringMatching(/^b: grant \d+ of 10\.0\.128\.0\/17$/),
  );
});

it('a node emits one event per pool change, and none for a repeated change or one without authority', () => {
  const node = running();
  const told = (entry: SignedProperties): unknown => {
    const input = { type: 'membership', entries: [entry] } as const;
    return node.take(input).flatMap((effect) => {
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
  const node = running();
  node.learns(excludeFirst);
  node.start({ isAlone: true });
  expect(node.pools).toMatchObject([{ exclude: ['10.0.0.0/18'] }]);
  node.learns(signAuthorities(fakeSigner(founder), { network, sequence: 2, authorities: ['b'] }));
  expect(node.pools).toEqual([pool]);
});

it("the pool's lowFree applies unless the node has its own setting", () => {
  const node = running();
  expect(node.learns(word({ lowFree: 100 }))).toContain('publishBlock 10.0.0.64/26');
  const told = running({ tuning: { lowFree: 10 } });
  expect(told.learns(word({ lowFree: 100 }))).not.toContain('publishBlock 10.0.0.64/26');
  expect(opened(told)).toEqual(['10.0.0.0/26']);
});
