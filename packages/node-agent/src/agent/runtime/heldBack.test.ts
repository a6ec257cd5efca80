import type { NetworkInterfaceInfo } from 'node:os';
import { must } from '@hedgerow/core';
import { type Cidr, enclosingPrefix, parseAddress } from '@hedgerow/core/address';
import { type Pool, parsePoolSpec } from '@hedgerow/core/pool';
import { expect, test } from 'vitest';
import { ownInPools } from '../../host/machine/poolAddresses.ts';
import { withNewest } from '../../host/routes/index.ts';
import { withoutHosts } from './heldBack.ts';

const address = (text: string) => must(parseAddress(text));

/** What is kept back of pools on a host with one network, one router, and one other member. */
function kept(...specs: readonly string[]): readonly (readonly string[] | undefined)[] {
  const own = address('192.0.2.1');
  const network = {
    device: 'eth0',
    isBridge: false,
    address: own,
    prefix: enclosingPrefix(own, 24),
  };
  const near = { networks: [network], addresses: [own], routers: [address('192.0.2.254')] };
  const members = new Map([['b', { nodeAddresses: ['192.0.2.2', '2001:db8::2'] }]]);
  const pools = specs.map((spec) => must(parsePoolSpec(spec)));
  return withoutHosts(pools, near, members).map(({ exclude }) => exclude);
}

test('plugins give nobody the address of this host, of a member, or of the default router', () => {
  expect(kept('lan=192.0.2.0/24,gateway=192.0.2.9')).toEqual([
    ['192.0.2.1/32', '192.0.2.2/32', '192.0.2.254/32'],
  ]);
  expect(kept('lan6=2001:db8::/64')).toEqual([['2001:db8::2/128']]);
});

test('what the pool keeps by itself is not kept twice, and other pools stay as they are', () => {
  const lan = 'lan=192.0.2.0/24,gateway=192.0.2.254,exclude=192.0.2.0/28';
  expect(kept(lan, 'default=10.244.0.0/16')).toEqual([['192.0.2.0/28'], undefined]);
});

const lan = must(parsePoolSpec('lan=192.0.2.0/24,gateway=192.0.2.254'));
const alone = { networks: [], addresses: [], routers: [] };

/** What is kept back of a pool because of what members say. */
function keptFor(pool: Pool, ...told: readonly (readonly Cidr[])[]): readonly Cidr[] {
  const members = told.map((inPools, at) => [`K${at}`, { nodeAddresses: [], inPools }] as const);
  return withoutHosts([pool], alone, new Map(members))[0]?.exclude ?? [];
}

test('a host tells all that it has in pools, as prefixes, and others keep that back', () => {
  const many = Array.from({ length: 24 }, (_, at) => address(`192.0.2.${30 + at}`));
  const addresses = [address('203.0.113.7'), address('192.0.2.254'), ...many];
  const told = ownInPools([lan], { ...alone, addresses });
  expect(told).toEqual(['192.0.2.30/31', '192.0.2.32/28', '192.0.2.48/30', '192.0.2.52/31']);
  expect(keptFor(lan, told)).toEqual(told);
});

test('a member that lies keeps back no more than half of a pool', () => {
  expect(keptFor(lan, ['192.0.2.0/24'])).toEqual([]);
  expect(keptFor(lan, ['192.0.2.0/25', '192.0.2.128/26'])).toEqual(['192.0.2.0/25']);
});

test('hundreds of hosts fit, and where they do not the nearest are kept back first', () => {
  const wide = must(parsePoolSpec('lan=10.0.0.0/16'));
  const hosts = Array.from({ length: 600 }, (_, at) => [`10.0.${at >> 6}.${2 * (at & 63) + 3}/32`]);
  expect(keptFor(wide, ...hosts.slice(0, 400))).toHaveLength(400);
  const members = new Map(hosts.map((inPools, at) => [`K${at}`, { nodeAddresses: [], inPools }]));
  const near = { ...alone, addresses: [address('10.0.255.9')] };
  expect(withoutHosts([wide], near, members)[0]?.exclude).toContain('10.0.255.9/32');
});

test('an address that the host got a moment ago counts', () => {
  const info = (text: string, scopeid = 0) =>
    ({ address: text, scopeid }) as unknown as NetworkInterfaceInfo;
  const found = { eth0: [info('192.0.2.7'), info('fe80::1', 2)] };
  expect(withNewest(alone, found).addresses).toEqual([address('192.0.2.7')]);
});

test('an address that the host has just lost still counts', () => {
  const addresses = [address('192.0.2.7')];
  expect(withNewest({ ...alone, addresses }, {}).addresses).toEqual(addresses);
});

test("of too many foreign machines, those in this node's blocks are excluded first", () => {
  const wide = must(parsePoolSpec('lan=10.0.0.0/16'));
  const far = Array.from({ length: 600 }, (_, at) =>
    address(`10.0.${at >> 6}.${2 * (at & 63) + 3}`),
  );
  const inBlock = address('10.0.200.9');
  const blocks = [enclosingPrefix(inBlock, 26)];
  const [pool] = withoutHosts([wide], alone, new Map(), blocks, [...far, inBlock]);
  expect(pool?.exclude).toContain('10.0.200.9/32');
});
