/** Networks as Docker's API describes them, among them ipvlan, which not every kernel has. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { formatPrefix } from '@hedgerow/core/address';
import { checkAttachment } from '@hedgerow/core/internal/claims';
import { expect, it, onTestFinished } from 'vitest';
import { readNetwork } from '../../runtimes/docker/engine.ts';
import { leaseFromEndpoint } from './dockerSource.ts';

async function read(config: readonly object[], Containers: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-engine-'));
  const body = JSON.stringify({ Id: 'n', IPAM: { Driver: 'default', Config: config }, Containers });
  const server = createServer((_, response) => response.end(body));
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true, force: true });
  });
  await new Promise<void>((resolve) => server.listen(join(folder, 'sock'), resolve));
  return readNetwork(join(folder, 'sock'), 'old');
}

const Subnet = '192.0.2.0/24';

it.each([
  [{ Subnet }, Subnet, ['192.0.2.1']],
  [{ Subnet: '192.0.2.7/24' }, Subnet, ['192.0.2.1']],
  [{ Subnet, IPRange: '192.0.2.64/26' }, '192.0.2.64/26', ['192.0.2.64']],
  [{ Subnet: 'fd00::/64', Gateway: 'fd00::9/64' }, 'fd00::/64', ['fd00::9']],
  [
    { Subnet, Gateway: '192.0.2.254', AuxiliaryAddresses: { printer: '192.0.2.5' } },
    Subnet,
    ['192.0.2.254', '192.0.2.5'],
  ],
])(
  'a Docker network with %j is read as allocating in %s and reserving %j',
  async (config, space, reserved) => {
    const network = must(await read([config]));
    expect(network?.space.map(formatPrefix)).toEqual([space]);
    expect(network?.reserved).toEqual(reserved);
  },
);

it('the import identifies a Docker endpoint without a MAC address by its container id', async () => {
  const endpoint = { Name: 'web', MacAddress: '', IPv4Address: '192.0.2.1/24', IPv6Address: '' };
  const network = must(await read([{ Subnet }], { c41f: endpoint }));
  const [foreign] = network?.endpoints.map(leaseFromEndpoint) ?? [];
  expect(foreign).toMatchObject({ address: '192.0.2.1', container: 'c41f', name: 'web' });
  const attachment = { network: 'docker', containerId: 'c41f', ifname: foreign?.interface ?? '' };
  expect(checkAttachment(attachment).ok).toBe(true);
  expect(network?.reserved).toEqual([]);
});

it('the import refuses a Docker network whose subnet it cannot parse', async () => {
  expect(await read([{ Subnet: 'lan' }])).toMatchObject({ ok: false, error: { code: 'engine' } });
});
