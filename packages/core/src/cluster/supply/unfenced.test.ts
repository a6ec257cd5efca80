import { expect, it } from 'vitest';
import { prefixOf } from '../../address/index.ts';
import { grantRecord, pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';

it('a node requests unfenced blocks only while an ADD waits', () => {
  const node = bootedNode({ member: 'b' });
  node.connect('a');
  node.receive('a', { type: 'grant', counter: 1, record: grantRecord('10.0.0.0/26', 'b') });
  const step = { step: 'begin', range: [prefixOf('10.0.0.0/26')] } as const;
  node.apply({ type: 'migration', pool: pool.name, step });
  const isRequestingAfter = (ms: number): boolean => {
    node.clock.nowMs += ms;
    return node
      .applyRaw({ type: 'tick' })
      .some(
        (each) => each.type === 'send' && each.message.type === 'request' && each.message.block,
      );
  };
  expect(isRequestingAfter(5_000)).toBe(false);
  for (let repeats = 0; repeats < 4; repeats += 1) {
    node.apply({ type: 'wanted', pool: pool.name });
    expect(isRequestingAfter(5_000)).toBe(true);
  }
  expect(isRequestingAfter(5_000)).toBe(false);
});
