// `up` in a pool that gives each host a range.
import { must } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { runtimesLeftOut } from '../../../runtimes/setup/steps.ts';
import { gatherUpFacts } from './facts.ts';
import { FakeHost, refusalOf, up } from './testHost.ts';

const request = { pools: ['default=10.22.0.0/16,block=24,subnet=block'] };
const routeOfFirstRange = 'cni0\t0007160A\t00000000\t0001\t0\t0\t0\t00FFFFFF\n';

function hostWithRanges(...ranges: string[]): FakeHost {
  const host = new FakeHost();
  host.state.ranges = ranges;
  return host;
}

function addBridgeFile(host: FakeHost, ipam: object): void {
  const network = { name: 'mine', type: 'bridge', isGateway: true };
  const text = JSON.stringify({ ...network, ipam: { type: 'hedgerow-ipam', ...ipam } });
  host.write('/etc/cni/net.d/10-mine.conf', text);
}

const withSubnet = (Subnet: string) => [{ IPAM: { Config: [{ Subnet }] } }];
const leftOut = async (host: FakeHost): Promise<readonly string[]> =>
  runtimesLeftOut(host, must(await gatherUpFacts(host, [])).runtimes);

it("Docker's network gets this host's range, beside a bridge file of another pool", async () => {
  const host = hostWithRanges('10.22.7.0/24');
  addBridgeFile(host, { subnet: '10.23.0.0/16' });
  must(await up(host, request));
  host.write('/proc/net/route', routeOfFirstRange.replace('cni0', 'hedgerow0'));
  must(await up(host));
  expect(host.state.networks.docker).toMatchObject(withSubnet('10.22.7.0/24'));
  expect(await leftOut(host)).toEqual([]);
});

it.each<[string, (host: FakeHost) => unknown]>([
  ['a bridge has the range', (host) => host.write('/proc/net/route', routeOfFirstRange)],
  ['a bridge file names the pool', (host) => addBridgeFile(host, { subnet: '10.22.0.0/16' })],
  ['a bridge file uses the default pool', (host) => addBridgeFile(host, {})],
])('Docker alone is skipped if %s', async (_, prepare) => {
  const host = hostWithRanges('10.22.7.0/24');
  prepare(host);
  must(await up(host, request));
  expect(host.err.join()).toMatch(/Docker is skipped, .*10\.22\.7\.0\/24 .* the bridge cni0/);
  expect(host.state.networks).toMatchObject({ docker: [], podman: [{ name: 'hedgerow' }] });
  expect(await leftOut(host)).toEqual(['docker']);
});

it('Docker gets the second range of a host whose first has a bridge', async () => {
  const host = hostWithRanges('10.22.7.0/24', '10.22.8.0/24');
  host.write('/proc/net/route', routeOfFirstRange);
  must(await up(host, request));
  expect(host.state.networks.docker).toMatchObject(withSubnet('10.22.8.0/24'));
});

it('a host without a range gets no Docker network', async () => {
  const host = hostWithRanges();
  expect(refusalOf(await up(host, request))).toContain('needs a range of pool default');
  expect(host.state.networks.docker).toEqual([]);
});

it("a Docker network in the host's former range is refused until it is removed", async () => {
  const host = hostWithRanges('10.22.7.0/24');
  must(await up(host, request));
  host.state.ranges = ['10.22.9.0/24'];
  expect(refusalOf(await up(host))).toMatch(/range is 10\.22\.9\.0\/24.*network rm hedgerow/);
  must(await host.exec('docker', 'network', 'rm', 'hedgerow'));
  must(await up(host));
  expect(host.state.networks.docker).toMatchObject(withSubnet('10.22.9.0/24'));
});
