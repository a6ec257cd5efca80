// The plan of `down` and its steps, on a fake host.
import { must, ok } from '@hedgerow/core';
import { beforeEach, expect, it } from 'vitest';
import {
  down,
  downPlan,
  FakeHost,
  hostThatIsUp,
  linesOf,
  refusalOf,
  run,
  token,
} from './testHost.ts';

let host: FakeHost;
beforeEach(async () => {
  host = await hostThatIsUp({ token });
});

it('plans without changing the host', async () => {
  host.changesLeft = 0;
  expect(linesOf(await downPlan(host))).toEqual([
    'Remove the Docker network hedgerow',
    'Remove the Podman network hedgerow',
    'Leave the cluster permanently, after the address cooldown (30 s by default). The cluster continues with 2 nodes',
    'Stop the agent, remove its routes and firewall rules, and move its state and keys to /var/lib/hedgerow/down-12345678',
    expect.stringContaining('unless you edited them:\n       /etc/hedgerow/up.yaml\n'),
  ]);
});

it('undoes up, and then has nothing to do', async () => {
  must(await down(host));
  const { files, networks, rules, routes } = new FakeHost().state;
  expect(host.state.files).toEqual(files);
  expect(host.state).toMatchObject({
    networks,
    rules,
    routes,
    history: ['join', 'leave', 'archive'],
  });
  expect(must(await down(host))).toBe('empty');
});

it('refuses a container, also one that starts after the plan', async () => {
  const plan = must(await downPlan(host));
  host.state.containers = ['web'];
  expect(refusalOf(await downPlan(host))).toMatch(/^in-use.*web/);
  expect(refusalOf(await run(host, plan))).toMatch(/^in-use.*web/);
  expect(host.state.hasRouting).toBe(true);
});

it('needs the exact number of durable addresses', async () => {
  host.state.durable = 2;
  for (const request of [{}, { releaseDurable: 1 }, { releaseDurable: 3 }])
    expect(refusalOf(await downPlan(host, request))).toContain('--release-durable 2');
  expect(linesOf(await downPlan(host, { releaseDurable: 2 })).join()).toContain(
    'release 2 durable',
  );
});

it('neither leaves nor asks about durable addresses on a forgotten node', async () => {
  host.state.durable = 2;
  host.state.member &&= { ...host.state.member, end: 'forgotten' };
  must(await down(host));
  expect(host.state.history).toEqual(['join', 'archive']);
});

it('starts a stopped agent in order to leave', async () => {
  host.state.agent = undefined;
  must(await down(host));
  expect(host.out.join()).toContain('If the stopped agent knows no other node');
  expect(host.state.history).toContain('leave');
});

it('does not mistake a node that has just joined for the last', async () => {
  host.state.peers = 0;
  host.node.waitUntilReady = async () => ok(Object.assign(host.state, { peers: 1 }));
  must(await down(host));
  expect(host.state.history).toContain('leave');
});

it('ends the last node in two runs without systemd', async () => {
  host.state.peers = 0;
  host.remove('/run/systemd/system');
  expect(refusalOf(await down(host))).toMatch(/^agent-runs/);
  host.state.agent = undefined;
  must(await down(host));
  expect(host.state.member).toBeUndefined();
});

it("keeps the user's edits and networks, and the plugins that these call", async () => {
  host.write('/etc/hedgerow/up.yaml', 'zone: a');
  host.write('/etc/cni/net.d/a.conf', '{"name":"portmap","type":"ptp"}');
  host.state.networks.podman = [{ name: 'hedgerow', driver: 'hedgerow' }];
  expect(linesOf(await downPlan(host)).join()).not.toContain('Podman');
  must(await down(host));
  expect(host.list('/etc/hedgerow')).toEqual(['up.yaml']);
  expect(host.list('/opt/cni/bin')).toEqual(['ptp']);
});

it('warns of what it cannot inspect, and keeps the plugins', async () => {
  host.failing = 'docker';
  host.write('/etc/cni/net.d/a.conf', '{');
  must(await down(host));
  expect(host.err.join()).toMatch(/Docker network may remain.*plugins stay/);
  expect(host.list('/opt/cni/bin')).toHaveLength(4);
});
