// Three hosts of a flannel network move to examples/host-routes one at a time, and a fourth joins, while containers ping each other.
// The tests share the hosts, in order.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { must } from '@hedgerow/node-agent';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { canPing, createLan, ip, type Lan, type Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';
import { callBridge, hostRoutesVariables, type Network, networkFor } from './hostRoutes.ts';
import {
  addPlace,
  cidrs,
  installExample,
  type Place,
  type Program,
  startExample,
} from './installedExample.ts';

interface FlannelHost extends Place {
  readonly subnet: string;
  /** What flannel's CNI plugin passes to the bridge plugin. */
  readonly network: Network;
}

interface Container extends Namespace {
  readonly address: string;
  readonly place: Place;
}

const { POOL, FLANNEL_ENV } = hostRoutesVariables;
const cleanup = createCleanup();
const containers: Container[] = [];
/** For each running ping, the sequence numbers of its replies. */
const pings = new Map<string, number[]>();
const programs = new Map<Place, Program>();
let project = '';
let lan: Lan;
let old: readonly [FlannelHost, FlannelHost, FlannelHost];
let fourth: Place;
let invitation = '';

/** Leaves what flanneld and its CNI plugin leave with the settings of flannel's manifest, but for the routes. */
async function addFlannelHost(number: number): Promise<FlannelHost> {
  const place = await addPlace(lan, project, number);
  const subnet = `10.244.${number}.0/24`;
  const file = join(place.folder, FLANNEL_ENV);
  mkdirSync(dirname(file));
  writeFileSync(
    file,
    `FLANNEL_NETWORK=${POOL}\nFLANNEL_SUBNET=10.244.${number}.1/24\nFLANNEL_MTU=1500\nFLANNEL_IPMASQ=true\n`,
  );
  const network = {
    cniVersion: '0.3.1',
    name: 'cbr0',
    type: 'bridge',
    bridge: 'cni0',
    mtu: 1500,
    ipMasq: false,
    isGateway: true,
    isDefaultGateway: true,
    hairpinMode: true,
    ipam: { type: 'host-local', ranges: [[{ subnet }]], routes: [{ dst: POOL }] },
  };
  return { ...place, subnet, network };
}

async function startContainer(place: Place, network: Network): Promise<Container> {
  const namespace = await lan.addContainer(`c${containers.length}`);
  const address = addressOf(await callBridge('ADD', place, network, namespace));
  expect(containers.map((live) => live.address)).not.toContain(address);
  const container = { ...namespace, address, place };
  containers.push(container);
  return container;
}

/** Waits for a first reply, and then pings 20 times a second until the tests end. */
async function keepPinging(from: Container, { address }: Container): Promise<void> {
  const label = `${from.address} pings ${address}`;
  await until(label, () => canPing(from, address));
  const child = spawn('ip', ['netns', 'exec', from.name, 'ping', '-n', '-i', '0.05', address]);
  const ended = once(child, 'close');
  cleanup.add(label, async () => void (child.kill() && (await ended)));
  const replies: number[] = [];
  pings.set(label, replies);
  createInterface(child.stdout).on('line', (line) => {
    const sequence = /bytes from .* icmp_seq=(\d+)/.exec(line)?.[1];
    if (sequence !== undefined) replies.push(Number(sequence));
  });
}

/** Starts the example, and returns the host's ranges. */
async function start(place: Place, ...args: string[]): Promise<readonly string[]> {
  await programs.get(place)?.kill();
  const variables = args.includes('--create')
    ? { OLD_SUBNETS: old.map(({ subnet }) => subnet).join() }
    : { JOIN: invitation };
  const program = startExample(cleanup, place, { ...hostRoutesVariables, ...variables }, args);
  programs.set(place, program);
  invitation ||= must(await program.call('invite'));
  return cidrs(await program.call('own'));
}

async function move(host: FlannelHost, ...args: string[]): Promise<void> {
  expect(await start(host, ...args)).toEqual([host.subnet]);
  const started = await startContainer(host, await networkFor(host, host.subnet));
  for (const other of old) await keepPinging(started, firstOn(other));
}

const firstOn = (place: Place) => containers.find((each) => each.place === place) as Container;

describe.skipIf(requires({ root: true, netns: true, binaries: ['ping', 'ptp'] }))(
  'a takeover from flannel',
  () => {
    beforeAll(async () => {
      project = await installExample(cleanup, 'host-routes');
      lan = await createLan(cleanup);
      old = [await addFlannelHost(1), await addFlannelHost(2), await addFlannelHost(3)];
      fourth = await addPlace(lan, project, 4);
      for (const host of old) {
        await startContainer(host, host.network);
        // The routes of flannel's backend host-gw.
        for (const other of old.filter((each) => each !== host))
          await ip(host.host, ['route', 'add', other.subnet, 'via', other.host.address]);
      }
      for (const [at, from] of containers.entries())
        for (const to of containers.slice(at + 1)) await keepPinging(from, to);
    });
    afterAll(() => cleanup.run());

    afterEach(async () => {
      for (const container of containers)
        expect(await ip(container, ['-4', '-brief', 'address', 'show', 'eth0'])).toContain(
          ` ${container.address}/24`,
        );
      const counts = new Map([...pings].map(([label, replies]) => [label, replies.length]));
      for (const [label, replies] of pings) {
        await until(`${label} again`, () => replies.length > Number(counts.get(label)));
        const inOrder = replies.toSorted((a, b) => a - b);
        expect(inOrder, label).toEqual(inOrder.map((_, at) => at + 1));
      }
    });

    it('begins with a host that keeps its subnet', () => move(old[0], '--create'));

    it('gives a new host no subnet of those that have not moved, even if it takes all others', async () => {
      const [first = ''] = await start(fourth);
      const program = programs.get(fourth) as Program;
      await until('the pool is full', async () => {
        const added = await program.call('requestRange');
        return !added.ok && added.error.code === 'no-space';
      });
      expect(cidrs(await program.call('own')).sort()).toEqual(
        [0, 4, 5, 6, 7].map((third) => `10.244.${third}.0/24`),
      );
      const started = await startContainer(fourth, await networkFor(fourth, first));
      await keepPinging(started, firstOn(old[0]));
    });

    it('moves the other hosts, whose containers then reach those of the new one', async () => {
      for (const host of old.slice(1)) {
        await startContainer(host, host.network);
        await move(host);
        await keepPinging(firstOn(host), firstOn(fourth));
      }
    });

    it("keeps host-local's state once flannel's files are gone", async () => {
      const [, host] = old;
      const fromFlannel = await startContainer(host, host.network);
      for (const file of [FLANNEL_ENV, 'cbr0.conf']) rmSync(join(host.folder, file));
      await move(host);
      const lease = join(host.folder, 'leases/cbr0', fromFlannel.address);
      expect(existsSync(lease)).toBe(true);
      await callBridge('DEL', host, await networkFor(host, host.subnet), fromFlannel);
      containers.splice(containers.indexOf(fromFlannel), 1);
      expect(existsSync(lease)).toBe(false);
    });
  },
);
