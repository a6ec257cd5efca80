import { describe, expect, test } from 'vitest';
import { parseAddress, prefixOf } from '../../address/index.ts';
import { must } from '../../result.ts';
import { drainBlock, publishBlock } from '../agent/publish.ts';
import type { Attachment } from '../layout/attachment.ts';
import { listAttachment } from '../layout/list.ts';
import { blockUsage } from '../layout/usage.ts';
import {
  addressTexts,
  createTestbed,
  podAttachment,
  refusalCode,
  smallPool,
  smallPool6,
  type Testbed,
} from '../testbed.ts';
import { detach, undoClaim } from './undo.ts';

const block = '10.244.0.4/30';

describe.each([true, false])('on a file system that counts directory links: %s', (countsLinks) => {
  test('ADD allocates each address of a block once, and then fails with no-space', () => {
    const bed = createTestbed({ pools: [smallPool(block)], countsLinks });
    const given = ['a', 'b', 'c', 'd'].map((id) => addressTexts(bed.add(podAttachment(id))));
    expect(given.flat()).toEqual(['10.244.0.4', '10.244.0.5', '10.244.0.6', '10.244.0.7']);
    expect(refusalCode(bed.add(podAttachment('e')))).toBe('no-space');
    const usage = blockUsage(bed.files, bed.place, 'default');
    expect(usage).toEqual([{ block: prefixOf(block), area: 'blocks', used: 4, isMarked: true }]);
  });

  test('another block is used when the first is full', () => {
    const bed = createTestbed({ pools: [smallPool(block, '10.244.0.8/30')], countsLinks });
    const given = ['a', 'b', 'c', 'd', 'e'].map((id) => addressTexts(bed.add(podAttachment(id))));
    expect(given.at(-1)).toEqual(['10.244.0.8']);
  });

  test('single-address blocks are allocated in order, without a listing of all blocks', () => {
    const blocks = [5, 6, 9, 200].map((host) => `10.244.0.${host}/32`);
    const pool = { ...smallPool().pool, blockLength: 32 };
    const bed = createTestbed({ pools: [{ pool, blocks }], countsLinks });
    let listings = 0;
    const files = bed.withHook(({ name, path }) => {
      if (name === 'readdir' && path.endsWith('/blocks')) listings += 1;
    });
    const add = (id: string): string => `${addressTexts(bed.add(podAttachment(id), { files }))}/32`;
    expect(['a', 'b', 'c', 'd'].map(add)).toEqual(blocks);
    // The first ADD has no cursor, and the last block is far from it.
    expect(listings).toBe(2);
  });

  test('ADD reuses an address in cooldown only as a last resort, oldest release first', () => {
    const bed = createTestbed({ pools: [smallPool(block)], restMs: 30_000, countsLinks });
    for (const id of ['a', 'b', 'c', 'd']) bed.add(podAttachment(id));
    for (const id of ['c', 'a', 'b']) {
      expect(bed.del(podAttachment(id))).toBeUndefined();
      bed.advanceClock(1_000);
    }
    const asked: string[] = [];
    const wait = (pool: string): boolean => asked.push(pool) < 3;
    expect(addressTexts(bed.add(podAttachment('e'), { wait }))).toEqual(['10.244.0.6']);
    expect(asked).toHaveLength(3);
    expect(addressTexts(bed.add(podAttachment('f')))).toEqual(['10.244.0.4']);
    bed.advanceClock(30_000);
    expect(addressTexts(bed.add(podAttachment('g'), { wait: () => false }))).toEqual([
      '10.244.0.5',
    ]);
    expect(refusalCode(bed.add(podAttachment('h')))).toBe('no-space');
  });

  test('a container gets its own released address back without waiting for the cooldown', () => {
    const bed = createTestbed({ pools: [smallPool(block)], restMs: 30_000, countsLinks });
    for (const id of ['a', 'b', 'c', 'd']) bed.add(podAttachment(id));
    bed.del(podAttachment('a'));
    bed.del(podAttachment('b'));
    const wait = (): boolean => {
      throw new Error('it waits');
    };
    expect(addressTexts(bed.add(podAttachment('b'), { wait }))).toEqual(['10.244.0.5']);
  });
});

