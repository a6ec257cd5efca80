import { must } from '@hedgerow/core';
import { enclosingPrefix, parseAddress } from '@hedgerow/core/address';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import type { HostNetwork } from '../networks/networks.ts';
import { hostRoutes } from '../networks/networks.ts';
import { foreignNetworks, overlapWarnings, withCalicoRoutes } from '../networks/overlaps.ts';
import { overlapOutage } from './overlapOutage.ts';

function device(name: string, text: string, length: number): HostNetwork {
  const address = must(parseAddress(text));
  const prefix = enclosingPrefix(address, length);
  return { device: name, isBridge: name === 'cni0', address, prefix };
}

interface Host {
  readonly networks?: readonly HostNetwork[];
  /** As `ip -json route show` prints it. */
  readonly route?: object;
  readonly pool?: object;
}

async function outageOn({ networks = [], route, pool }: Host): Promise<string | undefined> {
  const pools = [{ ...must(parsePoolSpec('default=10.244.0.0/16,block=26')), ...pool }];
  const stdout = JSON.stringify(route ? [route] : []);
  const routes = withCalicoRoutes(
    await hostRoutes(async () => ({ status: 0, stdout, stderr: '' })),
  );
  const foreign = { networks: foreignNetworks(networks, pools, () => false), routers: [] };
  return overlapOutage(overlapWarnings(pools, foreign, routes), pools);
}

const lan = device('eth1', '10.244.200.7', 24);
const block = { dst: '10.244.7.64/26', protocol: 'bird' };

test.each<[Host, RegExp]>([
  [
    { networks: [device('cni0', '10.244.0.1', 24)] },
    /^the device cni0, with 10.244.0.0.24.*reboot/,
  ],
  [
    { networks: [device('cni0', '10.244.1.1', 24)] },
    /^the device cni0, with 10.244.1.0.24.*reboot/,
  ],
  [{ networks: [lan] }, /^the device eth1.*another prefix/],
  [{ route: { dst: '10.244.1.0/24', dev: 'flannel.1' } }, /^a route to 10.244.1.0.24 on flannel.1/],
  [{ route: { ...block, type: 'blackhole' } }, /^a route to 10.244.7.64.26 takes/],
  [{ route: { ...block, gateway: '192.0.2.2', dev: 'tunl0' } }, /on tunl0/],
])('an overlap that takes the traffic of pods is an outage: %#', async (host, message) => {
  expect(await outageOn(host)).toMatch(message);
});

test.each<[string, Host]>([
  ["the pool's own bridge", { networks: [device('cni0', '10.244.0.1', 16)] }],
  [
    'the bridge of a pool that has grown',
    { networks: [device('cni0', '10.244.0.1', 17)], pool: { grownFrom: ['10.244.0.0/17'] } },
  ],
  ['a route that covers the pool', { route: { dst: '10.0.0.0/8', dev: 'tun0' } }],
  ['a block that a router announces', { route: { ...block, gateway: '192.0.2.2', dev: 'eth0' } }],
  ['an excluded network', { networks: [lan], pool: { exclude: ['10.244.200.0/24'] } }],
  ['a network outside the ranges', { networks: [lan], pool: { range: ['10.244.0.0/17'] } }],
  ['the network of a pool without routes', { networks: [lan], pool: { routes: 'none' } }],
])('%s is no outage', async (_, host) => {
  expect(await outageOn(host)).toBeUndefined();
});
