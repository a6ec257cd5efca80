import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { covers, enclosingPrefix, parseAddress, prefixOf } from '@hedgerow/core/address';
import { warningText } from '@hedgerow/core/internal/diagnostics';
import type { Ownership } from '@hedgerow/core/internal/ownership';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, onTestFinished, test } from 'vitest';
import { isBridgeOfOpenBlock } from '../../containers/networks/blockBridge.ts';
import type { HostNetwork } from '../../containers/networks/networks.ts';
import {
  foreignNetworks,
  matchesOwnership,
  overlapWarnings,
} from '../../containers/networks/overlaps.ts';
import { filterRoutable } from './desired.ts';

const pools = (...specs: readonly string[]) => specs.map((spec) => must(parsePoolSpec(spec)));

function network(device: string, cidr: string, isBridge = false): HostNetwork {
  const [text = '', length] = cidr.split('/');
  const address = must(parseAddress(text));
  return { device, isBridge, address, prefix: enclosingPrefix(address, Number(length)) };
}

/** Prefixes that get a route, of these that are wanted over 192.0.2.2. */
function routed(
  specs: readonly string[],
  networks: readonly HostNetwork[],
  ...wanted: readonly string[]
): readonly string[] {
  const routes = wanted.map((prefix) => ({ prefix, via: '192.0.2.2' }));
  const unroutable = wanted.map((prefix) => ({ prefix, owner: 'b', reason: '' }));
  const narrow = filterRoutable({ routes, unroutable }, pools(...specs), networks);
  return narrow.routes.map(({ prefix }) => prefix);
}

const eth0 = network('eth0', '192.0.2.1/24');

test('no route leads into a network that the host is on', () => {
  const specs = ['default=10.244.0.0/16', 'lan=192.0.2.0/24', 'storage=198.51.100.0/24'];
  const wanted = ['10.244.1.0/24', '192.0.2.128/25', '198.51.100.64/26'];
  expect(routed(specs, [eth0], ...wanted)).toEqual(['10.244.1.0/24', '198.51.100.64/26']);
  const both = [eth0, network('eth1', '198.51.100.7/24')];
  expect(routed(specs, both, ...wanted)).toEqual(['10.244.1.0/24']);
});

test('a pool with routes=none gets no routes', () => {
  expect(routed(['lan=198.51.100.0/24,routes=none'], [eth0], '198.51.100.0/25')).toEqual([]);
});

test("the bridge of this host's pods does not suppress the routes to pods on other hosts", () => {
  const cni0 = network('cni0', '10.244.0.1/16', true);
  expect(routed(['default=10.244.0.0/16'], [eth0, cni0], '10.244.1.0/24')).toHaveLength(1);
  // The same address on a cable, or on the bridge where the next hop is, is a network of hosts.
  const cable = network('eth1', '10.244.0.1/16');
  expect(routed(['default=10.244.0.0/16'], [eth0, cable], '10.244.1.0/24')).toEqual([]);
  const br0 = network('br0', '192.0.2.1/24', true);
  expect(routed(['lan=192.0.2.0/24'], [br0], '192.0.2.128/25')).toEqual([]);
});

test('an unroutable prefix is not reported if it needs no route', () => {
  const unroutable = [{ prefix: '192.0.2.128/25', owner: 'b', reason: 'told no address' }];
  const narrow = filterRoutable({ routes: [], unroutable }, pools('lan=192.0.2.0/24'), [eth0]);
  expect(narrow.unroutable).toEqual([]);
});

test("a route for a whole pool is split, because the pool's bridge has that route", () => {
  const bridge = network('hedgerow0', '10.244.0.1/16', true);
  expect(routed(['default=10.244.0.0/16'], [eth0, bridge], '10.244.0.0/16')).toEqual([
    '10.244.0.0/17',
    '10.244.128.0/17',
  ]);
});

