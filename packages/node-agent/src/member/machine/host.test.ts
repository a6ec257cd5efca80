import { isIP } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { describe, expect, it } from 'vitest';
import { dialableAddresses, hostAddresses, maxAnnouncedAddresses } from './host.ts';
import type { Interfaces } from './interfaces.ts';

describe('the dial addresses of a node', () => {
  const hosts = ['192.0.2.1', '192.0.2.2', '2001:db8::1'];

  it('expand a wildcard listening address to each host address of its family', () => {
    expect(dialableAddresses(['/ip4/0.0.0.0/tcp/4710'], hosts)).toEqual([
      '/ip4/192.0.2.1/tcp/4710',
      '/ip4/192.0.2.2/tcp/4710',
    ]);
    expect(dialableAddresses(['/ip6/::/tcp/4711'], hosts)).toEqual(['/ip6/2001:db8::1/tcp/4711']);
  });

  it('keep an explicit listening address unchanged, even on loopback', () => {
    const given = ['/ip4/127.0.0.1/tcp/4710', '/ip6/::1/tcp/4710', '/dns4/a.example/tcp/4710'];
    expect(dialableAddresses(given, hosts)).toEqual(given);
  });

  it('have the port that the kernel chose for port 0', () => {
    const listening = ['/ip6/::1/tcp/7/p2p/K', '/ip4/127.0.0.1/tcp/40123/p2p/K'];
    expect(dialableAddresses(['/ip4/0.0.0.0/tcp/0'], ['192.0.2.1'], listening)).toEqual([
      '/ip4/192.0.2.1/tcp/40123',
    ]);
  });

  it('are empty if the host has no address of the listening family', () => {
    expect(dialableAddresses(['/ip6/::/tcp/4710'], ['192.0.2.1'])).toEqual([]);
  });
});

/** A host whose uplink is eth0; eth1 has hardware, docker0 belongs to containers. */
const interfaces: Interfaces = {
  isUplink: (name) => name === 'eth0',
  isForContainers: (name) => name.startsWith('docker'),
  hasHardware: (name) => name === 'eth0' || name === 'eth1',
  isTransient: (address) => address.endsWith(':dead'),
};
const pools = ['10.244.0.0/20', '192.168.7.0/24'].map(
  (prefix) => ({ name: 'p', prefix, blockLength: 26, subnet: 'pool' }) as const,
);

function told(found: Readonly<Record<string, readonly string[]>>): readonly string[] {
  const infoOf = (address: string) =>
    ({ address, internal: address.startsWith('127.') }) as NetworkInterfaceInfo;
  const infos = Object.entries(found).map(([name, all]) => [name, all.map(infoOf)]);
  return hostAddresses(pools, interfaces, Object.fromEntries(infos));
}

describe('the addresses that a host announces', () => {
  it('omit loopback, link-local, container bridge and pod addresses', () => {
    const found = {
      lo: ['127.0.0.1'],
      docker0: ['172.17.0.1'],
      pods: ['10.244.0.1'],
      wg0: ['10.9.0.1'],
      eth0: ['fe80::1%eth0', '169.254.1.1', '192.0.2.1'],
    };
    expect(told(found)).toEqual(['192.0.2.1', '10.9.0.1']);
  });

  it('list temporary and deprecated addresses last', () => {
    const found = { eth0: ['2001:db8::dead', '2001:db8::1'], eth1: ['2001:db8:1::1'] };
    expect(told(found)).toEqual(['2001:db8::1', '2001:db8:1::1', '2001:db8::dead']);
  });

  it("include an address inside a pool if that pool is the hosts' network", () => {
    expect(told({ eth0: ['10.0.2.15'], eth1: ['192.168.7.3'] })).toEqual([
      '10.0.2.15',
      '192.168.7.3',
    ]);
    expect(told({ net0: ['192.168.7.3', '2001:db8::1'] })).toEqual(['192.168.7.3', '2001:db8::1']);
  });

  it("omit the pods' gateway, even on the uplink", () => {
    expect(told({ eth0: ['192.0.2.1', '10.244.0.1'] })).toEqual(['192.0.2.1']);
    expect(told({ eth0: ['192.0.2.1'], eth1: ['192.168.7.1', '2001:db8::1'] })).toContain(
      '192.168.7.1',
    );
  });

  it("are limited in number, with the uplink's first", () => {
    const many = Array.from({ length: 40 }, (_, at) => `10.9.${at}.1`);
    const all = told({ net1: many, eth0: ['192.0.2.1'] });
    expect(all).toHaveLength(maxAnnouncedAddresses);
    expect(all[0]).toBe('192.0.2.1');
  });

  it('are valid, and neither loopback nor link-local, on the machine that runs the test', () => {
    for (const address of hostAddresses()) {
      expect(isIP(address), address).not.toBe(0);
      expect(address).not.toMatch(/^(127\.|::1$|fe80:|169\.254\.|.*%)/);
    }
  });
});
