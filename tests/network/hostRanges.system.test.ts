// Hosts with plain bridge networks, in pools that give each host a range: a /24 on one bridge, and a /22 and a /64 on another.

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type MapReport, must } from '@hedgerow/node-agent';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createLan, type Lan } from '../support/namespaces.ts';
import { writePatchedBuild } from '../support/patchedBuild.ts';
import { requires } from '../support/requires.ts';
import { isSoak, sample } from '../support/sample.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShellHost, lastLine, type ShellHost } from './shellHost.ts';

const needs = { root: true, netns: true, binaries: ['ping', 'bridge', 'iptables', 'nft'] };
/** The settings that `up` writes, and a short heartbeat. */
const config =
  'routes: vxlan\nforwarding: "on"\noffline-blocks: auto\npin-blocks: "on"\nheartbeat: 1s\n';
/** Replaces the ten minutes after which an empty block is withdrawn. Six of these stand for an hour. */
const withdrawAfterMs = 500;

const subnetsByBridge = { cni0: ['10.24.0.0/16'], cni1: ['10.22.0.0/16', 'fd00:22::/48'] };
type Bridge = keyof typeof subnetsByBridge;
const bridges = ['cni0', 'cni1'] as const;

const cleanup = createCleanup();
let lan: Lan;
let home: string;
let program: string;
let token: string;
const hosts: ShellHost[] = [];
/** The addresses of each host's containers, with their prefix lengths. */
const addresses = new Map<ShellHost, readonly string[]>();
/** The lines of `rangesInMap` once each host has its ranges. */
let ranges: readonly string[];

async function addHost(name: string): Promise<ShellHost> {
  const lanHost = await lan.addHost(name, `192.0.2.${hosts.length + 1}`);
  const host = await createShellHost(cleanup, home, lanHost, { name, config });
  for (const bridge of bridges) {
    const subnets = subnetsByBridge[bridge];
    const ipam = {
      type: 'hedgerow-ipam',
      ranges: subnets.map((subnet) => [{ subnet }]),
      routes: subnets.map((dst) => ({ dst })),
    };
    const network = {
      cniVersion: '1.0.0',
      name: bridge,
      type: 'bridge',
      bridge,
      isGateway: true,
      ipam,
    };
    await host.host.write(`/etc/${bridge}.conf`, JSON.stringify(network));
  }
  if (hosts.length > 0) await host.type(`hedgerow join ${token} --wait 50s`);
  else
    token = lastLine(
      (await host.type('hedgerow init --pool small=10.24.0.0/16,block=24,subnet=block,cooldown=0s'))
        .stdout,
    );
  hosts.push(host);
  await startAgent(host);
  return host;
}

async function startAgent({ start, type }: ShellHost, flags = ''): Promise<void> {
  start(`${program} agent ${flags}`);
  await type('hedgerow status --wait ready');
}

/** The command that calls a plugin for a container whose namespace has the name of its bridge. */
function call(verb: string, plugin: string, bridge: Bridge, container: string = bridge): string {
  const variables = `CNI_COMMAND=${verb} CNI_CONTAINERID=${container} CNI_IFNAME=eth0 CNI_NETNS=/run/netns/${bridge}`;
  return `${variables} CNI_PATH=$PWD/dist/bin:/usr/lib/cni ${plugin} </etc/${bridge}.conf`;
}

/** Starts one container on each bridge. */
async function startContainers(host: ShellHost): Promise<void> {
  await until('the host knows all pools', () => host.type('hedgerow pool ls | grep wide6'));
  const found: string[] = [];
  for (const bridge of bridges) {
    const { stdout } = await host.type(
      `ip netns add ${bridge} && ip -n ${bridge} link set lo up && ${call('ADD', '/usr/lib/cni/bridge', bridge)}`,
    );
    found.push(...JSON.parse(stdout).ips.map(({ address }: { address: string }) => address));
  }
  addresses.set(host, found);
}

/** Lets the host open a second /24, so that the first would count as spare if it were no range. */
async function openSecondRange(host: ShellHost): Promise<void> {
  const own = addresses.get(host)?.[0]?.replace(/\d+\/24/, '0/24');
  const ipam = { type: 'hedgerow-ipam', pools: ['small'], exclude: [own] };
  await host.host.write(
    '/etc/other.conf',
    JSON.stringify({ cniVersion: '1.0.0', name: 'other', ipam }),
  );
  for (const verb of ['ADD', 'DEL'])
    await host.type(call(verb, 'hedgerow-ipam', 'cni0').replace('cni0.conf', 'other.conf'));
}

async function stopContainers(host: ShellHost): Promise<void> {
  for (const bridge of bridges)
    await host.type(`${call('DEL', '/usr/lib/cni/bridge', bridge)} && ip netns del ${bridge}`);
}

/** Tells the first host which members are cordoned, as the manager on Kubernetes does. */
async function cordon(members: readonly string[]): Promise<void> {
  const body = { draining: members, cordoned: members, deleted: [] };
  must(await callAgent(join(home, 'alder'), 'POST /v1/drains', body));
}

async function rangesInMap({ type }: ShellHost): Promise<readonly string[]> {
  const { pools }: MapReport = JSON.parse((await type('hedgerow map --json')).stdout);
  return pools
    .flatMap((pool) => pool.ranges ?? [])
    .map(({ name, prefix }) => `${name} ${prefix}`)
    .sort();
}

/** Checks that this host's containers reach all others, and that its map has the ranges that it had. */
async function expectUnchanged(from: ShellHost): Promise<void> {
  for (const [at, address] of hosts.flatMap((host) => [...(addresses.get(host) ?? []).entries()])) {
    const ping = `ip netns exec cni${Math.min(at, 1)} ping -c 1 -W 1 ${address.split('/')[0]}`;
    await until(`${from.name} reaches ${address}`, () => from.type(ping));
  }
  expect(await rangesInMap(from)).toEqual(ranges);
}

