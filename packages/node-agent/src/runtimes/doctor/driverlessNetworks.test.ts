import { must, ok } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { parsePools } from '../../cli/commands/init.ts';
import { FakeHost } from '../../cli/commands/up/testHost.ts';
import { gatherDriverlessNetworks } from './driverlessNetworks.ts';

const network = {
  Id: '0123456789abcdef',
  Name: 'plain',
  Driver: 'bridge',
  IPAM: { Driver: 'default', Config: [{ Subnet: '10.22.7.0/24' }] },
};

/** The remedy for a network without the driver in this host's range, which these bridges have. */
async function remedyBeside(...bridges: string[]) {
  const host = new FakeHost();
  host.state.ranges = ['10.22.7.0/24'];
  host.callDocker = async (path) => ok((path === '/networks' ? [network] : []) as never);
  const rows = bridges.map((name) => `${name}\t0007160A\t00000000\t0001\t0\t0\t0\t00FFFFFF\n`);
  host.write('/proc/net/route', rows.join(''));
  const pools = must(parsePools(['default=10.22.0.0/16,block=24,subnet=block']));
  const facts = { runtimes: [{ id: 'docker' }], overlaps: [], pools, tunnelMtu: 1450 };
  const [found] = await gatherDriverlessNetworks(facts as never, host);
  return found?.remedy;
}

it("a network in the host's range gets the driver, and the tunnel's MTU", async () => {
  expect(await remedyBeside('br-0123456789ab')).toContain(
    '--ipam-driver hedgerow --subnet 10.22.7.0/24 -o com.docker.network.driver.mtu=1450',
  );
});

it('it must leave the pool if another bridge has the range too', async () => {
  expect(await remedyBeside('br-0123456789ab', 'cni0')).toContain('a CIDR outside the pools');
});
