import { expect, test } from 'vitest';
import { formatAddress } from '../../address/index.ts';
import { must } from '../../result.ts';
import { type Attachment, recordPath } from '../layout/attachment.ts';
import type { HeldAddress } from '../layout/entry.ts';
import { parseRecord } from '../layout/record.ts';
import { type AddResult, createTestbed, smallPool, type Testbed } from '../testbed.ts';
import { freeAside, putBack, putBackAll, setAside } from './hiddenClaims.ts';
import { drainBlock } from './publish.ts';

const pod: Attachment = { network: 'pods', containerId: 'a', ifname: 'eth0' };
const other: Attachment = { ...pod, containerId: 'b' };
const block = '10.244.0.4/30';

function bedWith(): Testbed {
  const bed = createTestbed({ pools: [smallPool(block)], restMs: 0 });
  texts(bed.add(pod));
  return bed;
}

function texts(result: AddResult): readonly string[] {
  return must(result).map(({ address }) => formatAddress(address));
}

/** Sets aside the address of the pod's first claim. */
function aside(bed: Testbed): HeldAddress {
  const [held] = must(bed.add(pod, { repeat: 'answer' }));
  const read = bed.files.readlink(recordPath(bed.place, pod, held?.claim ?? ''));
  const record = typeof read === 'string' ? undefined : parseRecord(read.target);
  const taken = record && setAside(bed.files, bed.place, held?.claim ?? '', record);
  if (typeof taken !== 'object') throw new Error('nothing is held');
  return taken;
}

test('a claim that is set aside keeps its address allocated until freeAside removes all its files', () => {
  const bed = bedWith();
  const held = aside(bed);
  for (const id of ['x', 'y', 'z']) texts(bed.add({ ...pod, containerId: id }));
  expect(bed.add(other).ok).toBe(false);
  expect(freeAside(bed.files, bed.place, pod, held)).toBeUndefined();
  expect(bed.leftoverPaths().filter((path) => path.includes('a:eth0'))).toEqual([]);
  expect(texts(bed.add(other))).toEqual(['10.244.0.4']);
});

test('putBack restores a claim that was set aside', () => {
  const bed = bedWith();
  const before = bed.leftoverPaths();
  expect(putBack(bed.files, bed.place, aside(bed))).toBeUndefined();
  expect(bed.leftoverPaths()).toEqual(before);
});

test('a claim can be put back or released after its block has started draining', () => {
  const bed = bedWith();
  const held = aside(bed);
  drainBlock(bed.files, bed.place, 'default', held.block);
  expect(putBack(bed.files, bed.place, held)).toBeUndefined();
  expect(texts(bed.add(pod, { repeat: 'answer' }))).toEqual(['10.244.0.4']);
  expect(freeAside(bed.files, bed.place, pod, aside(bed))).toBeUndefined();
  expect(bed.leftoverPaths().filter((path) => path.includes('a:eth0'))).toEqual([]);
});

test('an ADD while a claim is set aside gets a new address, which freeAside and putBack leave alone', () => {
  for (const finish of ['free', 'back'] as const) {
    const bed = bedWith();
    const held = aside(bed);
    const again = texts(bed.add(pod));
    expect(again).not.toContain('10.244.0.4');
    if (finish === 'free') freeAside(bed.files, bed.place, pod, held);
    else putBack(bed.files, bed.place, held);
    expect(texts(bed.add(pod, { repeat: 'answer' }))).toEqual(again);
    bed.del(pod);
    bed.sweep();
    expect(bed.leftoverPaths()).toEqual([]);
  }
});

test('if the agent is killed while it releases a claim, a restart, a DEL and a sweep leave no files behind', () => {
  const step = (bed: Testbed, files = bed.files): void => {
    const [held] = must(bed.add(pod, { repeat: 'answer' }));
    const read = bed.files.readlink(recordPath(bed.place, pod, held?.claim ?? ''));
    const record = typeof read === 'string' ? undefined : parseRecord(read.target);
    const taken = record && setAside(files, bed.place, held?.claim ?? '', record);
    if (typeof taken === 'object') freeAside(files, bed.place, pod, taken);
  };
  let cases = 0;
  for (let at = 0, isDone = false; !isDone; at++) {
    for (const order of ['del first', 'start first']) {
      const bed = bedWith();
      let operations = 0;
      const files = bed.withHook(() => {
        if (operations++ === at) throw new Error('killed');
      });
      try {
        step(bed, files);
        isDone = true;
      } catch (error) {
        expect((error as Error).message).toBe('killed');
      }
      if (order === 'del first') bed.del(pod);
      putBackAll(bed.files, bed.place);
      bed.sweep();
      bed.del(pod);
      bed.sweep();
      expect(bed.leftoverPaths(), `${order}, killed before operation ${at}`).toEqual([]);
      expect(
        new Set(['a', 'b', 'c', 'd'].flatMap((id) => texts(bed.add({ ...pod, containerId: id }))))
          .size,
      ).toBe(4);
      cases++;
    }
  }
  expect(cases).toBeGreaterThan(20);
});
