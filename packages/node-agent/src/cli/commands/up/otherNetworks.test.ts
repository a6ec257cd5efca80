import { must, ok, refuse } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { gatherRuntimes } from '../../doctor/runtimes.ts';
import { type FakeHost, hostThatIsUp, up } from './testHost.ts';

const pools = ['default=10.1.0.0/16', 'back=10.2.0.0/16'];
const bridge = (Name: string, Subnet: string): object => ({
  Name,
  Driver: 'bridge',
  IPAM: { Driver: 'hedgerow', Config: [{ Subnet }] },
});

it.each([
  ['another pool', '10.2.0.0/16', ['mine', 'hedgerow']],
  ['its pool', '10.1.0.0/16', ['mine']],
])("after a prune, up finds a network of the user's on %s", async (_name, subnet, names) => {
  const host = await hostThatIsUp({ pools });
  host.state.networks.docker = [bridge('mine', subnet)];
  const [docker] = await gatherRuntimes(host, host.state.pools);
  expect(docker?.hasNetwork).toBe(names.length === 1);
  must(await up(host));
  expect(host.state.networks.docker).toMatchObject(names.map((Name) => ({ Name })));
});

it('keeps an isolated pool out of the networks of up', async () => {
  const host = await hostThatIsUp({ pools: [...pools, 'back6=fd00:2::/64,isolated=true'] });
  expect(JSON.stringify(host.state.networks.podman)).toContain('"--opt=pools=default"');
});

const settings = { Aliases: ['db'], IPAMConfig: { IPv4Address: '10.1.9.9' } };
const mac = '02:00:00:00:00:09';

/** Gives Docker containers on a removed network, and returns the requests that change something. */
function withStoppedContainers(host: FakeHost, Version: string): readonly unknown[] {
  const container = (Id: string, State: string, NetworkID: string): object => ({
    Id,
    State,
    Names: [`/${Id}`],
    NetworkSettings: { Networks: { hedgerow: { NetworkID } } },
  });
  const replies: Record<string, unknown> = {
    '/version': { Version },
    '/networks': [{ Id: 'new', Name: 'hedgerow', IPAM: { Driver: 'hedgerow' } }],
    '/containers/json?all=1': [
      container('broken', 'exited', 'old'),
      container('db', 'exited', 'old'),
      container('current', 'exited', 'new'),
      container('unstarted', 'created', ''),
    ],
    [`${Version.startsWith('29') ? '/v1.51' : ''}/containers/db/json`]: {
      Config: { MacAddress: mac },
      HostConfig: { NetworkMode: 'hedgerow' },
      NetworkSettings: { Networks: { hedgerow: { ...settings, NetworkID: 'old' } } },
    },
  };
  const changes: unknown[] = [];
  host.callDocker = async (path, body) => {
    if (body) changes.push([path, body]);
    return body || path in replies ? ok(replies[path] as never) : refuse('engine', 'damaged');
  };
  return changes;
}

it.each([
  ['24.0.9', false],
  ['26.1.5', true],
  ['29.1.0', false],
])('reconnects stopped containers of Docker %s with their settings', async (version, losesMac) => {
  const host = await hostThatIsUp();
  const changes = withStoppedContainers(host, version);
  const [docker] = await gatherRuntimes(host, host.state.pools);
  expect(docker?.disconnected).toEqual(['broken', 'db']);
  must(await up(host));
  const EndpointConfig = { ...settings, MacAddress: mac };
  expect(changes).toEqual([['/networks/hedgerow/connect', { Container: 'db', EndpointConfig }]]);
  expect(host.err.join()).toContain('cannot reconnect the stopped container broken');
  expect(host.err.join().includes(`drops the MAC address ${mac}`)).toBe(losesMac);
});
