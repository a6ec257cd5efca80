// Three agents with the rights of the packaged unit, on three subnets, with an IPv4 and an IPv6 pool.

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Status } from '@hedgerow/node-agent';
import type { AgentProcess } from '../support/agentProcess.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { addressOf, callCni, debianPluginDir } from '../support/cni.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { canPing, type Host, type Namespace } from '../support/namespaces.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { createSubnets, enableForwarding, type Subnets, shellIn } from '../support/subnets.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { unitCapabilities } from '../support/unitCapabilities.ts';
import { until } from '../support/until.ts';

/** A member and its host. */
export interface Member {
  readonly host: Host;
  readonly node: TestNode;
  agent: AgentProcess;
}

/** A container, with its IPv4 and IPv6 addresses. */
export interface Pod extends Namespace {
  readonly addresses: readonly string[];
  remove(): Promise<unknown>;
}

/** The cluster. Its members are named a, b and c. */
export interface RoutedCluster extends Subnets {
  readonly home: string;
  readonly members: readonly [Member, Member, Member];
}

const defaultPools = ['default=10.244.0.0/16,rest=1s', 'six=fd00:244::/112,block=122,rest=1s'];

/** Resolves when all members are ready. */
export async function createRoutedCluster(
  cleanup: Cleanup,
  mode: string,
  pools: readonly string[] = defaultPools,
): Promise<RoutedCluster> {
  const home = createHome(cleanup);
  const subnets = await createSubnets(cleanup);
  const add = async (name: string) => {
    const host = await subnets.addHost(name);
    await shellIn(host, `${enableForwarding} net.ipv6.conf.default.accept_dad=0`);
    const node = await createNode(cleanup, home, name, [...host.enter, ...unitCapabilities()], '');
    return { host, node };
  };
  const hosts = [await add('a'), await add('b'), await add('c')] as const;
  const { started } = await formCluster(hosts, pools, async (each) => ({
    ...each,
    agent: await startReady(each, ...shortTimerFlags, '--routes', mode),
  }));
  return { ...subnets, home, members: started };
}

/** Starts the agent again with this mode and these options. Unless the mode is `none`, waits for its first kernel round. */
export async function restart(member: Member, ...mode: readonly string[]): Promise<void> {
  await member.agent.stop();
  // The agent removes this file at its start, and writes it after each kernel round. It may be ready before that.
  const kernelFile = `${member.node.place.runDir}/kernel.json`;
  member.agent = member.node.start(...shortTimerFlags, '--routes', ...mode);
  await member.agent.untilReady();
  if (mode[0] !== 'none')
    await until('the first kernel round has ended', () => existsSync(kernelFile));
}

/** Waits until the member is connected to both others. It is ready as soon as it has a quorum. */
export async function untilConnected({ agent }: Member): Promise<void> {
  await until('both peers are connected', async () => {
    const { peers } = await agent.status();
    return peers.filter(({ connected }) => connected).length === 2;
  });
}

/** The member's whole status. */
export async function statusOf({ agent }: Member): Promise<Status> {
  return (await agent.status()) as unknown as Status;
}

let pods = 0;

/** Connects a container with a standard plugin, by default `ptp`. `podName` is its name in Kubernetes. */
export async function startPod(
  cluster: Subnets,
  { host, node }: Member,
  overrides: object = {},
  podName?: string,
): Promise<Pod> {
  const container = await cluster.addContainer(`pod${pods++}`);
  await shellIn(container, 'sysctl -qw net.ipv6.conf.default.accept_dad=0');
  const routes = [{ dst: '0.0.0.0/0' }, { dst: '::/0' }];
  const ipam = {
    type: 'hedgerow-ipam',
    runDir: node.place.runDir,
    pools: ['default', 'six'],
    routes,
  };
  const config = { cniVersion: '1.0.0', name: 'pods', type: 'ptp', ipam, ...overrides };
  const call = (verb: 'ADD' | 'DEL') =>
    callCni({
      plugin: `${debianPluginDir}/${config.type}`,
      verb,
      config,
      containerId: container.name,
      netns: container.path,
      path: `${debianPluginDir}:${dirname(hedgerow)}`,
      prefix: host.enter,
      ...(podName && { args: `IgnoreUnknown=1;K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${podName}` }),
    });
  const ips = await until('the container starts', async () => {
    const added = await call('ADD');
    if (!added.ok) await call('DEL');
    return addressOf(added) !== '' && added.answer?.ips;
  });
  const addresses = ips.map(({ address }) => address.replace(/\/.*/, ''));
  return { ...container, addresses, remove: () => call('DEL') };
}

/** Waits until each address of the container answers. */
export async function untilReached(from: Namespace, to: Pick<Pod, 'addresses'>): Promise<void> {
  for (const address of to.addresses)
    await until(`${from.name} reaches ${address}`, () => canPing(from, address));
}

/** What `doctor` prints on the member's host. */
export function doctor({ host, node: { place } }: Member): Promise<string> {
  const command = `${hedgerow} doctor --state ${place.stateDir} --run ${place.runDir}`;
  return shellIn(host, `${command} | tr -s ' \n' ' '`);
}

/** The devices, filters, routes and rules of Hedgerow on the member's host. */
export function leftovers({ host }: Member): Promise<string> {
  const all = 'ip link; nft list tables; ip route show table all; ip -d rule; ip -6 -d rule';
  return shellIn(host, `(${all}) | sed -En '/hedgerow|proto 104/p'`);
}

/** The prefixes that the member has with this use. */
export async function holdings({ agent }: Member, wanted: string): Promise<string[]> {
  const all = (await agent.status()).pools.flatMap((pool) => pool.holdings);
  return all.flatMap(({ prefix, use }) => (use === wanted ? prefix : [])).sort();
}

/** An IPv4 address in the member's reserve. */
export async function addressInReserve(member: Member): Promise<string> {
  const prefix = await until('it has reserve', async () =>
    (await holdings(member, 'reserve')).findLast((each) => !each.includes(':')),
  );
  return prefix.replace(/(\d+)\/\d+$/, (_, last) => String(Number(last) + 9));
}
