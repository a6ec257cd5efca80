// The demo with real pods: hosts are network namespaces on one bridge, pods are connected by Debian's
// standard plugins with our IPAM, and host-gw routes carry packets between hosts. Needs root.

import { BlockList } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { addressOf, debianPluginDir } from '../../tests/support/cni.ts';
import { canPing, createLan, type Host, ip, type Lan } from '../../tests/support/namespaces.ts';
import { findUnmetNeed, thisMachine } from '../../tests/support/requires.ts';
import { mustRun } from '../../tests/support/run.ts';
import { type Cluster, callIpam, createCluster, type Node, runHedgerow } from './cluster.ts';
import { addPod, type MainPlugin, type Pod, removePod } from './pods.ts';
import { printHeading, printLine } from './say.ts';

/** A host and the node that runs on it. */
interface NodeHost {
  readonly host: Host;
  readonly node: Node;
}

/**
 * Sixteen blocks of 16: few, so that a host soon needs one of another host, and enough for two hosts to do
 * so one after the other, since blocks that became empty stay where they are for ten minutes.
 */
const pool = 'default=10.244.0.0/24,block=28';
const poolSize = 256;
/** Blocks are opened when they are needed, so that a burst of ADDs takes no more of them than it fills. */
const lowWatermarkArgs = ['--low-free', '4', '--high-free', '4'];
const plugins = ['ptp', 'bridge'].map((name) => `${debianPluginDir}/${name}`);
const needs = { root: true, binaries: ['ip', 'ping', ...plugins], netns: true };

/** Tells the story; throws when something is not as it should be. */
export async function netnsDemo(base: string, cleanup: Cleanup): Promise<void> {
  const reason = findUnmetNeed(needs, thisMachine());
  if (reason !== undefined) throw new Error(`--netns ${reason}.`);
  printHeading(
    'Three hosts as network namespaces on one bridge, an agent on each, routes by host-gw',
  );
  const lan = await createLan(cleanup);
  const hosts = await addHosts(lan, createCluster(base, [pool], cleanup));
  const [alder, birch] = hosts;
  if (alder === undefined || birch === undefined) throw new Error('no host was created');
  await runPodDemo('ptp', lan, hosts, alder);
  await runPodDemo('bridge', lan, hosts, birch);
}

async function addHosts(lan: Lan, cluster: Cluster): Promise<readonly NodeHost[]> {
  const hosts: NodeHost[] = [];
  for (const [index, name] of ['alder', 'birch', 'cedar'].entries()) {
    const host = await lan.addHost(name, `192.0.2.${index + 1}`);
    const listen = `/ip4/${host.address}/tcp/4710`;
    const routeArgs = ['--routes', 'host-gw', '--node-address', host.address];
    const options = [...routeArgs, ...lowWatermarkArgs];
    const node = await cluster.addNode({ name, listen, options, prefix: host.enter });
    printLine(`${name} at ${host.address}: ready`);
    hosts.push({ host, node });
  }
  return hosts;
}

/** The same story with one main plugin; `busy` is the host that runs out of its blocks. */
async function runPodDemo(
  main: MainPlugin,
  lan: Lan,
  hosts: readonly NodeHost[],
  busy: NodeHost,
): Promise<void> {
  printHeading(`Two pods on each host, with the standard plugin "${main}" and hedgerow-ipam`);
  const pods: Pod[] = [];
  const add = async (nodeHost: NodeHost, letter: string): Promise<void> => {
    const { name } = nodeHost.node.place;
    const pod = await addPod(lan, nodeHost.host, nodeHost.node, main, `${main}-${name}-${letter}`);
    if (main === 'bridge') await proxyArp(nodeHost.host);
    pods.push(pod);
    printLine(`${pod.label}: ${pod.address}`);
  };
  for (const nodeHost of hosts) {
    for (const letter of ['a', 'b']) await add(nodeHost, letter);
  }
  await showRoutes(hosts);
  await pingAll(pods);
  const { name } = busy.node.place;
  printHeading(`${name} uses up its blocks, and gets one that another host owned`);
  const fillers = await useUpBlocks(busy.node, main);
  for (const letter of ['c', 'd']) await add(busy, letter);
  printLine((await runHedgerow(busy.node, ['map', '--run', busy.node.place.runDir])).trimEnd());
  await pingAll(pods);
  await showRoutes(hosts);
  for (const pod of pods) await removePod(lan, pod);
  for (const id of fillers) await callIpam(busy.node, 'DEL', id);
}

async function showRoutes(hosts: readonly NodeHost[]): Promise<void> {
  for (const { host, node } of hosts) {
    const routes = (await ip(host, ['route', 'show', 'proto', '104'])).trim().split('\n');
    printLine(`routes of ${node.place.name}: ${routes.map((route) => route.trim()).join(', ')}`);
  }
}

/** Lets the bridge answer for pods on other hosts: they are in its subnet, but not on its wire. */
async function proxyArp({ enter: [program = 'ip', ...enter] }: Host): Promise<void> {
  await mustRun(program, [...enter, 'sysctl', '-q', '-w', 'net.ipv4.conf.cni0.proxy_arp=1']);
}

/** Takes addresses, without pods behind them, until one lies where another node was the owner. */
async function useUpBlocks(node: Node, main: string): Promise<readonly string[]> {
  const before = await ownedPrefixes(node);
  const containerIds: string[] = [];
  for (;;) {
    const id = `${main}-filler-${containerIds.length}`;
    const address = addressOf(await callIpam(node, 'ADD', id));
    containerIds.push(id);
    if (!before.some((prefix) => covers(prefix, address))) {
      printLine(
        `${containerIds.length} addresses allocated without pods; the last one is ${address}`,
      );
      return containerIds;
    }
    if (containerIds.length > poolSize) throw new Error('no block arrived from another host');
  }
}

async function ownedPrefixes({ agent }: Node): Promise<readonly string[]> {
  return (await agent.status()).pools.flatMap(({ holdings }) => holdings.map((h) => h.prefix));
}

function covers(prefix: string, address: string): boolean {
  const [start = '', length] = prefix.split('/');
  const list = new BlockList();
  list.addSubnet(start, Number(length));
  return list.check(address);
}

/** Every pod pings every other one. Routes of a block that just came may need an instant to spread. */
async function pingAll(pods: readonly Pod[]): Promise<void> {
  const pairs = pods.flatMap((from) =>
    pods.filter((to) => to !== from).map((to) => ({ from, to })),
  );
  let failed = pairs;
  for (let round = 0; round < 5 && failed.length > 0; round++) {
    if (round > 0) await sleep(200);
    const answered = await Promise.all(
      failed.map(({ from, to }) => canPing(from.namespace, to.address)),
    );
    failed = failed.filter((_, index) => answered[index] !== true);
  }
  if (failed.length > 0) {
    const list = failed.map(({ from, to }) => `${from.label} to ${to.label}`).join(', ');
    throw new Error(`${failed.length} of ${pairs.length} pings were not answered: ${list}`);
  }
  printLine(`${pairs.length} pings, every pod to every other: all answered`);
}
