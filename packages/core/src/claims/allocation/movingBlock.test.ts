// The agent opens or closes the block of a requested address before each file operation of the caller.

import { describe, expect, test } from 'vitest';
import { parseAddress, prefixOf } from '../../address/index.ts';
import { bookPool } from '../../book/index.ts';
import { must } from '../../result.ts';
import { drainBlock, publishBlock, removeDrained, undrainBlock } from '../agent/publish.ts';
import { unmarkBlock } from '../layout/blockMarkers.ts';
import { createTestbed, podAttachment, refusalCode, smallPool, type Testbed } from '../testbed.ts';
import type { Files } from '../types.ts';
import { whyNotGiven } from './whyUnavailable.ts';

const block = prefixOf('10.244.0.4/30');
const address = must(parseAddress('10.244.0.5'));

const open = ({ files, place }: Testbed) => publishBlock(files, place, 'default', block);
const close = ({ files, place }: Testbed) => drainBlock(files, place, 'default', block);
const reopen = ({ files, place }: Testbed) => undrainBlock(files, place, 'default', block);
const remove = ({ files, place }: Testbed) =>
  removeDrained(files, place, 'default', block) ?? unmarkBlock(files, place, 'default', block);
type Move = typeof open;

/** The distinct results of `call`, with `move` made before each of its file operations in turn. */
function resultsOf<T>(earlier: Move[], move: Move, call: (bed: Testbed, files: Files) => T) {
  const results = new Set<T>();
  for (let at = 0; ; at++) {
    const bed = createTestbed({ pools: [smallPool()] });
    for (const each of earlier) each(bed);
    let operations = 0;
    const files = bed.withHook(() => {
      if (operations++ === at) move(bed);
      return undefined;
    });
    const result = call(bed, files);
    if (operations <= at) return [...results];
    results.add(result);
  }
}

describe('an ADD gets its requested address', () => {
  test.each([
    ['opens', [], open],
    ['closes', [open], close],
    ['reopens', [open, close], reopen],
    ['is removed', [open, close], remove],
  ])('when the block %s meanwhile', (_, earlier, move) => {
    const results = resultsOf(earlier, move, (bed, files) => {
      let waits = 0;
      const wait = () => {
        if (reopen(bed) !== undefined) open(bed);
        return waits++ < 3;
      };
      return refusalCode(bed.add(podAttachment('a'), { requested: [address], files, wait }));
    });
    expect(results).toEqual(['ok']);
  });
});

test('whyNotGiven reports no obstacle for an address whose block opens during the check', () => {
  const pool = { ...bookPool(smallPool().pool), restMs: 0 };
  const check = ({ place }: Testbed, files: Files) => whyNotGiven(files, place, pool, address);
  expect(resultsOf([], open, check)).toEqual([undefined]);
});
