import { publishPool } from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { createTestNode } from '../testPort.ts';
import { add, ips, ipv4Block } from './testVerbs.ts';

test('ADD refuses an ipam.gateway that is the address of a container', () => {
  const node = createTestNode(ipv4Block);
  expect(ips(add(node, 'c1'))).toEqual(['10.244.0.4/16']);
  const before = node.files.tree();
  expect(add(node, 'c2', { gateway: '10.244.0.4' }).answer).toMatchObject({
    code: 7,
    msg: 'ipam.gateway 10.244.0.4 is the address of a container: pods/c1:eth0',
    details: expect.stringContaining('gateway=10.244.0.4'),
  });
  expect(node.files.tree()).toEqual(before);
});

test("ADD refuses to use a pool's gateway that was changed to a container's address", () => {
  const node = createTestNode(ipv4Block);
  add(node, 'c1');
  const pool: Pool = {
    ...{ name: 'default', prefix: '10.244.0.0/16', blockLength: 30, subnet: 'pool' },
    gateway: '10.244.0.4',
  };
  publishPool(node.files, node.place, pool, 30_000);
  expect(add(node, 'c2').answer).toMatchObject({
    code: 7,
    msg: 'the gateway 10.244.0.4 of pool default is the address of a container: pods/c1:eth0',
    details: expect.stringContaining('hedgerow pool set default gateway='),
  });
  expect(ips(add(node, 'c2', { gateway: 'none' }))).toEqual(['10.244.0.5/16']);
  expect(ips(add(node, 'c3', { gateway: '10.244.0.1' }))).toEqual(['10.244.0.6/16']);
});

test('ADD does not allocate the address in ipam.gateway, and returns no gateway for "none"', () => {
  const node = createTestNode(ipv4Block);
  const own = add(node, 'c1', { gateway: '10.244.0.4' });
  expect(own.answer?.ips).toEqual([{ address: '10.244.0.5/16', gateway: '10.244.0.4' }]);
  const none = add(node, 'c2', { gateway: 'none' });
  expect(none.answer?.ips).toEqual([{ address: '10.244.0.6/16' }]);
});