async function untilRangesListed(on: ShellHost): Promise<readonly string[]> {
  return until('the map lists three ranges of each host, and one more of birch', async () => {
    const listed = await rangesInMap(on);
    return listed.length === 3 * hosts.length + 1 && listed;
  });
}

describe.skipIf(requires(needs))('hosts with a range each', () => {
  let [alder, birch, cedar] = [] as unknown as [ShellHost, ShellHost, ShellHost];

  beforeAll(async () => {
    lan = await createLan(cleanup);
    home = createHome(cleanup);
    program = writePatchedBuild(home, [
      [/withdrawAfterMs:\s*6e5/, `withdrawAfterMs:${withdrawAfterMs}`],
    ]);
    [alder, birch, cedar] = [
      await addHost('alder'),
      await addHost('birch'),
      await addHost('cedar'),
    ];
    await until('alder reaches both hosts', () => alder.type('hedgerow map | grep cedar'));
    await alder.type('hedgerow pool add wide=10.22.0.0/16,block=22,subnet=block,cooldown=0s');
    await alder.type('hedgerow pool add wide6=fd00:22::/48,block=64,subnet=block,cooldown=0s');
    await Promise.all(hosts.map(startContainers));
    await openSecondRange(birch);
    ranges = await untilRangesListed(alder);
  }, 300_000);
  afterAll(() => cleanup.run());

  it('connect their containers', async () => {
    expect(addresses.get(birch)?.map((each) => each.split('/')[1])).toEqual(['24', '22', '64']);
    await expectUnchanged(alder);
  });

  it('keep their ranges while idle, and while cordoned', async () => {
    await Promise.all([birch, cedar].map(stopContainers));
    const { member } = JSON.parse((await cedar.type('hedgerow status --json')).stdout);
    await cordon([member]);
    await until('cedar is cordoned', () =>
      cedar.type('hedgerow status 2>&1 | grep -iE "cordon|drain"'),
    );
    await sleep(6 * withdrawAfterMs);
    expect(await rangesInMap(alder)).toEqual(ranges);
    await cordon([]);
    await Promise.all([birch, cedar].map(startContainers));
    await expectUnchanged(cedar);
  });

  it('keep their ranges through a reboot, and are listed while off', async () => {
    await birch.kill();
    await birch.host.reboot();
    expect(await rangesInMap(alder)).toEqual(ranges);
    await startAgent(birch);
    await startContainers(birch);
    await expectUnchanged(birch);
  });

  const capacities = [
    { bridge: 'cni0', length: 24, atLeast: 250 },
    { bridge: 'cni1', length: 22, atLeast: 1_000 },
  ] as const;

  it.each(sample(capacities, 2))(
    'fill a /$length, name the full bridge, and open no second range',
    async (each) => {
      const add = call('ADD', 'hedgerow-ipam', each.bridge, 'c$n');
      const { stdout } = await cedar.type(
        `n=0; while [ $n -lt 1100 ] && ${add} >/run/answer; do n=$((n + 1)); done; echo $n; cat /run/answer`,
      );
      const range = ranges.find(
        (line) => line.startsWith('cedar') && line.endsWith(`/${each.length}`),
      );
      expect(Number.parseInt(stdout, 10)).toBeGreaterThanOrEqual(each.atLeast);
      expect(stdout).toContain(`bridge ${each.bridge} is full`);
      expect(stdout).toContain(range?.split(' ')[1]);
      await expectUnchanged(cedar);
    },
  );

  it('keep their ranges when a fourth host joins', async () => {
    const dogwood = await addHost('dogwood');
    await startContainers(dogwood);
    const all = await untilRangesListed(dogwood);
    expect(all.filter((line) => !line.startsWith('dogwood'))).toEqual(ranges);
    ranges = all;
    await expectUnchanged(dogwood);
  });

  it('move to a newly named range, with the address of the tunnel', async () => {
    await stopContainers(alder);
    await alder.kill();
    await alder.type('ip link delete cni0');
    await startAgent(alder, '--range 10.24.99.0/24');
    ranges = await until('alder has only the new /24', async () => {
      const listed = await rangesInMap(alder);
      const own = listed.filter((line) => line.startsWith('alder 10.24.'));
      return own.join() === 'alder 10.24.99.0/24' && listed;
    });
    await startContainers(alder);
    expect(addresses.get(alder)?.[0]).toMatch(/^10\.24\.99\./);
    await expectUnchanged(alder);
  });

  if (isSoak())
    it('connect their containers without a tunnel', async () => {
      for (const host of hosts) {
        await host.kill();
        await startAgent(host, '--routes host-gw');
      }
      for (const host of hosts)
        await until(`${host.name} has no tunnel`, () =>
          host.type('test -z "$(ip link show type vxlan)"'),
        );
      // IPv6 would need next hops of its own family, which this LAN lacks.
      for (const [host, all] of addresses) addresses.set(host, all.slice(0, 2));
      await expectUnchanged(alder);
    });

  if (isSoak())
    it("open no former range for the tunnel's previous address", async () => {
      for (const host of hosts) {
        await host.kill();
        await startAgent(host);
      }
      await until('the tunnel has an address', () =>
        alder.type("hedgerow addr ls | grep '10\\.24\\..*tunnel'"),
      );
      await expectUnchanged(alder);
    });

  it('leave although their bridges still have gateways', async () => {
    await stopContainers(alder);
    await alder.type('hedgerow leave --yes');
    await until(
      'the map omits alder',
      async () => !(await rangesInMap(birch)).join().includes('alder'),
    );
  });
});