test("a bridge with an open block's gateway is Hedgerow's, unless host-local has a lease there and no migration has ended", () => {
  const leaseDir = mkdtempSync(join(tmpdir(), 'leases-'));
  onTestFinished(() => rmSync(leaseDir, { recursive: true }));
  mkdirSync(join(leaseDir, 'cbr0'));
  for (const name of ['lock', '10.9.0.2']) writeFileSync(join(leaseDir, 'cbr0', name), '');
  const pool = must(parsePoolSpec('mynet=10.22.0.0/16,block=24,subnet=block'));
  const isOwn = (found: HostNetwork, isOpen = true) =>
    isBridgeOfOpenBlock(found, pool, () => isOpen, false, leaseDir);
  const cni0 = network('cni0', '10.22.64.1/24', true);
  expect(isOwn(cni0)).toBe(true);
  expect(isOwn(cni0, false)).toBe(false);
  expect(isOwn(network('cni0', '10.22.64.9/24', true))).toBe(false);
  expect(isOwn(network('docker0', '10.22.64.1/24', true))).toBe(false);
  expect(isOwn(network('eth1', '10.22.64.1/24'))).toBe(false);
  writeFileSync(join(leaseDir, 'cbr0', '10.22.64.2'), '');
  expect(isOwn(cni0)).toBe(false);
  expect(isBridgeOfOpenBlock(cni0, pool, () => true, true, leaseDir)).toBe(true);
});

test("Docker's own allocator and a second bridge have their own warnings in this host's range", () => {
  const ranged = pools('mynet=10.22.0.0/16,block=24,subnet=block');
  const causesOf = (...bridges: readonly string[]): readonly string[] => {
    const all = bridges.map((each) => network(...(each.split(' ') as [string, string]), true));
    const networks = foreignNetworks(all, ranged, (_, block) =>
      covers(prefixOf('10.22.7.0/24'), block),
    );
    return overlapWarnings(ranged, { networks, routers: [] }, []).map(({ cause }) => cause);
  };
  expect(causesOf('docker0 10.22.7.1/24')).toEqual(['docker-in-range']);
  expect(causesOf('br-0123456789ab 10.22.7.129/25')).toEqual(['docker-in-range']);
  expect(causesOf('br-0123456789ab 10.22.8.1/24')).toEqual(['docker-network']);
  expect(causesOf('docker0 10.22.7.1/23')).toEqual(['docker']);
  expect(causesOf('cni0 10.22.7.1/24')).toEqual([]);
  expect(causesOf('cni0 10.22.7.1/24', 'cni1 10.22.7.1/24')).toEqual(['second-bridge']);
});

const overlapTexts = (...args: Parameters<typeof overlapWarnings>) =>
  overlapWarnings(...args).map(warningText);

test('a pool that overlaps a host network, a route or docker0 gets a warning with a remedy', () => {
  const docker = network('docker0', '172.17.0.1/16', true);
  const vpn = { prefix: enclosingPrefix(must(parseAddress('10.0.0.0')), 8), device: 'tun0' };
  const specs = ['default=10.244.0.0/16', 'lan=192.0.2.0/24', 'd=172.17.0.0/20', 'x=10.0.0.0/30'];
  const near = { networks: [eth0, docker], routers: [] };
  const found = overlapTexts(pools(...specs), near, [vpn]);
  expect(found).toEqual([
    expect.stringMatching(
      /^pool default \(10\.244\.0\.0\/16\) overlaps the route 10\.0\.0\.0\/8 dev/,
    ),
    expect.stringMatching(/^pool lan .* 192\.0\.2\.0\/24, the network of eth0 .* routes=none/),
    expect.stringMatching(/^pool d .* the network of docker0 .*daemon\.json/),
    expect.stringMatching(/^pool x /),
  ]);
  expect(overlapTexts(pools('default=10.244.0.0/16'), near, [])).toEqual([]);
});

test("the old allocator's bridge and routes get no overlap warning while their pool is migrated", () => {
  const all = pools('default=10.244.0.0/16');
  const near = { networks: [eth0, network('cni0', '10.244.1.1/24', true)], routers: [] };
  const toPeer = { prefix: enclosingPrefix(must(parseAddress('10.244.2.0')), 24), device: 'eth0' };
  expect(overlapTexts(all, near, [toPeer], ['default'])).toEqual([]);
  const [before, ...others] = overlapTexts(all, near, [], ['other']);
  expect(others).toEqual([]);
  expect(before).toMatch(/cni0 .*hedgerow migration begin default/);
  expect(before).toMatch(/LAN uplink.*pool set default routes=none.*ip link delete cni0/);
  expect(before).not.toMatch(/another prefix/);
});

