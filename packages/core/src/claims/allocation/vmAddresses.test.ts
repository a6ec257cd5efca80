// The rule for a VM's pod, against reports that the test writes in the agent's place.
import { expect, test } from 'vitest';
import { parseAddress, prefixOf } from '../../address/index.ts';
import { bookPool } from '../../book/index.ts';
import { must } from '../../result.ts';
import { publishPool } from '../agent/publish.ts';
import { writeStickyNames } from '../messages/namesFile.ts';
import { createTestbed, smallPool } from '../testbed.ts';
import { nameKey } from './stickyLinks.ts';
import type { VmLocation } from './vmAddresses.ts';

const net1 = { network: 'lan', containerId: 'c1', ifname: 'net1' };
const running = { ...net1, pool: 'default', prefix: '10.244.0.9/32', node: 'birch' };
const small = smallPool('10.244.0.4/32', '10.244.0.5/32');
const pool = { ...small.pool, blockLength: 32, stickyMs: 600_000 };

function node() {
  const bed = createTestbed({ pools: [{ ...small, pool }] });
  writeStickyNames(bed.files, bed.place, pool.name, { seenAtMs: 0, lines: [] });
  bed.advanceClock(1);
  const add = (guest: Partial<VmLocation>, attachment = net1, more = {}) =>
    bed.add(attachment, {
      stickyName: attachment.ifname,
      isVm: true,
      guest: { addresses: [], skipped: [], ...guest },
      ...more,
    });
  return { bed, add };
}

const refusal = (text: string) => ({ error: { message: expect.stringContaining(text) } });

test('an ADD refuses a VM a new address while the node cannot rule out that the VM runs on another host', () => {
  const { add } = node();
  expect(add({ doubt: 'no-agent' })).toMatchObject(refusal('stopped or still starting'));
  expect(add({ doubt: 'no-majority' })).toMatchObject(refusal('too few hosts'));
  expect(add({}).ok).toBe(true);
});

test('a VM starts again with its own address while the agent is down', () => {
  const { bed, add } = node();
  const [first] = must(add({}));
  bed.del(net1);
  expect(must(add({ doubt: 'no-agent' }))[0]?.address).toEqual(first?.address);
});

test.each([
  [{}, 'would get another'],
  [{ network: 'old' }, 'interface net1 of network old'],
  [{ network: 'old', pool: 'other' }, 'interface net1 of network old'],
  [{ ifname: 'net7' }, 'interface net7 of network lan'],
  [{ pool: 'other' }, 'no longer uses that pool'],
])(
  "a second pod of a running VM is refused if it cannot take over the VM's address: %j",
  (change, why) => {
    const guest = { addresses: [{ ...running, ...change }] };
    const requested = [must(parseAddress('10.244.0.4'))];
    expect(node().add(guest)).toMatchObject(refusal(why));
    expect(node().add(guest, net1, { requested })).toMatchObject(refusal(why));
  },
);

test('a running VM gets an address for an additional interface, from the same pool or another', () => {
  const { add } = node();
  must(add({ addresses: [{ ...running, pool: 'other', ifname: 'net7' }] }));
  const addresses = [{ ...running, prefix: '10.244.0.4/32' }];
  expect(add({ addresses }, { ...net1, ifname: 'net2' }).ok).toBe(true);
});

test('a VM gets an address in another zone only once it has stopped', () => {
  const { bed, add } = node();
  const rack = { ...pool, name: 'rack', prefix: '10.9.0.0/24' };
  publishPool(bed.files, bed.place, rack, 0);
  const outsideZone = { node: 'z2', pool: ['z1'] };
  const skipped = [{ ...bookPool(rack), stickyMs: pool.stickyMs, restMs: 0, outsideZone }];
  const line = { address: prefixOf('10.9.0.7/32'), key: nameKey(net1, 'net1'), node: 'birch' };
  const addWith = (untilMs: number) => {
    const lines = [{ ...line, untilMs, state: 'unreachable' as const }];
    writeStickyNames(bed.files, bed.place, 'rack', { seenAtMs: 0, lines });
    return add({ skipped });
  };
  expect(addWith(0)).toMatchObject(refusal('serves only zone z1'));
  expect(addWith(bed.nowMs() + 1_000).ok).toBe(true);
});
