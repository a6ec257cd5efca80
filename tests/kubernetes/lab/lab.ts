// A real Kubernetes cluster on one machine: a control machine and three nodes, each with another containerd, on a network that has
// no way out and, like a cloud's subnet, drops the addresses of pods. It has no pod network, and no cluster DNS unless a test starts dns.sh.

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../../../scripts/setup/paths.mjs';
import type { Cleanup } from '../../support/cleanup.ts';
import { mustRun } from '../../support/run.ts';
import { until } from '../../support/until.ts';
import { afterOneSecond, controlAddress, kubeconfigOf, startControlPlane } from './controlPlane.ts';
import { busyboxArchive } from './images.ts';
import { boot, commandTimeoutMs, type Machine } from './machine.ts';
import { fetchTools } from './tools.ts';
import { startKubelet, startRuntime } from './worker.ts';

/** The nodes at the start. They run containerd 2, 1.7 and this machine's own. */
export const nodeNames = ['worker-1', 'worker-2', 'worker-3'] as const;
/** Each of these exists once it is powered on. */
const spareNames = [
  'worker-4',
  'worker-5',
  'worker-6',
  'worker-7',
  'worker-8',
  'worker-9',
] as const;
/** The name of any node. */
export type NodeName = (typeof nodeNames)[number] | (typeof spareNames)[number];

/** `cloud` carries only the addresses of its subnet, and `lan` any. With `routed`, `worker-1` is in a second subnet of the cloud. */
export type Network = 'cloud' | 'lan' | 'routed';

/** How a node starts. By default it has its usual address, its machine id and a new boot id. */
interface PowerOnOptions {
  readonly address?: string;
  /** As kind restarts a node: with a new machine id, and the last boot id. */
  readonly isContainer?: boolean;
}

/** A running lab. */
export interface Lab {
  /** Has a copy of `deploy/`, the kubeconfigs, and each machine's disk with its logs. */
  readonly home: string;
  /** Has kubectl and Helm, as the cluster's administrator. */
  readonly control: Machine;
  /** The output of a script that runs on the control machine, in `home`. Rejects if a command fails. */
  sh(script: string): Promise<string>;
  /** Runs such a script once a second until it succeeds. */
  eventually(script: string): Promise<string>;
  /** A node that is on. */
  node(name: NodeName): Machine;
  /** Runs a script on every node that is on, now and whenever one gets a new disk. */
  provision(script: string): Promise<void>;
  powerOff(name: NodeName): Promise<void>;
  powerOn(name: NodeName, options?: PowerOnOptions): Promise<void>;
  /** Powers a node off, and discards its disk. */
  destroy(name: NodeName): Promise<void>;
}

/** The address of a node. */
export function addressOf(name: NodeName): string {
  return `192.0.2.${name.at(-1)}`;
}

/** The address of `worker-1` in a lab with two subnets. */
export const remoteAddress = '198.51.100.1';
const remoteRouter = '198.51.100.254';

const cloudSubnet = `nft 'add table bridge cloud
  add chain bridge cloud forward { type filter hook forward priority 0; }
  add rule bridge cloud forward ip saddr != 192.0.2.0/24 drop
  add rule bridge cloud forward ip daddr != 192.0.2.0/24 drop'`;

/** The script that imports an image archive on a node. */
export function importImageCommand(archive: string): string {
  return `ctr --namespace k8s.io images import ${archive}`;
}

