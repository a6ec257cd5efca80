import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { enclosingPrefix } from '../../address/index.ts';
import { checkAttachment, ownerText, parseOwnerText } from './attachment.ts';
import { formatRecord, maxCandidates, parseRecord } from './record.ts';

const name = fc.stringMatching(/^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,60}$/);
const ifname = fc.stringMatching(/^[!-.0-9;-~]{1,15}$/).filter((text) => !/^\.{1,2}$/.test(text));

test('an attachment round-trips through its string form', async () => {
  await fc.assert(
    fc.property(name, name, ifname, (network, containerId, ifname) => {
      const attachment = { network, containerId, ifname };
      expect(checkAttachment(attachment).ok).toBe(true);
      expect(parseOwnerText(ownerText(attachment))).toEqual(attachment);
    }),
  );
});

test.each([
  ['network', { network: '../etc' }, /network name/],
  ['network', { network: '' }, /network name/],
  ['network', { network: 'n'.repeat(256) }, /256 bytes/],
  ['container', { containerId: 'a/b' }, /container id/],
  ['container', { containerId: '..' }, /container id/],
  ['container', { containerId: 'a:b' }, /container id/],
  ['container', { containerId: 'ü' }, /container id/],
  ['together', { containerId: 'c'.repeat(251) }, /256 bytes together/],
  ['interface', { ifname: '..' }, /not a usable name/],
  ['interface', { ifname: 'a/b' }, /interface name/],
  ['interface', { ifname: 'a:b' }, /interface name/],
  ['interface', { ifname: 'a b' }, /interface name/],
  ['interface', { ifname: 'sixteen-letters-' }, /at most 15/],
])(
  'an attachment with a name that is unsafe in a path is refused (%s): %j',
  (_, wrong, message) => {
    const checked = checkAttachment({
      network: 'pods',
      containerId: 'c',
      ifname: 'eth0',
      ...wrong,
    });
    expect(checked.ok ? '' : checked.error.message).toMatch(message);
  },
);

test('a claim record round-trips with any network namespace name', async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom(4 as const, 6 as const),
      fc.bigInt(0n, 2n ** 32n - 1n),
      fc.uniqueArray(fc.bigInt(0n, 255n), { minLength: 1, maxLength: maxCandidates }),
      fc.string({ maxLength: 40 }),
      (family, value, offsets, netns) => {
        const block = enclosingPrefix({ family, value }, family === 4 ? 24 : 120);
        const candidates = offsets.map((offset) => ({ family, value: block.value + offset }));
        const record = { pool: 'default', block, candidates, netns };
        expect(parseRecord(formatRecord(record))).toEqual(record);
      },
    ),
  );
});

test('the longest record fits into a symlink', () => {
  const block = { family: 6 as const, value: (2n ** 128n - 1n) ^ 255n, length: 120 };
  const candidates = Array.from({ length: maxCandidates }, (_, at) => ({
    family: 6 as const,
    value: block.value + 200n + BigInt(at),
  }));
  const record = {
    pool: 'p'.repeat(63),
    block,
    candidates,
    netns: 'n'.repeat(1024),
  };
  expect(formatRecord(record).length).toBeLessThan(4000);
  expect(parseRecord(formatRecord({ ...record, netns: 'n'.repeat(1025) }))?.netns).toBe('');
});

test.each([
  '',
  'default',
  'default 10.0.0.0_26',
  'default 10.0.0.0_26  ',
  'a/b 10.0.0.0_26 10.0.0.1 ',
  'default 10.0.0.0_26 10.0.0 /run/netns/a',
  'default 10.0.0.0 10.0.0.1 /run/netns/a',
])('parseRecord rejects %j', (target) => {
  expect(parseRecord(target)).toBeUndefined();
});
