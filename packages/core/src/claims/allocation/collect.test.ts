import { expect, test } from 'vitest';
import { type Attachment, attachmentPath } from '../layout/attachment.ts';
import { attachmentsPath } from '../layout/paths.ts';
import { areRecordsComplete, giveUpRecords } from '../layout/records.ts';
import { createTestbed, smallPool, type Testbed } from '../testbed.ts';
import type { Files } from '../types.ts';
import { type Collected, collectAfterMs, collectGarbage } from './collect.ts';

function pod(containerId: string, network = 'pods'): Attachment {
  return { network, containerId, ifname: 'eth0' };
}

function bedWith(...ids: readonly string[]): Testbed {
  const bed = createTestbed({ pools: [smallPool('10.244.0.4/30', '10.244.0.8/30')] });
  for (const id of ids) expect(bed.add(pod(id)).ok).toBe(true);
  return bed;
}

function collect(bed: Testbed, valid: readonly string[], files: Files = bed.files): Collected {
  const isValid = ({ containerId }: Attachment): boolean => valid.includes(containerId);
  const collected = collectGarbage(files, bed.place, 'pods', isValid, bed.nowMs());
  if (typeof collected === 'string') throw new Error(collected);
  return collected;
}

test('GC releases an unlisted attachment once it is older than a minute', () => {
  const bed = bedWith('a', 'b', 'c');
  bed.advanceClock(collectAfterMs);
  expect(collect(bed, ['b'])).toMatchObject({ freed: 0, young: 2 });
  bed.add(pod('d'));
  bed.advanceClock(1);
  expect(collect(bed, ['b'])).toMatchObject({ freed: 2, young: 1, failed: [] });
  expect(
    bed.leftoverPaths().filter((path) => path.includes('-> ') && !path.includes('.end ')),
  ).toHaveLength(4);
  bed.advanceClock(collectAfterMs);
  expect(collect(bed, [])).toMatchObject({ freed: 2 });
  expect(bed.leftoverPaths()).toEqual([]);
});

/** `rm -r` of this path and all that is below it. */
function remove({ files }: Testbed, path: string): void {
  const below = files.tree().filter((each) => each.startsWith(`${path}/`));
  for (const each of [...below.reverse(), path]) {
    const plain = each.split(' -> ')[0] ?? '';
    if (files.unlink(plain) !== undefined) files.rmdir(plain);
  }
}

test.each([
  ['all networks', ''],
  ['one network', '/pods'],
])(
  'an address stays allocated after the records of %s are deleted, because its container may still run',
  (_, below) => {
    for (const isUsedAgain of [false, true]) {
      const bed = bedWith('a');
      bed.add(pod('b', 'others'));
      const before = bed.leftoverPaths().filter((path) => path.includes('/blocks/'));
      const records = attachmentsPath(bed.place);
      for (const name of below === ''
        ? (bed.files.readdir(records) as readonly string[])
        : ['pods'])
        remove(bed, `${records}/${name}`);
      // An ADD recreates the directory of its network.
      if (isUsedAgain) expect(bed.add(pod('c')).ok).toBe(true);
      bed.advanceClock(collectAfterMs + 1);
      bed.sweep();
      collect(bed, ['c']);
      const after = bed.leftoverPaths().filter((path) => path.includes('/blocks/'));
      expect(after).toEqual(expect.arrayContaining([...before]));
      expect(areRecordsComplete(bed.files, bed.place)).toBe(false);
      // They become garbage once the operator confirms that no such container runs.
      expect(giveUpRecords(bed.files, bed.place)).toBeUndefined();
      bed.sweep();
      const left = bed.leftoverPaths().filter((path) => path.includes('-> pods/a'));
      expect(left).toEqual([]);
      expect(areRecordsComplete(bed.files, bed.place)).toBe(true);
    }
  },
);

test('GC removes address entries that lack a record only in its own network', () => {
  const bed = bedWith('a');
  bed.add(pod('a', 'others'));
  for (const network of ['pods', 'others']) {
    const path = attachmentPath(bed.place, pod('a', network));
    const [claim] = bed.files.readdir(path) as readonly string[];
    bed.files.unlink(`${path}/${claim}`);
  }
  bed.advanceClock(collectAfterMs + 1);
  expect(collect(bed, []).swept.entries).toBe(1);
  expect(bed.leftoverPaths().filter((path) => path.includes('-> others/a'))).toHaveLength(1);
});

test('a clock that was set back delays GC of a claim by only a minute', () => {
  const bed = bedWith('a');
  bed.advanceClock(-3_600_000);
  expect(collect(bed, [])).toMatchObject({ freed: 0, young: 1 });
  bed.advanceClock(collectAfterMs);
  expect(collect(bed, [])).toMatchObject({ freed: 0, young: 1 });
  bed.advanceClock(1);
  expect(collect(bed, [])).toMatchObject({ freed: 1 });
});

test('GC continues after an error and reports it', () => {
  const bed = bedWith('a', 'b', 'c');
  bed.advanceClock(collectAfterMs + 1);
  const path = attachmentPath(bed.place, pod('b'));
  const files: Files = {
    ...bed.files,
    unlink: (name) => (name.startsWith(path) ? 'EIO' : bed.files.unlink(name)),
  };
  expect(collect(bed, [], files)).toMatchObject({
    freed: 2,
    failed: [{ attachment: pod('b'), error: 'EIO' }],
  });
  expect(collect(bed, [])).toMatchObject({ freed: 1, failed: [] });
});
