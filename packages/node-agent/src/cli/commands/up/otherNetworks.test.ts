import { must, ok, refuse } from '@hedgerow/core';
import { expect, it, vi } from 'vitest';
import { gatherRuntimes } from '../../../runtimes/doctor/runtimes.ts';
import { findDocker } from '../../../runtimes/setup/docker.ts';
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
])(
  "after a prune, up recreates its Docker network unless the user has one on its pool (the user's is on %s)",
  async (_name, subnet, names) => {
    const host = await hostThatIsUp({ pools });
    host.state.networks.docker = [bridge('mine', subnet)];
    const [docker] = await gatherRuntimes(host, host.state.pools);
    expect(docker?.hasNetwork).toBe(names.length === 1);
    must(await up(host));
    expect(host.state.networks.docker).toMatchObject(names.map((Name) => ({ Name })));
  },
);

it('up leaves an isolated pool out of the networks that it creates', async () => {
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
])(
  'up reconnects stopped containers to its network with their settings, on Docker %s',
  async (version, losesMac) => {
    const host = await hostThatIsUp();
    const changes = withStoppedContainers(host, version);
    const [docker] = await gatherRuntimes(host, host.state.pools);
    expect(docker?.disconnected).toEqual(['broken', 'db']);
    must(await up(host));
    const EndpointConfig = { ...settings, MacAddress: mac };
    expect(changes).toEqual([['/networks/hedgerow/connect', { Container: 'db', EndpointConfig }]]);
    expect(host.err.join()).toContain('cannot reconnect the stopped container broken');
    expect(host.err.join().includes(`drops the MAC address ${mac}`)).toBe(losesMac);
  },
);

const [formerId, currentId] = ['a'.repeat(64), 'b'.repeat(64)];
const current = { Id: currentId, ...bridge('hedgerow', '10.1.0.0/16') };
const placeholder = {
  Name: formerId,
  ConfigOnly: true,
  Labels: { 'hedgerow.placeholder': 'true' },
};

/** A stopped container whose network mode is an id, as Compose before 2.30 creates it. `ids` are its endpoints' network ids. */
function ofCompose(name: string, ids: Record<string, string>, NetworkMode = formerId): object {
  const endpoints = Object.entries(ids).map(([network, NetworkID]) => [network, { NetworkID }]);
  return {
    Id: name,
    Names: [`/${name}`],
    State: 'exited',
    Config: {},
    HostConfig: { NetworkMode },
    NetworkSettings: { Networks: Object.fromEntries(endpoints) },
  };
}

/** Gives Docker these networks and containers, and returns the requests that change something. */
function withDocker(host: FakeHost, networks: object[], containers: object[]): readonly unknown[] {
  const replies: Record<string, unknown> = {
    '/version': { Version: '26.1.5' },
    '/networks': networks,
    '/containers/json?all=1': containers,
    '/containers/db/json': containers[0],
  };
  const changes: unknown[] = [];
  host.callDocker = async (path, body) => {
    if (path === host.failing) return refuse('engine', 'refused');
    if (body) changes.push([path, body]);
    return ok(replies[path] as never);
  };
  return changes;
}

it("up creates one placeholder Docker network for stopped containers that refer to a removed network's id", async () => {
  const host = await hostThatIsUp();
  const containers = [
    ofCompose('db', { hedgerow: formerId }),
    ofCompose('unstarted', { hedgerow: '' }),
    ofCompose('current', { hedgerow: currentId }, currentId),
    ofCompose('foreign', { other: 'c'.repeat(64), hedgerow: currentId }, 'c'.repeat(64)),
  ];
  const changes = withDocker(host, [current], containers);
  const [docker] = await gatherRuntimes(host, host.state.pools);
  expect(docker?.disconnected).toEqual(['db', 'unstarted']);
  must(await up(host));
  expect(changes).toEqual([
    ['/networks/hedgerow/connect', { Container: 'db', EndpointConfig: {} }],
    ['/networks/create', placeholder],
  ]);
  expect(host.err.join()).toContain('note: reconnected the stopped container unstarted');
});

it('up reports a container as not reconnected if Docker refuses the placeholder network', async () => {
  const host = await hostThatIsUp();
  withDocker(host, [current], [ofCompose('db', { hedgerow: formerId })]);
  host.failing = '/networks/create';
  must(await up(host));
  expect(host.err.join()).toContain('cannot reconnect the stopped container db');
  expect(host.err.join()).not.toContain('note: reconnected');
});

it.each([
  [
    'keeps a placeholder Docker network that a container needs',
    [ofCompose('db', { hedgerow: '' })],
    0,
  ],
  ['removes a placeholder Docker network that no container needs', [], 1],
])('up %s', async (_name, containers, removals) => {
  const host = await hostThatIsUp();
  const changes = withDocker(host, [current, placeholder], containers);
  const exec = vi.spyOn(host, 'exec');
  must(await up(host));
  expect(changes).toEqual([]);
  expect(exec.mock.calls.filter((call) => call.includes(formerId))).toHaveLength(removals);
});

it('removing the Docker network of up also removes the placeholder networks', async () => {
  const host = await hostThatIsUp();
  host.state.networks.docker.push({ ...placeholder, IPAM: { Driver: 'default' } });
  const exec = vi.spyOn(host, 'exec');
  const [docker] = await findDocker(host, []);
  await docker?.remove?.(host);
  expect(exec).toHaveBeenLastCalledWith('docker', 'network', 'rm', 'hedgerow', formerId);
});

it.each([
  ['no second pool', pools.slice(0, 1), undefined],
  ['a pool of its name', [...pools, 'more=10.3.0.0/16'], '10.2.0.0/16'],
  ['one vacant pool', ['default=10.1.0.0/16', 'more=10.3.0.0/16'], '10.3.0.0/16'],
  ['two vacant pools', ['default=10.1.0.0/16', 'a=10.3.0.0/16', 'b=10.4.0.0/16'], 'CIDR'],
])(
  "doctor infers the subnet, if any, of a user's removed Docker network in a cluster with %s",
  async (_name, pools, subnet) => {
    const host = await hostThatIsUp({ pools });
    withDocker(host, [], [ofCompose('store', { back: formerId, hedgerow: currentId })]);
    const [docker] = await gatherRuntimes(host, host.state.pools);
    const expected = subnet ? [{ network: 'back', containers: ['store'], subnet }] : [];
    expect(docker?.removedNetworks).toEqual(expected);
  },
);
