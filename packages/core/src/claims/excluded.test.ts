// Addresses that a network or its pool excludes.
import { expect, test } from 'vitest';
import { prefixOf } from '../address/index.ts';
import { addressTexts, createTestbed, podAttachment, refusalCode, smallPool } from './testbed.ts';

const block = '10.244.0.4/30';

test('excluded addresses are not allocated', () => {
  const bed = createTestbed({ pools: [smallPool(block)] });
  const excluded = [prefixOf('10.244.0.4/31'), prefixOf('10.244.0.7/32')];
  expect(addressTexts(bed.add(podAttachment('a'), { excluded }))).toEqual(['10.244.0.6']);
  expect(refusalCode(bed.add(podAttachment('b'), { excluded }))).toBe('no-space');
});

test('excluded addresses that other containers use do not make a block look full', () => {
  const bed = createTestbed({ pools: [smallPool(block)] });
  for (const id of ['a', 'b']) bed.add(podAttachment(id));
  const excluded = [prefixOf('10.244.0.4/31')];
  const given = ['c', 'd'].map((id) => addressTexts(bed.add(podAttachment(id), { excluded })));
  expect(given.flat()).toEqual(['10.244.0.6', '10.244.0.7']);
  expect(refusalCode(bed.add(podAttachment('e'), { excluded }))).toBe('no-space');
});
