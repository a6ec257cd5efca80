import { expect, it } from 'vitest';
import type { LinkRow } from '../tunnel/device.ts';
import { withTunnelMtu } from './fitMtu.ts';

type Options = Parameters<typeof withTunnelMtu>[1];

function fitted(options: Partial<Options>, uplinkMtu: number, ptp: object = {}) {
  const network = { name: 'pods', plugins: [{ type: 'ptp', ...ptp }, { type: 'portmap' }] };
  const addresses = [{ local: '192.0.2.1' }, { local: 'fd00::1' }];
  const links = [{ ifname: 'eth0', mtu: uplinkMtu, addr_info: addresses }] as unknown as LinkRow[];
  const all: Options = { routes: 'vxlan', nodeAddress: ['192.0.2.1'], ...options };
  const contents = withTunnelMtu(Buffer.from(JSON.stringify(network)), all, links);
  return JSON.parse(Buffer.from(contents).toString()).plugins;
}

it.each<[Partial<Options>, number, number | undefined]>([
  [{}, 1500, 1450],
  [{}, 1460, 1410],
  [{}, 9001, undefined],
  [{ nodeAddress: ['fd00::1'] }, 1500, 1430],
  [{ routes: 'wireguard' }, 1500, 1370],
  [{ tunnelMtu: 1400 }, 1500, 1400],
  [{ routes: 'host-gw' }, 1500, undefined],
])(
  'with the options %j and an uplink MTU of %i, the network gets the MTU %s',
  (options, uplink, mtu) => {
    expect(fitted(options, uplink)).toEqual([{ type: 'ptp', mtu }, { type: 'portmap' }]);
  },
);

it("a network that sets its own MTU keeps it instead of the tunnel's", () => {
  expect(fitted({}, 1500, { mtu: 1500 })[0].mtu).toBe(1500);
});
