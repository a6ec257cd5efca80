// A host with the agent's kernel state but no agent, and the machines and containers around it. All have both families.

import {
  hasSubnet,
  hostBridges,
  interfaceAddresses,
} from '../../packages/node-agent/src/containers/networks/networks.ts';
import {
  type KernelAccess,
  type KernelInputs,
  realKernel,
} from '../../packages/node-agent/src/network/index.ts';
import { testInputs, testPools } from '../../packages/node-agent/src/network/testKernel.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { addNamespace, type Namespace } from '../support/namespaces.ts';
import { enableForwarding, shellIn } from '../support/subnets.ts';
import { untilReached } from './routedCluster.ts';

/** A machine or container, with its IPv4 and IPv6 address. */
export interface AttachedNamespace extends Namespace {
  readonly addresses: readonly [string, string];
}

/** The host. Its uplink is `eth0`, and the member birch has the address 192.0.2.2. */
export interface EdgeHost extends Namespace {
  readonly kernel: KernelAccess;
  /** Connects a namespace to `link`, which is a bridge if its name begins with `br-`. The host has address 1 of both networks. */
  attach(
    link: string,
    ipv4Base: string,
    ipv6Base: string,
    hostPart?: number,
  ): Promise<AttachedNamespace>;
  /** Returns what an agent on this host would compute its state from. */
  inputs(changes?: Partial<KernelInputs>): Promise<KernelInputs>;
}

/** The pools of the host's cluster. */
export const edgePools: readonly string[] = [
  'a=10.0.0.0/16',
  'a6=fd00:a::/64',
  'b=10.8.0.0/16',
  'b6=fd00:b::/64',
];

/** Creates the host, which forwards everything and checks no source address. */
export async function createEdgeHost(cleanup: Cleanup): Promise<EdgeHost> {
  let count = 0;
  async function add(): Promise<Namespace> {
    const namespace = await addNamespace(`hg-edge-${process.pid}-${count++}`, cleanup);
    await shellIn(
      namespace,
      'sysctl -qw net.ipv6.conf.default.accept_dad=0 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0',
    );
    return namespace;
  }
  const host = await add();
  await shellIn(host, enableForwarding);
  const run: KernelAccess['run'] = (program, args, input) =>
    realKernel.run('nsenter', [`--net=${host.path}`, program, ...args], input);
  const readIp: KernelAccess['readIp'] = (args, input) => run('ip', args, input);
  return {
    ...host,
    kernel: { ...realKernel, run, readIp, readFile: () => '' },
    async attach(link, ipv4Base, ipv6Base, hostPart = 2) {
      const other = await add();
      const port = link.startsWith('br-') ? `port${count}` : link;
      const bridge = `ip link show ${link} || ip link add ${link} address 02:00:00:00:00:01 up type bridge; ip link set ${port} master ${link}`;
      await shellIn(
        host,
        `ip link add ${port} up type veth peer name eth0 netns ${other.name}
        ${port === link ? '' : bridge}
        ip address replace ${ipv4Base}.1/24 dev ${link}; ip address replace ${ipv6Base}::1/120 dev ${link}`,
      );
      await shellIn(
        other,
        `ip link set eth0 up
        ip address add ${ipv4Base}.${hostPart}/24 dev eth0; ip address add ${ipv6Base}::${hostPart}/120 dev eth0
        ip route add default via ${ipv4Base}.1; ip route add default via ${ipv6Base}::1`,
      );
      await untilReached(other, { addresses: [`${ipv4Base}.1`, `${ipv6Base}::1`] });
      return { ...other, addresses: [`${ipv4Base}.${hostPart}`, `${ipv6Base}::${hostPart}`] };
    },
    async inputs(changes) {
      return testInputs({
        pools: testPools(...edgePools),
        holdings: [],
        tunnelAddresses: ['10.0.1.1', 'fd00:a::101'],
        networks: (await interfaceAddresses(readIp)).filter(hasSubnet),
        hostBridges: await hostBridges(readIp),
        ...changes,
      });
    },
  };
}
