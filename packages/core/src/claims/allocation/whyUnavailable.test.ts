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

/** Requests one address for pod `b`. Returns "given", or the error's code and message. */
function request(bed: Testbed, text: string): string {
  const address = must(parseAddress(text));
  const pools = [address.family === 4 ? 'default' : 'six'];
  const result = bed.add(pod('b'), { requested: [address], pools });
  return result.ok ? 'given' : `${result.error.code}: ${result.error.message}`;
}

test('the error for an address in use names the attachment that has it', () => {
  const bed = bedOfTwo();
  bed.add(pod('a'));
  expect(request(bed, '10.244.0.4')).toBe(
    'taken: 10.244.0.4 of pool default is in use by pods/a:eth0',
  );
  expect(request(bed, 'fd00::4')).toBe('taken: fd00::4 of pool six is in use by pods/a:eth0');
  expect(bed.leftoverPaths().filter((path) => path.includes('/b:'))).toEqual([]);
});

test('a request outside the open blocks fails with no-space, or with not-here if another node owns the address', () => {
  const bed = bedOfTwo();
  expect(request(bed, '10.244.9.1')).toMatch(
    /^no-space: .*10\.244\.9\.1 .* not ready on this host/,
  );
  writeOwners(bed.files, bed.place, 'default', [
    { prefix: prefixOf('10.244.8.0/23'), name: 'node-b' },
  ]);
  expect(request(bed, '10.244.9.1')).toMatch(
    /^not-here: .* belongs to host node-b: .*`hedgerow status`/,
  );
  expect(bed.leftoverPaths()).toEqual([]);
});

test.each([
  ['in-use', 'addresses of 10.244.9.0/30 are in use there'],
  ['in-use', 'Choose an address outside that range'],
  ['idle', 'only after its cooldown of 30 s'],
  ['hold-down', 'default is not available: a?detail. Run `hedgerow status` for the command'],
  ['unreachable', 'that host is unreachable, and a?detail. Start node-b'],
  ['unreachable', 'forgetting a running host duplicates addresses'],
  ['pending', 'still on its way'],
  ['refused', 'node-b: a?detail. Choose another'],
  ['requester', 'a?detail. Run `hedgerow status` on this host'],
  ['own', 'is not available: a?detail'],
] as const)('the error for a requested address explains the obstacle %s', (obstacle, text) => {
  const bed = bedOfTwo();
  writeOwners(bed.files, bed.place, 'default', [
    { prefix: prefixOf('10.244.9.0/30'), name: 'node-b', obstacle, detail: 'a\ndetail' },
    { prefix: prefixOf('10.244.8.0/23'), name: 'node-b' },
  ]);
  expect(request(bed, '10.244.9.1')).toContain(text);
  expect(request(bed, '10.244.9.5')).toContain('did not ask for it');
});

test('the error for an address in hold-down points to `hedgerow status` on its owner', () => {
  const bed = bedOfTwo();
  writeOwners(bed.files, bed.place, 'default', [
    { prefix: prefixOf('10.244.9.0/30'), name: 'node-b', obstacle: 'hold-down' },
  ]);
  expect(request(bed, '10.244.9.1')).toMatch(
    /^not-here: .*in case a forgotten host still has it.*`hedgerow status` on node-b/,
  );
});

test('a request for an address in a closing block fails with not-here', () => {
  const bed = bedOfTwo();
  bed.add(pod('a'));
  drainBlock(bed.files, bed.place, 'default', prefixOf('10.244.0.4/30'));
  expect(request(bed, '10.244.0.5')).toMatch(/^not-here: .*giving up\. Try again/);
  expect(request(bed, '10.244.0.4')).toMatch(/giving up, and in use by pods\/a:eth0\./);
});

test('an address in cooldown may be requested', () => {
  const bed = bedOfTwo();
  bed.add(pod('a'));
  bed.del(pod('a'));
  expect(request(bed, '10.244.0.4')).toBe('given');
});
