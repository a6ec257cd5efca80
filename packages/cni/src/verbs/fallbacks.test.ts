// Gateway, routes and main plugin of a network with fallbacks. The pool `lan` has the router 192.0.2.14.
import { must } from '@hedgerow/core';
import { prefixOf } from '@hedgerow/core/address';
import { exclusionsHash, publishBlock, publishPool } from '@hedgerow/core/internal/claims';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { createTestNode, type TestNode } from '../testPort.ts';
import { add, ips, ipv4Block, ipv6Block } from './testVerbs.ts';

const chain = { pools: ['default'], fallbackPools: { default: ['lan'] } };
const router = '10.244.0.254';

function withPool(node: TestNode, spec: string, block: string): TestNode {
  const pool = must(parsePoolSpec(spec));
  publishPool(node.files, node.place, pool, 0);
  publishBlock(node.files, node.place, pool.name, prefixOf(block));
  return node;
}

test("an address from a fallback pool comes with that pool's gateway, also in the routes", () => {
  const node = createTestNode('192.0.2.0/28');
  const routes = [
    { dst: '0.0.0.0/0', gw: router },
    { dst: '0.0.0.0/0', gw: '192.0.2.14' },
    { dst: '10.0.0.0/8', gw: '169.254.1.1' },
  ];
  const ipam = { ...chain, gateway: router, routes };
  expect(add(node, 'c1', ipam).answer).toMatchObject({
    ips: [{ address: '192.0.2.8/28', gateway: '192.0.2.14' }],
    routes: routes.slice(1),
  });
  node.publish(ipv4Block);
  expect(add(node, 'c2', ipam).answer).toMatchObject({
    ips: [{ address: '10.244.0.4/16', gateway: router }],
    routes: [routes[0], routes[2]],
  });
});

test('a gateway outside all pools also applies to a fallback pool', () => {
  const { answer } = add(createTestNode('192.0.2.0/28'), 'c', { ...chain, gateway: '169.254.1.1' });
  expect(answer?.ips).toEqual([{ address: '192.0.2.8/28', gateway: '169.254.1.1' }]);
});

test.each([
  { default: ['lan'], six: ['six2'] },
  // As the Podman driver writes it.
  { default: ['six2', 'lan'] },
])('each address family falls back independently: %j', (fallbackPools) => {
  const spare = (...blocks: readonly string[]): TestNode =>
    withPool(createTestNode('192.0.2.0/28', ...blocks), 'six2=fd02::/64', 'fd02::40/122');
  const ipam = { pools: ['default', 'six'], fallbackPools };
  expect(ips(add(spare(ipv4Block), 'c', ipam))).toEqual(['10.244.0.4/16', 'fd02::40/64']);
  expect(ips(add(spare(ipv6Block), 'c', ipam))).toEqual(['192.0.2.8/28', 'fd00::4/64']);
});

test('ADD refuses a request for addresses of both a pool and its fallback', () => {
  const args = { cni: { ips: ['10.244.0.5', '192.0.2.9'] } };
  expect(add(createTestNode(ipv4Block, '192.0.2.0/28'), 'c', chain, { args }).answer?.code).toBe(
    103,
  );
});

const bare = { fallbackPools: { default: ['bare'] } };

test.each([
  ['only one IPv4 subnet', chain, { type: 'bridge', isGateway: true }],
  ['only one IPv4 subnet', chain, { type: 'bridge', isDefaultGateway: true, forceAddress: true }],
  ['through 10.244.0.9', { ...chain, routes: [{ dst: '10.0.0.0/8', gw: '10.244.0.9' }] }, {}],
  ['it has no gateway', bare, { type: 'ptp' }],
  ['it has no gateway', { ...bare, routes: [{ dst: '0.0.0.0/0' }] }, {}],
  ['it has no gateway', { ...bare, gateway: router }, {}],
  ['not an IPv4 pool', { fallbackPools: { default: ['six'] } }, {}],
  ['lan would never be used', { fallbackPools: { default: ['lan'], lan: ['classic'] } }, {}],
])('ADD refuses an unusable fallback pool before it is needed: %s', (why, ipam, beside) => {
  const node = withPool(createTestNode(ipv4Block), 'bare=10.3.0.0/16,gateway=none', '10.3.1.0/26');
  expect(add(node, 'c', ipam, beside).answer).toMatchObject({
    code: 7,
    msg: expect.stringContaining(why),
  });
});

test.each([
  [bare, { type: 'macvlan' }],
  [chain, { type: 'bridge' }],
  [{ allowedPools: ['lan'], fallbackPools: { lan: ['classic'] } }, {}],
])('ADD accepts the fallback configuration %j with the main plugin %j', (ipam, beside) => {
  const node = withPool(createTestNode(ipv4Block), 'bare=10.3.0.0/16,gateway=none', '10.3.1.0/26');
  expect(ips(add(node, 'c', ipam, beside))).toEqual(['10.244.0.4/16']);
});

test.each([
  ['', /^pool full: .* pool lan on any host, and no address was available in pool first$/],
  [',sticky=1h', /pool lan .* pool first .*just released takes about 2 s/],
])(
  'a failed ADD names both the pool and the fallback pool that it tried (first%s)',
  (sticky, message) => {
    const node = createTestNode();
    publishPool(node.files, node.place, must(parsePoolSpec(`first=10.9.0.0/24${sticky}`)), 0);
    node.onSleep = () => {
      const full = {
        shortage: { kind: 'full', checkedMs: node.clock.passedMs, wish: exclusionsHash([]) },
      };
      node.writeAgent({ pools: { first: full, lan: full } });
    };
    const ipam = { pools: ['first'], fallbackPools: { first: ['lan'] }, waitMs: 5_000 };
    expect(add(node, 'c', ipam).answer?.msg).toMatch(message);
  },
);
