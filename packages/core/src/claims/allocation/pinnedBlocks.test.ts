// After the time limit for its other blocks, a node allocates only from its pinned ones.
import { expect, test } from 'vitest';
import { prefixOf } from '../../address/index.ts';
import { addressTexts, createTestbed, podAttachment, smallPool } from '../testbed.ts';

const onlyBlocks = [prefixOf('10.244.0.8/30')];
const twoBlocks = () => createTestbed({ pools: [smallPool('10.244.0.4/30', '10.244.0.8/30')] });

test('an ADD that is limited to pinned blocks allocates from no other open block', () => {
  const bed = twoBlocks();
  const given = ['a', 'b', 'c', 'd'].flatMap((id) =>
    addressTexts(bed.add(podAttachment(id), { onlyBlocks })),
  );
  expect(given).toEqual(['10.244.0.8', '10.244.0.9', '10.244.0.10', '10.244.0.11']);
  expect(bed.add(podAttachment('e'), { onlyBlocks })).toMatchObject({
    error: { code: 'no-space' },
  });
});

test('an ADD that is limited to pinned blocks does not return a previous address outside them', () => {
  const bed = twoBlocks();
  expect(addressTexts(bed.add(podAttachment('a'), { previousName: 'web' }))).toEqual([
    '10.244.0.4',
  ]);
  bed.del(podAttachment('a'));
  expect(addressTexts(bed.add(podAttachment('b'), { previousName: 'web', onlyBlocks }))).toEqual([
    '10.244.0.8',
  ]);
});
