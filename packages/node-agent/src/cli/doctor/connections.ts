/** Checks the hosts that count as connected: an open connection may be stalled, or may be older than a firewall rule. */
import type { NodeReport } from '../../contract/status.ts';
import { ufwBlocksTcp } from '../../network/doctor/firewall/ufw.ts';
import { nameOrId } from '../../support/text.ts';
import { endpointOf, tryConnect } from './dial.ts';
import type { ClosedPort, Facts } from './facts.ts';
import type { Finding } from './findings.ts';
import { agentFault } from './messages.ts';

/** Opens a new TCP connection to each host that answers the agent, and returns the ports that accept none. */
export async function findClosedPorts(
  nodes: readonly NodeReport[] = [],
): Promise<readonly ClosedPort[]> {
  const answering = nodes.filter(({ state, told }) => state === 'connected' && told !== undefined);
  return (await Promise.all(answering.map(closedPortOf))).flatMap((closed) => closed ?? []);
}

async function closedPortOf(node: NodeReport): Promise<ClosedPort | undefined> {
  // A host behind NAT connects from an address that it does not announce, and need not accept connections.
  const endpoints = node.dial
    .flatMap((address) => endpointOf(address) ?? [])
    .filter(({ host }) => node.connectedAt?.includes(host));
  const [first] = endpoints;
  if (first === undefined) return undefined;
  // Try twice, so that a lost packet causes no finding.
  for (const { host, port } of [...endpoints, ...endpoints])
    if ((await tryConnect(host, port)) === undefined) return undefined;
  return { name: nameOrId(node), address: first.host, port: first.port };
}

/** Reports the connected hosts that do not answer, or accept no new connection. That includes this host. */
export function checkConnections(facts: Facts): readonly Finding[] {
  const { closedPorts = [], probes } = facts;
  // `checkRoutes` reports a host that drops the containers' packets too.
  const dropsAllPackets = (name: string): boolean =>
    probes.some(
      (probe) => probe.name === name && probe.addresses.length > 0 && probe.answered.length === 0,
    );
  return [
    ...unresponsiveHosts(facts).map((name) => agentFault('peer', 'unresponsive', { name })),
    ...closedPorts
      .filter(({ name }) => !dropsAllPackets(name))
      .map((closed) => agentFault('peer', 'port-closed', closed)),
    ...portsClosedByUfw(facts).map((port) => agentFault('peer', 'ufw-blocks', { port })),
  ];
}

/** The agent's ports that this host's ufw closes to the other members. A lone host needs none. */
function portsClosedByUfw({ agent: { nodes = [] }, ports, firewall = [] }: Facts): number[] {
  if (!nodes.some(({ state }) => state === 'connected' || state === 'silent')) return [];
  const ownPorts = new Set(ports.flatMap(({ address }) => endpointOf(address)?.port ?? []));
  return [...ownPorts].filter((port) => ufwBlocksTcp(firewall, port));
}

/** The names of the connected hosts that answered neither of two queries, unless another finding has the cause. */
function unresponsiveHosts({ agent, comparison, overlaps, packets = [] }: Facts): string[] {
  if (!comparison?.ok) return [];
  const isExplained =
    overlaps.some(({ code }) => code === 'slow') ||
    agent.status?.waiting.some(({ code, cause }) => code === 'words' || cause === 'write-refused');
  if (isExplained) return [];
  const missing = comparison.value.missing.map(({ member }) => member);
  const behindSmallMtu = packets
    .flatMap(({ paths }) => paths.flatMap(({ members }) => members))
    .filter(({ maxPacketBytes }) => maxPacketBytes !== undefined)
    .map(({ name }) => name);
  return (agent.nodes ?? [])
    .filter(({ state, told, member }) => state === 'connected' && !told && missing.includes(member))
    .map(nameOrId)
    .filter((name) => !behindSmallMtu.includes(name));
}
