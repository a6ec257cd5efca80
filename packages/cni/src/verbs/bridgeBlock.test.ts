import { prefixOf } from '@hedgerow/core/address';
import { publishBlock, publishPool } from '@hedgerow/core/internal/claims';
import { expect, test } from 'vitest';
import { createTestNode, type TestNode } from '../testPort.ts';
import { add, del, ips } from './testVerbs.ts';

const ipam = { pools: ['classic'] };
const bridge = { type: 'bridge', isGateway: true };

/** A node with two open blocks, whose bridge has the gateway of the second. */
function bridgedNode(): TestNode {
  const node = createTestNode('10.9.0.0/29', '10.9.0.8/29');
  node.files.mkdir('/proc');
  node.files.mkdir('/proc/net');
  node.files.writeText('/proc/net/route', 'cni0\t0800090A\t00000000\t0001\t0\t0\t0\tF8FFFFFF\t0\n');
  return node;
}

test("a bridge that is the gateway gets addresses only from its gateway's block, even when that block is full", () => {
  const node = bridgedNode();
  for (const last of [10, 11, 12, 13, 14])
    expect(ips(add(node, `c${last}`, ipam, bridge))).toEqual([`10.9.0.${last}/29`]);
  const startMs = node.clock.passedMs;
  expect(add(node, 'more', ipam, bridge).answer).toMatchObject({
    code: 11,
    msg: expect.stringMatching(/bridge cni0 is full.* 10\.9\.0\.8\/29/),
  });
  expect(node.clock.passedMs).toBe(startMs);
  del(node, 'c12');
  expect(ips(add(node, 'more', ipam, bridge))).toEqual(['10.9.0.12/29']);
});

test.each([{ type: 'ptp' }, { bridge: 'cni1' }, { isGateway: false }, { forceAddress: true }])(
  "a network with %j is not limited to the block of the existing bridge's gateway",
  (change) => {
    expect(ips(add(bridgedNode(), 'c', ipam, { ...bridge, ...change }))).toEqual(['10.9.0.2/29']);
  },
);

/** A node whose only range is the subnet of this device. */
function nodeWithOneRange(device: string): TestNode {
  const node = createTestNode('10.9.0.8/29');
  node.files.mkdir('/proc');
  node.files.mkdir('/proc/net');
  node.files.writeText(
    '/proc/net/route',
    `${device}\t0800090A\t00000000\t0001\t0\t0\t0\tF8FFFFFF\n`,
  );
  return node;
}

test.each([
  ['cni1', 'ip link delete cni1'],
  ['hedgerow0', 'docker network rm hedgerow'],
  ['br-0123456789ab', 'docker network rm 0123456789ab'],
])('a second bridge is refused in the range of %s, but ptp is not', (device, removal) => {
  const node = nodeWithOneRange(device);
  expect(add(node, 'second', ipam, bridge).answer).toMatchObject({
    code: 7,
    msg: expect.stringContaining(`the bridge ${device} already has 10.9.0.8/29`),
    details: expect.stringMatching(`another pool.*"${removal}"`),
  });
  expect(ips(add(node, 'routed', ipam, { type: 'ptp' }))).toEqual(['10.9.0.10/29']);
});

test.each(['*', 'cni0.100'])('a route to the range on %s is no other bridge', (device) => {
  expect(ips(add(nodeWithOneRange(device), 'c', ipam, bridge))).toEqual(['10.9.0.10/29']);
});

test("a second bridge takes the host's range that has none", () => {
  const node = bridgedNode();
  node.files.writeText('/proc/net/route', 'cni1\t0000090A\t00000000\t0001\t0\t0\t0\tF8FFFFFF\n');
  expect(ips(add(node, 'c', ipam, bridge))).toEqual(['10.9.0.10/29']);
});

test('a second bridge is refused in an IPv6 range', () => {
  const node = bridgedNode();
  openRanges(node, 'narrow', 'fd09::/48', 'fd09::/64');
  const none = '0'.repeat(32);
  const row = `${'fd09'.padEnd(32, '0')} 40 ${none} 00 ${none} 00000100 00000001 00000000 00000001     cni1\n`;
  node.files.writeText('/proc/net/ipv6_route', row);
  const narrow = { pools: ['narrow'] };
  expect(add(node, 'c', narrow, bridge).answer?.msg).toContain('cni1 already has fd09::/64');
  expect(add(node, 'c', narrow, { ...bridge, bridge: 'cni1' }).status).toBe(0);
});

test.each([
  ['its bridge', ipam, bridge],
  ['ipam.subnets', { ...ipam, subnets: [{ subnet: '10.9.0.8/29' }] }, { type: 'ptp' }],
])('a fixed address outside the range that %s sets is refused with that range', (_, keys, main) => {
  const refusal = (address: string) =>
    add(
      bridgedNode(),
      'c',
      { ...keys, exclude: ['10.9.0.12'] },
      { ...main, runtimeConfig: { ips: [address] } },
    ).answer;
  expect(refusal('10.9.0.3')).toMatchObject({
    code: 103,
    details: expect.stringContaining('it is outside 10.9.0.8/29'),
  });
  expect(refusal('10.9.0.12')).toMatchObject({ details: expect.stringContaining('excludes it') });
});

/** Publishes a pool with `subnet=block`, and opens these blocks of it. */
function openRanges(node: TestNode, name: string, prefix: string, ...blocks: readonly string[]) {
  const blockLength = prefixOf(blocks[0] ?? '').length;
  publishPool(node.files, node.place, { name, prefix, blockLength, subnet: 'block' }, 30_000);
  for (const block of blocks) publishBlock(node.files, node.place, name, prefixOf(block));
}

test('a dual-stack bridge moves on to a further IPv6 range, but not to a further IPv4 range', () => {
  const node = bridgedNode();
  openRanges(node, 'narrow', 'fd09::/120', 'fd09::/125', 'fd09::8/125');
  const both = { pools: ['classic', 'narrow'] };
  const first = Array.from({ length: 5 }, (_, at) => ips(add(node, `c${at}`, both, bridge)));
  expect(first.at(-1)?.[0]).toBe('10.9.0.14/29');
  expect(add(node, 'more', both, bridge).answer?.msg).toMatch(/cni0 is full.* 10\.9\.0\.8\/29/);
  // Two ranges have 10 addresses, so the refused ADD has kept none.
  for (const name of ['d', 'e', 'f', 'g', 'h'])
    expect(add(node, name, { pools: ['narrow'] }, bridge).status).toBe(0);
});

test('a /22 and a /64 serve 1,021 containers, and then the address that one releases', () => {
  const node = createTestNode();
  openRanges(node, 'wide', '10.8.0.0/16', '10.8.4.0/22');
  openRanges(node, 'wide6', 'fd08::/48', 'fd08::/64');
  const both = { pools: ['wide', 'wide6'], exclude: ['fd08::/65'], waitMs: 0 };
  const all = Array.from({ length: 1_021 }, (_, at) => ips(add(node, `c${at}`, both)));
  expect(new Set(all.flat()).size).toBe(2_042);
  expect(all.at(-1)).toEqual(['10.8.7.254/22', 'fd08::8000:0:0:3fc/64']);
  expect(add(node, 'more', both).answer?.code).toBe(11);
  del(node, 'c500');
  expect(ips(add(node, 'more', both))?.[0]).toBe(all[500]?.[0]);
});
