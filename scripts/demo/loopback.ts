// The demo without root: real agents as processes on loopback. Each step checks what it prints, and throws otherwise.

import type { Cleanup } from '../../tests/support/cleanup.ts';
import { addressOf } from '../../tests/support/cni.ts';
import { until } from '../../tests/support/until.ts';
import {
  type Cluster,
  callIpam,
  createCluster,
  ipamInput,
  type Node,
  runHedgerow,
} from './cluster.ts';
import { createNetwork, type Network } from './network.ts';
import { printHeading, printLine } from './say.ts';
import { commonView, showRanges, showView, viewOf } from './views.ts';

const prefix = '10.244.0.0/19';

interface Demo {
  readonly cluster: Cluster;
  readonly network: Network;
  /** Every address that the plugin has returned. None is released. */
  readonly allocated: string[];
}

/** Runs the steps of the demo in the directory `base`. */
export async function loopbackDemo(base: string, cleanup: Cleanup): Promise<void> {
  const cluster = createCluster(base, [`default=${prefix},block=24,subnet=block`], cleanup);
  const demo: Demo = { cluster, network: createNetwork(cleanup), allocated: [] };
  const [alder, birch, cedar] = await formCluster(demo);
  await showCall(demo, alder);
  await partition(demo, cedar, [alder, birch]);
  await heal(demo, cedar);
  await killAgent(demo, birch);
  countDuplicates(demo);
}

async function formCluster(demo: Demo): Promise<readonly [Node, Node, Node]> {
  printHeading(`Each host gets its range of ${prefix}, with no central store`);
  printLine('Each letter is a /24 block, and names its owner.');
  const add = async (name: string, action: string): Promise<Node> => {
    const node = await addNode(demo, name);
    showView(`${name} ${action}`, await commonView(demo.cluster.nodes));
    return node;
  };
  const alder = await add('alder', 'starts');
  const birch = await add('birch', 'joins');
  const cedar = await add('cedar', 'joins');
  for (const node of demo.cluster.nodes) await showRanges(node);
  return [alder, birch, cedar];
}

async function showCall({ allocated }: Demo, node: Node): Promise<void> {
  printHeading(`A container runtime on ${node.place.name} calls the CNI plugin`);
  printLine('call    CNI_COMMAND=ADD CNI_CONTAINERID=web hedgerow-ipam');
  showJson('input', ipamInput(node));
  const added = await callIpam(node, 'ADD', 'web');
  allocated.push(addressOf(added));
  showJson('result', added.answer ?? {});
}

/** Prints an object with one field on each line. */
function showJson(label: string, object: object): void {
  const fields = Object.entries(object).map(([key, value]) => `"${key}": ${JSON.stringify(value)}`);
  printLine(`${label.padEnd(8)}{ ${fields.join(`,\n${' '.repeat(10)}`)} }`);
}

async function partition(demo: Demo, isolated: Node, others: readonly [Node, Node]): Promise<void> {
  const { name } = isolated.place;
  await untilReplicated(demo.cluster.nodes);
  printHeading(`A partition cuts ${name} off: both sides allocate, and their views differ`);
  demo.network.cutOff(isolated);
  await until(`${name} has lost its peers`, async () =>
    (await isolated.agent.status()).peers.every(({ connected }) => !connected),
  );
  for (const node of [isolated, others[0]]) await allocate(demo, node);
  const joined = await addNode(demo, 'dogwood');
  printLine(`${joined.place.name} joins the larger side, and gets a range`);
  await allocate(demo, joined);
  const [current, stale] = [await commonView([...others, joined]), await viewOf(isolated)];
  if (stale === current) throw new Error(`gossip reached ${name} through the partition`);
  showView('the others see', current);
  showView(`${name} sees`, stale);
}

/** Waits until every node has its guardians. From then on, a majority can move blocks. */
async function untilReplicated(nodes: readonly Node[]): Promise<void> {
  await until('all nodes have guardians', async () => {
    const all = await Promise.all(nodes.map(({ agent }) => agent.status()));
    return all.every(({ guardians }) => guardians.reachable === nodes.length);
  });
}

async function heal({ cluster, network }: Demo, isolated: Node): Promise<void> {
  printHeading('The partition ends, and gossip merges the views');
  network.heal();
  showView(`${isolated.place.name} sees`, await commonView(cluster.nodes));
}

async function killAgent(demo: Demo, node: Node): Promise<void> {
  const { name, runDir } = node.place;
  printHeading(`The agent of ${name} is killed, and the plugin allocates without it`);
  await node.agent.kill();
  const addresses = await allocate(demo, node);
  await demo.cluster.restart(node);
  const listed = await runHedgerow(node, ['addr', 'ls', '--json', '--run', runDir]);
  const lost = addresses.find((address) => !listed.includes(`"${address}"`));
  if (lost !== undefined) throw new Error(`${name} no longer lists ${lost}`);
  printLine(`The agent restarts, and lists all ${addresses.length}.`);
}

function countDuplicates({ cluster, allocated }: Demo): void {
  const duplicate = allocated.find((address, at) => allocated.indexOf(address) !== at);
  if (duplicate !== undefined) throw new Error(`${duplicate} was allocated twice`);
  printHeading(`${allocated.length} addresses on ${cluster.nodes.length} hosts, and no duplicate`);
}

async function addNode({ cluster, network }: Demo, name: string): Promise<Node> {
  return cluster.addNode({ name, ...(await network.attach(name)) });
}

/** Allocates addresses for three containers, and prints them. */
async function allocate({ allocated }: Demo, node: Node): Promise<readonly string[]> {
  const addresses: string[] = [];
  for (const container of ['app', 'db', 'cache'])
    addresses.push(addressOf(await callIpam(node, 'ADD', container)));
  allocated.push(...addresses);
  printLine(`${node.place.name} allocates ${addresses.join(', ')}`);
  return addresses;
}