/** Starts the lab, and resolves when the three Nodes exist. `cleanup` takes it down. */
export async function startLab(cleanup: Cleanup, network: Network = 'cloud'): Promise<Lab> {
  const tools = await fetchTools();
  const home = mkdtempSync(join(tmpdir(), 'hedgerow-lab-'));
  cleanup.add('folder of the lab', () => rmSync(home, { recursive: true, force: true }));
  cpSync(join(root, 'deploy'), join(home, 'deploy'), { recursive: true });
  const env = { KUBECONFIG: kubeconfigOf(home, 'admin') };
  const control = await boot({ name: 'control', disk: join(home, 'control'), ...tools, env });
  cleanup.add('control machine', control.powerOff);
  await control.sh(`ip link add lan up address 02:00:00:00:00:fe type bridge
    ip address add ${controlAddress}/24 dev lan
    echo 0 >/proc/sys/net/ipv4/ip_forward`);
  if (network !== 'lan') await control.sh(cloudSubnet);
  const controlPlane = startControlPlane(control, home, [...nodeNames, ...spareNames]);
  const runtimes = { 'worker-1': [tools.containerd2], 'worker-2': [tools.containerd17] };
  const nodes = new Map<NodeName, Machine>();
  const provisionScripts = [importImageCommand(await busyboxArchive(join(home, 'busybox')))];
  const installed = new Set<NodeName>();
  const sh = (script: string): Promise<string> => control.sh(`cd ${home}\n${script}`);
  const lab: Lab = {
    home,
    control,
    sh,
    eventually: (script) => until(script, () => afterOneSecond(() => sh(script)), commandTimeoutMs),
    node: (name) => nodes.get(name) ?? throwNodeOff(name),
    async provision(script) {
      provisionScripts.push(script);
      await Promise.all([...nodes.values()].map((node) => node.sh(script)));
    },
    async powerOff(name) {
      await lab.node(name).powerOff();
      nodes.delete(name);
    },
    async destroy(name) {
      await lab.powerOff(name);
      rmSync(join(home, name), { recursive: true });
      installed.delete(name);
    },
    async powerOn(name, { isContainer = false, ...options } = {}) {
      const path = [...(runtimes[name as keyof typeof runtimes] ?? []), tools.kubernetes];
      const node = await boot({ name, disk: join(home, name), path, isContainer });
      cleanup.add(name, node.powerOff);
      nodes.set(name, node);
      const isRemote = network === 'routed' && name === 'worker-1';
      const address = options.address ?? (isRemote ? remoteAddress : addressOf(name));
      await plugIn(control, node, address);
      await startRuntime(node, home);
      if (!installed.has(name)) await node.sh(provisionScripts.join('\n'));
      installed.add(name);
      const crash = startKubelet(node, home, address, await controlPlane);
      await Promise.race([
        crash,
        lab.eventually(`kubectl get node/${name} serviceaccount/default`),
      ]);
    },
  };
  await Promise.all([controlPlane, ...nodeNames.map((name) => lab.powerOn(name))]);
  return lab;
}

/** Connects a node to the control machine's bridge. */
async function plugIn(control: Machine, node: Machine, address: string): Promise<void> {
  const port = `port${node.pid}`;
  const mac = `02:00:00:00:00:${Number(address.split('.')[3]).toString(16).padStart(2, '0')}`;
  const peer = `peer name eth0 address ${mac} netns ${node.pid}`;
  // Only the real machine knows both process ids, so this command enters nothing but the network namespace.
  const link = `link add ${port} up master lan type veth ${peer}`.split(' ');
  await mustRun('nsenter', [`--target=${control.pid}`, '--net', 'ip', ...link]);
  // The control machine becomes a router that, like a cloud's, drops the addresses of pods.
  if (address === remoteAddress) {
    await control.sh(`ip link set ${port} nomaster
      ip address add ${remoteRouter}/24 dev ${port}
      nft 'add table ip cloud
        add chain ip cloud forward { type filter hook forward priority 0; }
        add rule ip cloud forward ip saddr 10.0.0.0/8 drop
        add rule ip cloud forward ip daddr 10.0.0.0/8 drop'
      echo 1 >/proc/sys/net/ipv4/ip_forward`);
  }
  await node.sh(`
    ip address add ${address}/24 dev eth0
    ip link set eth0 up
    ip route add default via ${address === remoteAddress ? remoteRouter : controlAddress}
    echo 1 >/proc/sys/net/ipv4/ip_forward`);
}

function throwNodeOff(name: NodeName): never {
  throw new Error(`${name} is off.`);
}
