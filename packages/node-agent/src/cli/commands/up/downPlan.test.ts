// The plan of `down` and its steps, on a fake host.

import { must, ok, refuse } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { beforeEach, expect, it } from 'vitest';
import { tunnelDeviceName } from '../../../containers/networks/localNetwork.ts';
import { gatherDownFacts } from './facts.ts';
import {
  down,
  downPlan,
  FakeHost,
  hostThatIsUp,
  linesOf,
  refusalOf,
  run,
  token,
  upPlan,
} from './testHost.ts';

let host: FakeHost;
beforeEach(async () => {
  host = await hostThatIsUp({ token });
});

it('down plans without changing the host', async () => {
  host.changesLeft = 0;
  expect(linesOf(await downPlan(host))).toEqual([
    'Remove the Podman network hedgerow',
    'Remove the Docker network hedgerow',
    'Leave the cluster permanently, after the address cooldown (30 s by default). The cluster continues with 2 hosts',
    'Stop the agent and hedgerow-dns if it runs, remove the routes and firewall rules, and move the state and keys to /var/lib/hedgerow/down-12345678',
    expect.stringContaining('unless you edited them:\n       /etc/hedgerow/up.yaml\n'),
  ]);
});

it('down undoes up, and has nothing to do when repeated', async () => {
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

it('down refuses while a container runs, even one that started after the plan', async () => {
  const plan = must(await downPlan(host));
  host.state.containers = ['web'];
  expect(refusalOf(await downPlan(host))).toMatch(/^in-use.*web/);
  expect(refusalOf(await run(host, plan))).toMatch(/^in-use.*web/);
  expect(host.state.hasRouting).toBe(true);
});

it('down requires --release-durable with the exact number of durable addresses', async () => {
  host.state.durable = 2;
  for (const request of [{}, { releaseDurable: 1 }, { releaseDurable: 3 }])
    expect(refusalOf(await downPlan(host, request))).toContain('--release-durable 2');
  expect(linesOf(await downPlan(host, { releaseDurable: 2 })).join()).toContain(
    'release 2 durable',
  );
});

it('down transfers durable addresses to another member, unless --force or --release-durable is given', async () => {
  host.state.durable = 2;
  host.state.keepsDurable = true;
  expect(linesOf(await downPlan(host, {})).join()).toContain('pass 2 durable addresses to');
  for (const request of [{ force: true }, { releaseDurable: 1 }])
    expect(refusalOf(await downPlan(host, request))).toContain('--release-durable 2');
});

it('on a forgotten node, down neither leaves nor asks about durable addresses', async () => {
  host.state.durable = 2;
  host.state.member &&= { ...host.state.member, end: 'forgotten' };
  must(await down(host));
  expect(host.state.history).toEqual(['join', 'archive']);
});

it('down starts a stopped agent in order to leave', async () => {
  host.state.agent = undefined;
  must(await down(host));
  expect(host.out.join()).toContain('If the stopped agent knows no other host');
  expect(host.state.history).toContain('leave');
});

it('down does not mistake a node that has just joined for the last member', async () => {
  host.state.peers = 0;
  host.node.waitUntilReady = async () => ok(Object.assign(host.state, { peers: 1 }));
  must(await down(host));
  expect(host.state.history).toContain('leave');
});

it('without systemd, down of the last node completes after the user has stopped the agent', async () => {
  host.state.peers = 0;
  host.remove('/run/systemd/system');
  expect(refusalOf(await down(host))).toMatch(/^agent-runs/);
  host.state.agent = undefined;
  must(await down(host));
  expect(host.state.member).toBeUndefined();
});

it("down keeps the user's edits and networks, and the plugins that these networks use", async () => {
  host.write('/etc/hedgerow/up.yaml', 'zone: a');
  host.write('/etc/cni/net.d/a.conf', '{"name":"portmap","type":"ptp"}');
  host.state.networks.podman = [{ name: 'hedgerow', driver: 'hedgerow' }];
  expect(linesOf(await downPlan(host)).join()).not.toContain('Podman');
  must(await down(host));
  expect(host.list('/etc/hedgerow')).toEqual(['up.yaml']);
  expect(host.list('/opt/cni/bin')).toEqual(['ptp']);
});

it('down warns of networks that it cannot inspect, and keeps the plugins', async () => {
  host.failing = 'docker';
  host.write('/etc/cni/net.d/a.conf', '{');
  must(await down(host));
  expect(host.err.join()).toMatch(/Docker network may remain.*plugins stay/);
  expect(host.list('/opt/cni/bin')).toHaveLength(5);
});

it('down refuses before any change if the node could not finish leaving', async () => {
  host.node.checkLeave = async () => refuse('cannot-leave', '');
  host.changesLeft = 0;
  expect(refusalOf(await downPlan(host))).toMatch(/^cannot-leave/);
});

it.each([
  ['cannot-leave', undefined],
  ['agent-down', 'systemctl start'],
])(
  'down removes nothing if it starts a stopped agent and then fails with %s',
  async (code, failing) => {
    host.node.checkLeave = async () => refuse('cannot-leave', '');
    host.state.agent = undefined;
    host.failing = failing;
    const { networks, files } = structuredClone(host.state);
    expect(refusalOf(await down(host))).toContain(code);
    expect(host.state).toMatchObject({ networks, files, history: ['join'] });
  },
);

it('down --force cleans up without leaving, and a later up chooses another pool', async () => {
  host = await hostThatIsUp();
  host.state.peers = 1;
  host.node.checkLeave = async () => refuse('cannot-leave', '');
  must(await down(host, { force: true }));
  expect(host.state).toMatchObject({ history: ['found', 'archive'], hasRouting: false });
  expect(linesOf(await upPlan(host))[0]).toContain('10.245.0.0/16');
});

it('down refuses --force while any address may be live', async () => {
  const forced = async (): Promise<string> => refusalOf(await downPlan(host, { force: true }));
  host.state.durable = 1;
  expect(await forced()).toContain('--force --release-durable 1');
  host.containerAddresses = async () =>
    ['172.17.0.2', '10.50.0.9'].map((text) => must(parseAddress(text)));
  expect(await forced()).toContain('addresses: 10.50.0.9.');
  host.state.containers = ['web'];
  expect(await forced()).toContain('addresses: web.');
});

it.each(['cluster-a', ''])(
  'down needs --force for a damaged database with the cluster id %j',
  async (network) => {
    host.state.agent = undefined;
    host.node.lastMember = async () => refuse('storage-corrupt', 'The database is damaged.');
    host.node.damagedMember = () => ({ member: 'member-12345678', network });
    expect(refusalOf(await gatherDownFacts(host, []))).toContain('hedgerow down --force');
    must(await down(host, { force: true }));
    expect(host.state).toMatchObject({ history: ['join', 'archive'], hasRouting: network === '' });
    expect(host.err.join().includes('cluster id was lost')).toBe(network === '');
  },
);

it.each([false, true])(
  'down refuses before any change while stopped containers remain, and names them (force: %s)',
  async (force) => {
    host.state.stopped = { docker: ['web'], podman: ['db'] };
    host.changesLeft = 0;
    expect(refusalOf(await downPlan(host, { force }))).toMatch(
      /^in-use.*web: run "docker rm.*db: run "podman rm/s,
    );
  },
);

it('down does not warn of missing CNI plugins', async () => {
  host.remove('/usr/lib/cni/loopback');
  host.remove('/opt/cni/bin/loopback');
  expect(must(await upPlan(host)).notices.join()).toContain('plugins are missing');
  expect(must(await downPlan(host)).notices).toEqual([]);
});

it("down removes firewalld's backups of the cluster's zone, and no others", async () => {
  const backup = `/etc/firewalld/zones/${tunnelDeviceName('cluster-a')}.xml.old`;
  host.write(backup, '');
  host.write('/etc/firewalld/zones/public.xml.old', '');
  host.state.programs.add('firewall-cmd');
  must(await down(host));
  expect(host.list('/etc/firewalld/zones')).toEqual(['public.xml.old']);
});

it("down names the saved rulesets that have this cluster's rules, and no others", async () => {
  host.write('/etc/nftables.conf', 'include "/etc/nftables.d/*"');
  host.write('/etc/nftables.d/saved', `table inet ${tunnelDeviceName('cluster-a')}_dns {}`);
  host.write('/etc/iptables/rules.v4', `:${tunnelDeviceName('cluster-a')}-pools - [0:0]`);
  host.write('/etc/iptables/rules.v6', `:${tunnelDeviceName('another')}-pools - [0:0]`);
  must(await down(host));
  const named = host.err.flatMap((line) => /^warning: (\S+) has a copy/.exec(line)?.[1] ?? []);
  expect(named.toSorted()).toEqual(['/etc/iptables/rules.v4', '/etc/nftables.d/saved']);
});