test('reserved addresses of the pool are never allocated', () => {
  const bed = createTestbed({ pools: [smallPool('10.244.0.0/30', '10.244.255.252/30')] });
  const given = ['a', 'b', 'c', 'd'].map((id) => addressTexts(bed.add(podAttachment(id))));
  const usable = ['10.244.0.2', '10.244.0.3', '10.244.255.252', '10.244.255.253'];
  expect(given.flat()).toEqual(usable);
  expect(refusalCode(bed.add(podAttachment('f')))).toBe('no-space');
});

test('ADD continues after the last allocated address instead of taking the lowest free one', () => {
  const bed = createTestbed({ pools: [smallPool(block)], restMs: 0 });
  expect(addressTexts(bed.add(podAttachment('a')))).toEqual(['10.244.0.4']);
  bed.del(podAttachment('a'));
  expect(addressTexts(bed.add(podAttachment('a')))).toEqual(['10.244.0.5']);
});

describe('a repeated ADD', () => {
  const six = smallPool6('fd00::4/126');
  const both = ['10.244.0.4', 'fd00::4'];

  function bedWithBoth(): Testbed {
    const bed = createTestbed({ pools: [smallPool(block), six] });
    expect(addressTexts(bed.add(podAttachment('a')))).toEqual(both);
    return bed;
  }

  test('of a container that has its addresses is refused, names them, and frees nothing', () => {
    const bed = bedWithBoth();
    const before = bed.leftoverPaths();
    for (const options of [
      {},
      { pools: ['default'] },
      { netns: '/run/netns/another' },
      { requested: [must(parseAddress('10.244.0.6'))] },
      { excluded: [prefixOf('10.244.0.4/32')] },
    ]) {
      const refused = bed.add(podAttachment('a'), options);
      expect(refused.ok ? undefined : refused.error).toEqual({
        code: 'held',
        message: 'pods/a:eth0 already has 10.244.0.4 of pool default and fd00::4 of pool six',
      });
      expect(bed.leftoverPaths()).toEqual(before);
    }
    drainBlock(bed.files, bed.place, 'default', prefixOf(block));
    expect(refusalCode(bed.add(podAttachment('a')))).toBe('held');
    expect(bed.del(podAttachment('a'))).toBeUndefined();
    expect(bed.leftoverPaths()).toEqual([]);
  });

  test('of a container that lost one of its two addresses is refused, and keeps the other allocated', () => {
    const bed = bedWithBoth();
    const [held] = listAttachment(bed.files, bed.place, podAttachment('a'))?.claims ?? [];
    undoClaim(bed.files, bed.place, podAttachment('a'), held?.claim ?? '');
    const refused = bed.add(podAttachment('a'));
    expect(refused.ok ? undefined : refused.error).toEqual({
      code: 'held',
      message: 'pods/a:eth0 already has fd00::4 of pool six',
    });
    expect(blockUsage(bed.files, bed.place, 'six')).toMatchObject([{ used: 1 }]);
  });

  test('with an additional pool is refused, and releases nothing', () => {
    const bed = createTestbed({ pools: [smallPool(block), six] });
    bed.add(podAttachment('a'), { pools: ['default'] });
    const before = bed.leftoverPaths();
    expect(refusalCode(bed.add(podAttachment('a')))).toBe('held');
    expect(bed.leftoverPaths()).toEqual(before);
  });

  test('with repeat=answer returns the same addresses, unless it requests a different one', () => {
    const bed = bedWithBoth();
    const repeat = 'answer' as const;
    expect(addressTexts(bed.add(podAttachment('a'), { repeat }))).toEqual(both);
    expect(addressTexts(bed.add(podAttachment('a'), { repeat, pools: ['six'] }))).toEqual([
      'fd00::4',
    ]);
    const requested = [must(parseAddress('10.244.0.6'))];
    expect(refusalCode(bed.add(podAttachment('a'), { repeat, requested }))).toBe('held');
    drainBlock(bed.files, bed.place, 'default', prefixOf(block));
    expect(addressTexts(bed.add(podAttachment('a'), { repeat }))).toEqual(both);
  });

  test('starts over if the first ADD was killed halfway, and leaves none of its files behind', () => {
    const bed = createTestbed({ pools: [smallPool(block), six] });
    let renames = 0;
    const files = bed.withHook(({ name }) => {
      if (name === 'rename' && renames++ === 1) throw new Error('killed');
    });
    expect(() => bed.add(podAttachment('a'), { files })).toThrow('killed');
    expect(bed.leftoverPaths().filter((path) => path.endsWith('pods/a:eth0'))).not.toEqual([]);
    expect(addressTexts(bed.add(podAttachment('a')))).toHaveLength(2);
    expect(bed.del(podAttachment('a'))).toBeUndefined();
    expect(bed.leftoverPaths()).toEqual([]);
  });
});

