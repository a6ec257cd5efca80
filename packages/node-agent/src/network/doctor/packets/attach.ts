/** Connects a probe's namespace as a runtime connects a container. It creates nothing in the kernel that outlives the namespace. */
import { existsSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import { runPlace } from '@hedgerow/core/internal/claims';
import { searchPath } from '../../../cli/system/host.ts';
import { parseRanges } from '../../../cli/system/ranges.ts';
import { allocate } from '../../../containers/allocator/allocate.ts';
import { nodeHost } from '../../../containers/allocator/context.ts';
import { releaseProbe } from '../../../containers/leaks/index.ts';
import { nodeFiles, readBootId } from '../../../containers/rundir/index.ts';
import { familyOf } from '../../../support/addresses.ts';
import { probeNetwork } from '../../../support/holderNames.ts';
import { runProgram } from '../../../support/programs.ts';
import { linkOf } from './links.ts';
import { hostNamespace, type ProbeNamespace } from './namespace.ts';
import type { InterfacePluginConfig, ProbedNetwork } from './types.ts';

/** The name of the interface in the packet probe's namespace. */
export const probeInterface = 'eth0';

/** The CNI error code for "try again later", which the plugin returns for a full pool. */
const tryAgainCode = 11;

/** How long the agent may take to open a block inside the subnet of a network whose pool has grown. */
const blockWaitMs = 5_000;

/** Where the agent and the CNI plugins are. */
export interface ProbeDirectories {
  readonly runDir: string;
  readonly binDirs: readonly string[];
}

/** Connects the packet probe's namespace to a network, and returns its addresses. Codes: `no-address`, `subnet-full`, `bridge-down`, `failed`. */
export async function attach(
  namespace: ProbeNamespace,
  network: ProbedNetwork,
  dirs: ProbeDirectories,
): Promise<Result<readonly string[]>> {
  const { bridge } = network;
  const link = bridge === undefined ? undefined : await linkOf(hostNamespace, bridge);
  if (link?.flags.includes('UP') === false)
    return refuse('bridge-down', `its bridge ${bridge} is down`);
  return network.plugin === undefined
    ? attachToBridge(namespace, network, dirs)
    : attachByPlugin(namespace, network.plugin, dirs);
}

async function attachByPlugin(
  { id, pid }: ProbeNamespace,
  plugin: InterfacePluginConfig,
  { runDir, binDirs }: ProbeDirectories,
): Promise<Result<readonly string[]>> {
  const path = binDirs.map((directory) => join(directory, plugin.type)).find(existsSync);
  if (path === undefined) return refuse('failed', `the plugin ${plugin.type} is not installed`);
  const env = {
    PATH: searchPath,
    CNI_COMMAND: 'ADD',
    CNI_CONTAINERID: id,
    CNI_NETNS: `/proc/${pid}/ns/net`,
    CNI_IFNAME: probeInterface,
    CNI_PATH: binDirs.join(':'),
  };
  // Turn off these two options, because their firewall rules would remain if `doctor` were killed.
  const withoutRules = { ...plugin, ipMasq: false, macspoofchk: false };
  const ipam = { ...plugin.ipam, runDir, waitMs: 0 };
  const input = JSON.stringify({ ...withoutRules, name: probeNetwork, ipam });
  const { error, stdout, stderr } = await runProgram(path, [], { env, input, timeout: 30_000 });
  const { ips = [], code, msg, details } = parseReply(stdout);
  if (error === null) return ok(ips.map(({ address }) => address.replace(/\/.*/, '')));
  const why = [msg, details].filter(Boolean).join(': ') || stderr.trim() || error.message.trim();
  return refuse(code === tryAgainCode ? 'no-address' : 'failed', `${path}: ${why}`);
}

interface CniReply {
  readonly ips?: readonly { readonly address: string }[];
  readonly code?: number;
  readonly msg?: string;
  readonly details?: string;
}

function parseReply(text: string): CniReply {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/**
 * Connects the namespace to Docker's bridge as Docker would. Docker itself attaches only containers, which need an
 * image.
 */
async function attachToBridge(
  namespace: ProbeNamespace,
  { bridge = '', pools, poolPrefix, ipRanges = [] }: ProbedNetwork,
  { runDir }: ProbeDirectories,
): Promise<Result<readonly string[]>> {
  const link = await linkOf(hostNamespace, bridge);
  const gateway = link?.addr_info.find(({ local = '' }) => isIPv4(local));
  if (link === undefined || gateway === undefined)
    return refuse('failed', `the bridge ${bridge} is missing or has no address`);
  // A network keeps its subnet when its pool grows, and the driver allocates only inside that subnet.
  const ipv4Range = ipRanges.find((range) => familyOf(range) === 4);
  const usable = parseRanges(ipv4Range ?? `${gateway.local}/${gateway.prefixlen}`, bridge).map(
    ({ prefix }) => prefix,
  );
  const exclude = poolPrefix ? subtract(prefixOf(poolPrefix), usable).map(formatPrefix) : [];
  const allocated = await allocate(
    { host: nodeHost, root: runDir, network: probeNetwork },
    { attachment: namespace.id, pools, exclude, waitMs: exclude.length > 0 ? blockWaitMs : 0 },
  );
  if (!allocated.ok && exclude.length > 0)
    return refuse(
      'subnet-full',
      `this host has no free address in its ${ipv4Range ? '--ip-range' : 'subnet'} ${usable.map(formatPrefix)}, which is only a part of its pool`,
    );
  if (!allocated.ok) return refuse('no-address', allocated.error.message);
  const addresses = allocated.value.map(({ address }) => address);
  const ipBatchCommand = ['ip', '-batch', '-'];
  const peer = `peer name ${probeInterface} mtu ${link.mtu} netns ${namespace.pid}`;
  const addVethCommand = `link add veth${namespace.id} up mtu ${link.mtu} master ${bridge} type veth ${peer}\n`;
  const created = await hostNamespace.exec(ipBatchCommand, addVethCommand);
  if (!created.ok) return created;
  const setupCommands = [
    `address add ${addresses[0]}/${gateway.prefixlen} dev ${probeInterface}`,
    `link set ${probeInterface} up`,
    `route add default via ${gateway.local}`,
  ];
  const configured = await namespace.exec(ipBatchCommand, `${setupCommands.join('\n')}\n`);
  return configured.ok ? ok(addresses) : configured;
}

/** Removes the interface, and then releases its addresses. If that fails, the agent releases them when the namespace has ended. */
export async function detach(
  namespace: ProbeNamespace,
  { bridge }: ProbedNetwork,
  addresses: readonly string[],
  { runDir }: ProbeDirectories,
): Promise<void> {
  const removed = await namespace.exec(['ip', 'link', 'delete', probeInterface]);
  if (!removed.ok) return;
  // Delete the bridge's neighbour entries, so that the next container on this address does not inherit the probe's MAC.
  if (bridge !== undefined)
    for (const address of addresses)
      await hostNamespace.exec(['ip', 'neigh', 'delete', address, 'dev', bridge]);
  const runPaths = runPlace(runDir, readBootId());
  if (runPaths !== undefined) releaseProbe(nodeFiles, runPaths, namespace.id);
}