test('a bridge that outlasts the migration needs only its gateway excluded', () => {
  const near = { networks: [network('cni0', '10.244.1.1/24', true)], routers: [] };
  const after = (spec: string) => overlapTexts(pools(spec), near, [], [], ['default']);
  const [warning] = after('default=10.244.0.0/16');
  expect(warning).toContain('pool set default exclude+=10.244.1.1');
  expect(warning).not.toMatch(/migration begin|no routes/);
  expect(after('default=10.244.0.0/16,exclude=10.244.1.1')).toEqual([]);
});

test('a migration hides no overlap with the LAN, with docker0 or with a wider route', () => {
  const networks = [
    network('br0', '10.244.1.7/24', true),
    network('eth1', '10.244.2.7/24'),
    network('docker0', '10.244.3.1/24', true),
  ];
  const near = { networks, routers: [must(parseAddress('10.244.1.254'))] };
  const vpn = { prefix: enclosingPrefix(must(parseAddress('10.0.0.0')), 8), device: 'tun0' };
  expect(overlapTexts(pools('default=10.244.0.0/16'), near, [vpn], ['default'])).toEqual(
    ['br0', 'eth1', 'docker0', 'tun0'].map((device) => expect.stringContaining(device)),
  );
});

test('a LAN pool gets overlap warnings until it excludes the hosts and has the router as its gateway', () => {
  const lan = 'lan=192.0.2.0/24,routes=none';
  const near = {
    networks: [network('eth0', '192.0.2.7/24')],
    routers: [must(parseAddress('192.0.2.254'))],
  };
  expect(overlapTexts(pools(lan), near, [])).toEqual([
    expect.stringMatching(/contains 192\.0\.2\.7, the address of eth0 .*exclude\+=CIDR/),
    expect.stringMatching(
      /contains 192\.0\.2\.254, a router .*gateway=192\.0\.2\.254 exclude\+=192\.0\.2\.1$/,
    ),
  ]);
  const told = `${lan},exclude=192.0.2.0/28,gateway=192.0.2.254`;
  expect(overlapTexts(pools(told), near, [])).toEqual([]);
});

test('the overlap warning for a LAN pool with a range does not advise exclusions', () => {
  const near = { networks: [eth0], routers: [] };
  expect(overlapTexts(pools('lan=192.0.2.200-210/24'), near, [])).toEqual([
    expect.stringMatching(/pool set lan routes=none gateway=ROUTER$/),
  ]);
});

test.each([
  ['10.244.0.0/17', '192.0.2.1', true],
  ['10.244.130.0/24', '192.0.2.2', true],
  ['10.244.128.0/17', undefined, true],
  ['10.244.130.0/24', '192.0.2.1', false],
  ['10.244.130.0/24', '192.0.2.25', false],
  ['10.244.0.0/16', '192.0.2.1', false],
  ['10.0.0.0/8', '192.0.2.1', false],
])('the route %s via %s matches the ownership view: %s', (text, gateway, matches) => {
  const pieces = [
    { prefix: '10.244.0.0/18', owner: 'ann' },
    { prefix: '10.244.64.0/18', owner: 'ann' },
    { prefix: '10.244.128.0/17', owner: 'bob' },
  ] as Ownership[];
  const lookup = (_pool: string, part: string) =>
    pieces.find(({ prefix }) => covers(prefixOf(prefix), prefixOf(part)));
  const members = new Map([
    ['ann', { nodeAddresses: ['192.0.2.1'] }],
    ['bob', { nodeAddresses: ['192.0.2.2'] }],
  ]);
  const route = { prefix: prefixOf(text), ...(gateway && { gateway }) };
  expect(
    matchesOwnership(route, pools('default=10.244.0.0/16'), { view: { lookup }, members }),
  ).toBe(matches);
});