test('an ADD releases its address in the first pool if the second pool is full', () => {
  const bed = createTestbed({ pools: [smallPool(block), smallPool6()] });
  const refused = bed.add(podAttachment('a'));
  expect(refused.ok ? undefined : refused.error).toMatchObject({ code: 'no-space', pool: 'six' });
  expect(bed.leftoverPaths()).toEqual([]);
  // An address that was never returned to a caller needs no cooldown.
  expect(bed.files.tree().some((path) => path.includes('/resting/'))).toBe(false);
});

describe('a requested address', () => {
  const wanted = must(parseAddress('10.244.0.6'));

  test('is allocated even during its cooldown', () => {
    const bed = createTestbed({ pools: [smallPool(block)] });
    expect(addressTexts(bed.add(podAttachment('a'), { requested: [wanted] }))).toEqual([
      '10.244.0.6',
    ]);
    bed.del(podAttachment('a'));
    expect(addressTexts(bed.add(podAttachment('b'), { requested: [wanted] }))).toEqual([
      '10.244.0.6',
    ]);
  });

  test('is refused with "taken" if it is in use, and with "no-space" if its block is not open here', () => {
    const bed = createTestbed({ pools: [smallPool(block)] });
    bed.add(podAttachment('a'), { requested: [wanted] });
    expect(refusalCode(bed.add(podAttachment('b'), { requested: [wanted] }))).toBe('taken');
    const away = must(parseAddress('10.244.9.9'));
    expect(refusalCode(bed.add(podAttachment('b'), { requested: [away] }))).toBe('no-space');
    expect(bed.leftoverPaths().filter((path) => path.includes('b:eth0'))).toEqual([]);
  });
});

test('a waiting ADD allocates from a block that is published meanwhile', () => {
  const bed = createTestbed({ pools: [smallPool()] });
  const wait = (): boolean =>
    publishBlock(bed.files, bed.place, 'default', prefixOf(block)) === undefined;
  expect(addressTexts(bed.add(podAttachment('a'), { wait }))).toEqual(['10.244.0.4']);
});

test('ADD does not allocate from a closing block', () => {
  const bed = createTestbed({ pools: [smallPool(block, '10.244.0.8/30')] });
  bed.add(podAttachment('a'));
  drainBlock(bed.files, bed.place, 'default', prefixOf(block));
  expect(addressTexts(bed.add(podAttachment('b')))).toEqual(['10.244.0.8']);
});

test('each interface and each network of a container is a separate attachment', () => {
  const bed = createTestbed({ pools: [smallPool(block)] });
  const all = [
    podAttachment('a'),
    { ...podAttachment('a'), ifname: 'eth1' },
    { ...podAttachment('a'), network: 'other' },
  ];
  expect(new Set(all.flatMap((one) => addressTexts(bed.add(one)))).size).toBe(3);
  bed.del(all[1] as Attachment);
  expect(refusalCode(bed.add(podAttachment('a')))).toBe('held');
});

test('DEL of an unknown attachment succeeds, even without a run directory', () => {
  const bed = createTestbed({ pools: [] });
  expect(bed.del(podAttachment('never'))).toBeUndefined();
  const elsewhere = { root: '/none', boot: '/none/b00701d0' };
  expect(detach(bed.files, elsewhere, podAttachment('never'))).toBeUndefined();
});

test('a disk that fills up fails the ADD and leaves nothing', () => {
  const bed = createTestbed({ pools: [smallPool(block)] });
  const used = bed.files.tree().length;
  for (let room = 0; room < 6; room++) {
    const files = bed.files.with({ capacity: used + room });
    const result = bed.add(podAttachment('a'), { files });
    if (result.ok) {
      expect(bed.del(podAttachment('a'))).toBeUndefined();
    } else {
      expect(result.error.code).toBe('io');
      expect(result.error.message).toContain('ENOSPC');
    }
    expect(bed.leftoverPaths()).toEqual([]);
  }
});
