import { expect, it } from 'vitest';
import { prefixOf } from '../../address/index.ts';
import { granted, pool } from '../reducer/testEntries.ts';
import { running } from '../reducer/testNode.ts';

it('a node requests unfenced blocks only while an ADD waits', () => {
  const node = running({ member: 'b' });
  node.meets('a');
  node.receive('a', { type: 'grant', counter: 1, record: granted('10.0.0.0/26', 'b') });
  const step = { step: 'begin', range: [prefixOf('10.0.0.0/26')] } as const;
  node.does({ type: 'migration', pool: pool.name, step });
  const isRequestingAfter = (ms: number): boolean => {
    node.clock.nowMs += ms;
    return node
      .take({ type: 'tick' })
      .some(
        (each) => each.type === 'send' && each.message.type === 'request' && each.message.block,
      );
  };
  expect(isRequestingAfter(5_000)).toBe(false);
  for (let repeats = 0; repeats < 4; repeats += 1) {
    node.does({ type: 'wanted', pool: pool.name });
    expect(isRequestingAfter(5_000)).toBe(true);
  }
  expect(isRequestingAfter(5_000)).toBe(false);
});
