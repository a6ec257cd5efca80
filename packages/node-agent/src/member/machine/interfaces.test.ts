import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { lanAddresses, readInterfaces } from './interfaces.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'hg-interfaces-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function put(path: string, text = ''): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

describe('the interfaces of a host', () => {
  it('are uplinks if they have a default route that is not a reject route', () => {
    put(
      'proc/net/route',
      'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n' +
        'eth1\t00000000\t0102000A\t0003\t0\t0\t0\t00000000\t0\t0\t0\n' +
        'eth0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n',
    );
    const zero = '0'.repeat(32);
    const row = (flags: string, name: string): string =>
      `${zero} 00 ${zero} 00 ${zero} ffffffff 00000001 00000000 ${flags} ${name}\n`;
    put('proc/net/ipv6_route', row('00200200', 'eth3') + row('00450003', 'eth2'));
    const { isUplink } = readInterfaces(root);
    const names = ['eth0', 'eth1', 'eth2', 'eth3', 'lo'];
    expect(names.filter(isUplink)).toEqual(['eth1', 'eth2']);
  });

  it('count as container interfaces by their name, or if they are bridges without an external port', () => {
    put('sys/class/net/br-web/bridge/bridge_id');
    put('sys/class/net/br-web/brif/veth12/state');
    put('sys/class/net/br0/bridge/bridge_id');
    put('sys/class/net/br0/brif/veth12/state');
    put('sys/class/net/br0/brif/enp1s0/state');
    const { isForContainers } = readInterfaces(root);
    const names = ['docker0', 'cni0', 'br-web', 'br0', 'br-0123456789ab', 'veth1', 'eth0', 'wg0'];
    const ours = names.filter((name) => !isForContainers(name));
    expect(ours).toEqual(['br0', 'eth0', 'wg0']);
  });

  it('lead to a LAN if they are uplinks or physical, unless they are VPN devices or other bridges', () => {
    const uplinks = ['eth0', 'wg0', 'tap0', 'br0', 'br1'];
    const routes = uplinks.map((name) => `${name} 00000000 0102000A 0003 0 0 0 00000000`);
    put('proc/net/route', routes.join('\n'));
    put('sys/class/net/eth1/device/vendor');
    for (const name of ['br0', 'br1', 'br2']) put(`sys/class/net/${name}/bridge/bridge_id`);
    for (const name of ['br0', 'br2']) put(`sys/class/net/${name}/lower_eth3/device/vendor`);
    const infoOf = (name: string) => ({
      address: '192.0.2.7',
      cidr: '192.0.2.7/24',
      netmask: '255.255.255.0',
      family: 'IPv4' as const,
      internal: false,
      mac: name === 'wg0' ? '00:00:00:00:00:00' : '02:00:00:00:00:01',
    });
    const names = [...uplinks, 'eth1', 'eth2', 'br2'];
    const found = lanAddresses(
      root,
      Object.fromEntries(names.map((name) => [name, [infoOf(name)]])),
    );
    expect(found.map(({ device }) => device)).toEqual(['eth0', 'br0', 'eth1']);
  });

  it('count as hardware if any device beneath them is physical', () => {
    put('sys/class/net/enp1s0/device/vendor');
    mkdirSync(join(root, 'sys/class/net/bond0.7'), { recursive: true });
    mkdirSync(join(root, 'sys/class/net/bond0'), { recursive: true });
    symlinkSync('../bond0', join(root, 'sys/class/net/bond0.7/lower_bond0'));
    symlinkSync('../enp1s0', join(root, 'sys/class/net/bond0/lower_enp1s0'));
    const { hasHardware } = readInterfaces(root);
    expect(['enp1s0', 'bond0.7', 'eth9'].map(hasHardware)).toEqual([true, true, false]);
  });

  it('report which IPv6 addresses are temporary or deprecated', () => {
    put(
      'proc/net/if_inet6',
      '20010db8000000000000000000000001 02 40 00 80 eth0\n' +
        '20010db8000000000000000000000002 02 40 00 20 eth0\n' +
        '20010db800000000000000000000abcd 02 40 00 01 eth0\n',
    );
    const { isTransient } = readInterfaces(root);
    const addresses = ['2001:db8::1', '2001:db8::2', '2001:db8::abcd', '192.0.2.1'];
    expect(addresses.map(isTransient)).toEqual([false, true, true, false]);
  });
});
