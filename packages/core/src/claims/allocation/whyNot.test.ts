import { expect, test } from 'vitest';
import { parseAddress, prefixOf } from '../../address/index.ts';
import { must } from '../../result.ts';
import { drainBlock } from '../agent/publish.ts';
import type { Attachment } from '../layout/attachment.ts';
import { writeOwners } from '../messages/owners.ts';
import { createTestbed, smallPool, smallPool6, type Testbed } from '../testbed.ts';

function pod(containerId: string): Attachment {
  return { network: 'pods', containerId, ifname: 'eth0' };
}

function bedOfTwo(): Testbed {
  const pools = [smallPool('10.244.0.4/30'), smallPool6('fd00::4/126')];
  return createTestbed({ pools });
}

/** Requests one address for pod `b` and gives what was held, or code and reason. */
function request(bed: Testbed, text: string): string {
  const address = must(parseAddress(text));
  const pools = [address.family === 4 ? 'default' : 'six'];
  const result = bed.add(pod('b'), { requested: [address], pools });
  return result.ok ? 'given' : `${result.error.code}: ${result.error.message}`;
}

test('taken: says by which attachment', () => {
  const bed = bedOfTwo();
  bed.add(pod('a'));
  expect(request(bed, '10.244.0.4')).toBe(
    'taken: 10.244.0.4 of pool default is in use by pods/a:eth0',
  );
  expect(request(bed, 'fd00::4')).toBe('taken: fd00::4 of pool six is in use by pods/a:eth0');
  expect(bed.remains().filter((path) => path.includes('/b:'))).toEqual([]);
});

test('not open here: it may be a moment later, unless another node has it', () => {
  const bed = bedOfTwo();
  expect(request(bed, '10.244.9.1')).toMatch(/^no-space: .*10\.244\.9\.0\/30, .* not open on this/);
  writeOwners(bed.files, bed.place, 'default', [
    { prefix: prefixOf('10.244.8.0/23'), name: 'node-b' },
  ]);
  expect(request(bed, '10.244.9.1')).toMatch(
    /^not-here: .* belongs to node node-b and was not transferred: .* addr show 10.244.9.1` on node-b$/,
  );
  expect(bed.remains()).toEqual([]);
});

test.each([
  ['in-use', 'containers there use that block'],
  ['in-use', 'Choose an address in another /30 block'],
  ['hold-down', 'If that host will never boot again, end it'],
  ['idle', 'only after its cooldown of 30 s'],
  ['hold-down', 'it is in hold-down'],
  ['unreachable', 'that node is unreachable, and a?detail. Restore'],
  ['pending', 'while the transfer was under way'],
  ['refused', 'that node refuses, because a?detail'],
  ['requester', 'was not transferred: a?detail'],
  ['own', 'this node owns and has not opened: a?detail'],
] as const)('not here: the obstacle %s is named', (obstacle, text) => {
  const bed = bedOfTwo();
  writeOwners(bed.files, bed.place, 'default', [
    { prefix: prefixOf('10.244.9.0/30'), name: 'node-b', obstacle, detail: 'a\ndetail' },
    { prefix: prefixOf('10.244.8.0/23'), name: 'node-b' },
  ]);
  expect(request(bed, '10.244.9.1')).toContain(text);
  expect(request(bed, '10.244.9.5')).toContain('did not take up the request');
});

test('not here: a block that is handed over gives nothing new', () => {
  const bed = bedOfTwo();
  bed.add(pod('a'));
  drainBlock(bed.files, bed.place, 'default', prefixOf('10.244.0.4/30'));
  expect(request(bed, '10.244.0.5')).toMatch(/^not-here: .*no longer allocates from it$/);
  expect(request(bed, '10.244.0.4')).toMatch(/allocates from it, and in use by pods\/a:eth0$/);
});

test('a resting address may be requested', () => {
  const bed = bedOfTwo();
  bed.add(pod('a'));
  bed.del(pod('a'));
  expect(request(bed, '10.244.0.4')).toBe('given');
});
