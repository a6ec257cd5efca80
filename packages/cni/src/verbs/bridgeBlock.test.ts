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
  expect(add(node, 'more', ipam, bridge).answer?.code).toBe(11);
  del(node, 'c12');
  expect(ips(add(node, 'more', ipam, bridge))).toEqual(['10.9.0.12/29']);
});

test.each([{ type: 'ptp' }, { bridge: 'cni1' }, { isGateway: false }, { forceAddress: true }])(
  "a network with %j is not limited to the block of the existing bridge's gateway",
  (change) => {
    expect(ips(add(bridgedNode(), 'c', ipam, { ...bridge, ...change }))).toEqual(['10.9.0.2/29']);
  },
);
