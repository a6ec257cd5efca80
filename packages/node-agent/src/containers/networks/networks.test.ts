import { formatPrefix } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { areSameNetworks, hasSubnet, hostRoutes, interfaceAddresses } from './networks.ts';

const answers = (texts: Readonly<Record<string, string>>) => async (args: readonly string[]) => {
  const stdout = texts[args.join(' ')];
  return { stdout: stdout ?? '', stderr: 'no such thing', status: stdout === undefined ? 1 : 0 };
};

test('the networks of a host omit loopback, link-local and single-address networks', async () => {
  const inet = (local: string, prefixlen: number) => ({ family: 'inet', local, prefixlen });
  const rows = [
    { ifname: 'lo', addr_info: [inet('127.0.0.1', 8), inet('::1', 128)] },
    {
      ifname: 'eth0',
      addr_info: [inet('192.0.2.1', 24), inet('fe80::1', 64), inet('fd00::9', 64)],
    },
    { ifname: 'veth1', addr_info: [inet('10.244.0.1', 32)] },
    { ifname: 'cni0', addr_info: [inet('10.244.0.1', 16)] },
    { ifname: 'eth1' },
  ];
  const run = answers({
    '-json address show up': JSON.stringify(rows),
    '-json link show type bridge': '[{},{"ifname":"cni0"}]',
  });
  const found = (await interfaceAddresses(run))
    .filter(hasSubnet)
    .map(({ device, isBridge, prefix }) => [...[device, isBridge, formatPrefix(prefix)]]);
  expect(found).toEqual([
    ['eth0', false, '192.0.2.0/24'],
    ['eth0', false, 'fd00::/64'],
    ['cni0', true, '10.244.0.0/16'],
  ]);
  const same = (await interfaceAddresses(run)).filter(hasSubnet);
  expect(areSameNetworks(same, [...same].reverse())).toBe(true);
  expect(areSameNetworks(same, same.slice(1))).toBe(false);
  await expect(interfaceAddresses(answers({}))).rejects.toThrow('no such thing');
});

test('hostRoutes lists the network routes of other software, even on a kernel without IPv6', async () => {
  const rows = [
    { dst: 'default', gateway: '192.0.2.254', dev: 'eth0', protocol: 'dhcp' },
    { dst: '192.0.2.0/24', dev: 'eth0', protocol: 'kernel' },
    { dst: '10.244.1.0/24', gateway: '192.0.2.2', dev: 'eth0', protocol: '104' },
    { dst: '10.244.0.5', dev: 'veth1', protocol: 'boot' },
    { dst: '10.0.0.0/8', dev: 'tun0', protocol: 'static' },
    { dst: '172.16.0.0/12', gateway: '192.0.2.9', dev: 'eth0', protocol: 'bird' },
  ];
  const found = await hostRoutes(answers({ '-4 -json route show': JSON.stringify(rows) }));
  expect(
    found.map(({ prefix, gateway, device }) => [formatPrefix(prefix), gateway, device]),
  ).toEqual([
    ['10.0.0.0/8', undefined, 'tun0'],
    ['172.16.0.0/12', '192.0.2.9', 'eth0'],
  ]);
});
