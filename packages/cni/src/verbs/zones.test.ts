// One network for all zones. Every pool has an open block, so only its zone keeps the plugin from it.
import { must } from '@hedgerow/core';
import { prefixOf } from '@hedgerow/core/address';
import { poolInZone, publishBlock, publishPool } from '@hedgerow/core/internal/claims';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { createTestNode, envOf, type TestNode } from '../testPort.ts';
import { add, config, del, ips, ipv4Block, ipv6Block } from './testVerbs.ts';

const pools = ['rack1', 'rack2'];

/** Each rack has one address, `.2`. */
function inZone(zone: string, node: TestNode = createTestNode(ipv4Block, ipv6Block)): TestNode {
  for (const at of [1, 2]) {
    const pool = must(parsePoolSpec(`rack${at}=10.${at}.0.0/24,range=10.${at}.0.2,zone=z${at}`));
    publishPool(node.files, node.place, poolInZone(pool, zone), 0);
    publishBlock(node.files, node.place, pool.name, prefixOf(`10.${at}.0.2/32`));
  }
  return node;
}

test.each([1, 2])(
  "ADD in zone %i uses that zone's pool, gateway and route, with IPv4 first",
  (at) => {
    const routes = ['10.1.0.1', '10.2.0.1'].map((gw) => ({ dst: '0.0.0.0/0', gw }));
    const ipam = { pools: ['rack1', 'six', 'rack2'], gateway: '10.1.0.1', routes };
    expect(add(inZone(`z${at}`), 'c', ipam).answer).toMatchObject({
      ips: [{ address: `10.${at}.0.2/24`, gateway: `10.${at}.0.1` }, { address: 'fd00::4/64' }],
      routes: [routes[at - 1]],
    });
  },
);

test.each([
  ['z3', 'is in zone z3'],
  ['', 'has no zone'],
])(
  'without a pool for the zone "%s", ADD names the zones, and STATUS succeeds by default',
  (zone, text) => {
    const node = inZone(zone);
    const msg = `this host ${text}, but pool rack1 serves only zone z1, pool rack2 serves only zone z2`;
    expect(add(node, 'c', { pools }).answer).toMatchObject({ code: 7, msg });
    const status = (notReadyWhenFull: boolean): unknown =>
      node.call(envOf('STATUS', 'c'), config({ pools, notReadyWhenFull }, { cniVersion: '1.1.0' }))
        .answer;
    expect(status(false)).toBe(undefined);
    expect(status(true)).toMatchObject({ code: 50, msg });
  },
);

test.each([
  { pools, fallbackPools: { rack1: ['default'], rack2: ['default'] } },
  // As the Podman driver writes it.
  { pools, fallbackPools: { rack1: ['default'] } },
  { pools: ['rack1'], fallbackPools: { rack1: ['rack2', 'default'] } },
])(
  "a fallback pool supplies the only address once the zone's pool is full, in every zone: %j",
  (ipam) => {
    for (const at of [1, 2]) {
      const node = inZone(`z${at}`);
      expect(ips(add(node, 'c1', ipam))).toEqual([`10.${at}.0.2/24`]);
      expect(ips(add(node, 'c2', ipam))).toEqual(['10.244.0.4/16']);
    }
    expect(ips(add(inZone(''), 'c', ipam))).toEqual(['10.244.0.4/16']);
  },
);

test('an address of another zone is refused, unless one of this zone is requested too', () => {
  const request = (...list: readonly string[]) =>
    add(inZone('z2'), 'c', { pools }, { args: { cni: { ips: list } } });
  expect(request('10.1.0.2').answer).toMatchObject({
    code: 7,
    msg: 'cannot allocate 10.1.0.2: this host is in zone z2, but pool rack1 serves only zone z1',
  });
  expect(ips(request('10.1.0.2', '10.2.0.2'))).toEqual(['10.2.0.2/24']);
});

test('CHECK and DEL work after a change of zone', () => {
  const node = inZone('z1');
  const prevResult = add(node, 'c', { pools }).answer;
  inZone('z2', node);
  expect(node.call(envOf('CHECK', 'c'), config({ pools }, { prevResult })).status).toBe(0);
  del(node, 'c');
  expect(ips(add(inZone('z1', node), 'next', { pools }))).toEqual(['10.1.0.2/24']);
});
