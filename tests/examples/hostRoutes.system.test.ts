// Runs examples/host-routes on five hosts, with the packed library, its default timers, and Debian's bridge and host-local plugins.

import { globSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/node-agent';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { canPing, createLan, ip, type Lan, type Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { until } from '../support/until.ts';
import { warningsIn } from '../support/warnings.ts';
import { callBridge, hostRoutesVariables, networkFor, networksOf } from './hostRoutes.ts';
import {
  addPlace,
  cidrs,
  installExample,
  type Place,
  type Program,
  startExample,
} from './installedExample.ts';

interface Peer extends Place {
  /** Every range that the peer has been given. */
  readonly ranges: string[];
  program: Program;
}

const cleanup = createCleanup();
const peers: Peer[] = [];
const live = new Map<string, Namespace>();
let project = '';
let lan: Lan;

function start(place: Place, invitation = '', ...args: string[]) {
  const variables = { ...hostRoutesVariables, ...(invitation ? { JOIN: invitation } : {}) };
  return startExample(cleanup, place, variables, args);
}

async function add(number: number, sponsor?: Peer) {
  const place = await addPlace(lan, project, number);
  const program = sponsor
    ? start(place, must(await sponsor.program.call('invite')))
    : start(place, '', '--create');
  const peer = { ...place, program, ranges: cidrs(await program.call('own')) };
  peers.push(peer);
  return peer;
}

async function request(peer: Peer, waitMs: number) {
  const added = await peer.program.call('requestRange', { waitMs });
  if (added.ok) peer.ranges.push(...cidrs(added));
  return added.ok ? 'ok' : added.error.code;
}

let containers = 0;

async function startContainer(peer: Peer, cidr: string) {
  const network = await networkFor(peer, cidr);
  const container = await lan.addContainer(`c${containers++}`);
  const address = addressOf(await callBridge('ADD', peer, network, container));
  expect([...live.keys()]).not.toContain(address);
  live.set(address, container);
  return { container, address };
}

/** Starts a container in each range of these peers, and lets it ping one in each other range. */
async function expectTraffic(group: readonly Peer[]) {
  const started = await Promise.all(
    group.flatMap((peer) => peer.ranges.map((cidr) => startContainer(peer, cidr))),
  );
  for (const [at, { container }] of started.entries())
    for (const { address } of started.slice(at + 1))
      await until(`${container.name} reaches ${address}`, () => canPing(container, address));
}

/** Kills the program, and removes the containers, bridges and routes of its host. */
async function powerOff(peer: Peer) {
  await peer.program.kill();
  for (const [address, container] of live) {
    if (!peer.ranges.includes(address.replace(/\d+$/, '0/24'))) continue;
    await lan.remove(container);
    live.delete(address);
  }
  await ip(peer.host, ['route', 'flush', 'root', '10.244.0.0/21']);
  for (const { bridge } of networksOf(peer)) await ip(peer.host, ['link', 'del', bridge]);
  for (const file of globSync(join(peer.folder, '{*.conf,leases}')))
    rmSync(file, { recursive: true });
}

const nft = ({ host }: Peer, input: string) =>
  mustRun('ip', ['netns', 'exec', host.name, 'nft', '-f', '-'], { input });

/** Drops the packets between the group and the other peers while `work` runs. */
async function whileCutOff(group: readonly Peer[], work: () => Promise<void>) {
  const others = peers.filter((peer) => !group.includes(peer)).map(({ host }) => host.address);
  const drop = (hook: string, field: string) =>
    `chain ${hook} { type filter hook ${hook} priority 0; ip ${field} { ${others} } drop; };`;
  for (const peer of group)
    await nft(peer, `table ip cut { ${drop('input', 'saddr')} ${drop('output', 'daddr')} }\n`);
  await work();
  for (const peer of group) await nft(peer, 'delete table ip cut\n');
}

const needs = { root: true, netns: true, binaries: ['nft', 'ping', 'ptp'] } as const;

describe.skipIf(requires(needs))('five hosts with a range each', () => {
  beforeAll(async () => {
    project = await installExample(cleanup, 'host-routes');
    lan = await createLan(cleanup);
    const founder = await add(1);
    await Promise.all([2, 3, 4, 5].map((number) => add(number, founder)));
  });
  afterAll(() => cleanup.run());

  afterEach(async () => {
    const all = peers.flatMap(({ ranges }) => ranges).sort();
    expect(new Set(all).size).toBe(all.length);
    for (const { program, ranges } of peers) {
      expect(cidrs(await program.call('own'))).toEqual(ranges);
      await expect
        .poll(async () => cidrs(await program.call('list')), { timeout: 180_000 })
        .toEqual(all);
    }
  });

  it('each get a /24, and their containers reach each other', async () => {
    for (const { ranges } of peers) expect(ranges).toEqual([expect.stringMatching(/\.0\/24$/)]);
    await expectTraffic(peers);
  });

  it('raise no warning about the gateway on their own bridge, and do not announce it', async () => {
    const peer = peers[1] as Peer;
    await peer.program.kill();
    // The gateway of a range that this host had as an earlier peer.
    const leftOver = ['10.244.0.1/32', 'dev', 'eth0'];
    await ip(peer.host, ['address', 'add', ...leftOver]);
    peer.program = start(peer);
    expect(must(await peer.program.call('own'))[0]?.peer.addresses).toEqual([peer.host.address]);
    await expect.poll(async () => (await peer.program.call('status')).waiting).toEqual([]);
    const status = await peer.program.call('status');
    const { alarms, foreign = [] } = status;
    expect([...alarms, ...warningsIn(status), ...foreign]).toEqual([]);
    await ip(peer.host, ['address', 'del', ...leftOver]);
  });

  it('invite later, route past a second link, and drop what ended while they were stopped', async () => {
    const [peer, witness] = peers.slice(1) as [Peer, Peer];
    await peer.program.kill();
    await ip(peer.host, ['address', 'add', '172.16.0.2/24', 'dev', 'eth0']);
    await ip(peer.host, ['route', 'add', '10.244.99.0/24', 'via', '192.0.2.1', 'proto', '244']);
    await ip(peer.host, ['route', 'add', '10.244.98.0/24', 'via', '192.0.2.1']);
    writeFileSync(join(peer.folder, 'podsaf46300.conf'), '{}');
    peer.program = start(peer, '', '--invite');
    await until('the second address is announced', async () =>
      must(await witness.program.call('list')).some((each) => each.peer.addresses.length > 1),
    );
    await peer.program.call('own');
    expect(await ip(witness.host, ['route'])).toContain(
      `${peer.ranges[0]} via ${peer.host.address}`,
    );
    expect((await ip(peer.host, ['route'])).match(/10\.244\.9\d/g)).toEqual(['10.244.98']);
    expect(networksOf(peer)).toHaveLength(1);
    const invitation = join(peer.folder, 'invitation');
    expect(statSync(invitation).mode & 0o777).toBe(0o600);
    expect(readFileSync(join(peer.folder, 'log'), 'utf8')).not.toContain(
      readFileSync(invitation, 'utf8'),
    );
  });

  it('start containers and request ranges on both sides of a partition', async () => {
    const sides = [peers.slice(0, 3), peers.slice(3)] as const;
    for (const { name, program } of sides[1])
      await until(
        `${name} needs three votes`,
        async () => (await program.call('status')).guardians.quorum === 3,
      );
    await whileCutOff(sides[1], async () => {
      const outcomes = await Promise.all(peers.slice(1).map((peer) => request(peer, 3_000)));
      expect(outcomes.slice(2)).toEqual(['not-ready', 'not-ready']);
      for (const side of sides) await expectTraffic(side);
    });
  });

  it('keep the range and the routes of a host that reboots alone', async () => {
    const peer = peers[2] as Peer;
    await powerOff(peer);
    await whileCutOff([peer], async () => {
      peer.program = start(peer);
      await expectTraffic([peer]);
      await expect
        .poll(() => ip(peer.host, ['route']))
        .toContain(`${peers[0]?.ranges[0]} via 192.0.2.1`);
    });
  });

  it('keep their ranges when one of them uses up the pool', async () => {
    await until(
      'the pool is full',
      async () => (await request(peers[4] as Peer, 30_000)) === 'no-space',
      300_000,
    );
    expect(peers.flatMap(({ ranges }) => ranges)).toHaveLength(8);
    await expectTraffic(peers);
  });

  it("give the destroyed founder's range to its replacement", async () => {
    const [lost, survivor] = [peers.shift(), peers[0]] as [Peer, Peer];
    await powerOff(lost);
    must(await survivor.program.call('remove', lost.name, { now: true }));
    expect((await add(6, survivor)).ranges).toEqual(lost.ranges);
    await expectTraffic(peers);
  });
});
