// Addresses that a network or its pool excludes.
import { expect, test } from 'vitest';
import { prefixOf } from '../address/index.ts';
import { addressTexts, code, createTestbed, pod, smallPool } from './testbed.ts';

const block = '10.244.0.4/30';

test('excluded addresses are not allocated', () => {
  const bed = createTestbed({ pools: [smallPool(block)] });
  const excluded = [prefixOf('10.244.0.4/31'), prefixOf('10.244.0.7/32')];
  expect(addressTexts(bed.add(pod('a'), { excluded }))).toEqual(['10.244.0.6']);
  expect(code(bed.add(pod('b'), { excluded }))).toBe('no-space');
});

test('excluded addresses that other containers use do not make a block look full', () => {
  const bed = createTestbed({ pools: [smallPool(block)] });
  for (const id of ['a', 'b']) bed.add(pod(id));
  const excluded = [prefixOf('10.244.0.4/31')];
  const given = ['c', 'd'].map((id) => addressTexts(bed.add(pod(id), { excluded })));
  expect(given.flat()).toEqual(['10.244.0.6', '10.244.0.7']);
  expect(code(bed.add(pod('e'), { excluded }))).toBe('no-space');
});
