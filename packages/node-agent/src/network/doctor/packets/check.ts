/**
 * Checks the results of the packet probe. An unanswered packet is a problem only if its target answers smaller packets,
 * or packets from the host itself.
 */
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import type { Facts } from '../../../cli/doctor/facts.ts';
import { type Finding, okFinding, skippedFinding } from '../../../cli/doctor/findings.ts';
import { routingLimits } from '../../../contract/routing.ts';
import { familyOf } from '../../../support/addresses.ts';
import { dropsAddress } from '../firewall/chains.ts';
import { networkFault } from '../messages.ts';
import { areShadowed } from '../shadowedAddresses.ts';
import { forwardingRemedy } from './remedy.ts';
import type { EgressResult, MemberPath, ProbedPaths } from './types.ts';

/** The network and the pool's prefix from which packets were sent. */
interface ProbeSource {
  readonly network: string;
  readonly pool: string;
}

/** Checks the packet probe. Each network gets one finding for each probed member, and one for outbound traffic. */
export function checkPackets(facts: Facts): readonly Finding[] {
  return (facts.packets ?? []).flatMap(
    ({ label: network, skipped: why, failure, repair, paths }) => {
      if (why !== undefined) return skippedFinding(`no packets were sent from ${network}: ${why}`);
      if (failure !== undefined)
        return networkFault('packet-path', 'attach', { network, detail: failure, remedy: repair });
      return paths.flatMap((each) => checkPaths(facts, network, each));
    },
  );
}

function checkPaths(facts: Facts, network: string, paths: ProbedPaths): readonly Finding[] {
  const { source, hasDefaultRoute, members, egress } = paths;
  const address = parseAddress(source);
  const pool = facts.pools.find(
    ({ prefix }) => address.ok && contains(prefixOf(prefix), address.value),
  );
  if (pool === undefined) return [];
  const sender = { network, pool: pool.prefix };
  if (hasDefaultRoute)
    return [
      ...members.flatMap((member) => checkMemberPath(facts, sender, member)),
      ...(egress ? [checkEgress(facts, sender, egress)] : []),
    ];
  const destination = familyOf(source) === 4 ? '0.0.0.0/0' : '::/0';
  const reachedMembers = members.filter(({ answered }) => answered.length > 0);
  return [
    networkFault('packet-path', 'no-default-route', { network, destination }),
    ...reachedMembers.flatMap((member) => checkMemberPath(facts, sender, member)),
  ];
}

function checkMemberPath(
  facts: Facts,
  { network, pool }: ProbeSource,
  path: MemberPath,
): Finding[] {
  const { name, addresses, containers, answered, device, fullSize, maxPacketBytes } = path;
  if (path.answersOnlyHost) {
    const remedy = forwardingRemedy(facts, pool, 'members');
    return [networkFault('packet-path', 'not-forwarded', { network, name, device, remedy })];
  }
  if (maxPacketBytes !== undefined) {
    const remedy = mtuRemedy(facts, device, maxPacketBytes);
    return [
      networkFault('packet-path', 'mtu', { network, name, fullSize, mtu: maxPacketBytes, remedy }),
    ];
  }
  const answersHost = facts.probes.some((probe) =>
    probe.answered.some((each) => addresses.includes(each)),
  );
  // Skip a member that answers nothing at all, because `checkRoutes` reports it.
  if (answered.length === 0 && !answersHost) return [];
  const areContainersSilent =
    containers.length > 0 && !containers.some((each) => answered.includes(each));
  // `checkOverlaps` reports the network that takes their packets.
  if (areContainersSilent && areShadowed(facts.overlaps, containers)) return [];
  if (areContainersSilent)
    return [
      networkFault('packet-path', 'containers-silent', { network, name, addresses: containers }),
    ];
  if (answered.length === 0)
    return [
      skippedFinding(`${name} runs no container, and does not answer probes from ${network}`),
    ];
  return [
    okFinding(`packets of ${fullSize} bytes from ${network} reach ${answered.at(-1)} on ${name}`),
  ];
}

/** The tunnel adds at least this many bytes to a packet. */
const tunnelOverheadBytes = { plain: 50, encrypted: 130 } as const;

function mtuRemedy({ agent, runtimes }: Facts, device: string, mtu: number): string {
  const [minMtu] = routingLimits.tunnelMtu;
  const tunnelOverhead =
    tunnelOverheadBytes[agent.status?.tunnel?.encrypted ? 'encrypted' : 'plain'];
  if (mtu < minMtu && device === agent.status?.tunnel?.device)
    return `the tunnel needs an MTU of ${minMtu}, so let both hosts fragment its packets: set the MTU of their uplinks to ${mtu + tunnelOverhead}`;
  if (device !== agent.status?.tunnel?.device)
    return `lower the MTU on both hosts, now and at each boot: ip link set ${device} mtu ${mtu}`;
  return runtimes === undefined
    ? `restart the agents of both hosts with --tunnel-mtu ${mtu}. Without --forwarding on, also set the sysctl net.ipv4.tcp_mtu_probing=1 there`
    : `on both hosts, run: hedgerow up --tunnel-mtu ${mtu}`;
}

function checkEgress(facts: Facts, { network, pool }: ProbeSource, egress: EgressResult): Finding {
  const untestedText = `the IPv${familyOf(pool)} way out of ${network} is untested`;
  if (egress.outcome === 'no-gateway')
    return skippedFinding(
      `${untestedText}: this host has no default gateway that a container can address`,
    );
  const { outcome, gateway, device } = egress;
  if (outcome === 'silent')
    return skippedFinding(`${untestedText}: the gateway ${gateway} ignores probes`);
  if (outcome === 'answers')
    return okFinding(`packets from ${network} reach the gateway ${gateway}`);
  const blocker = facts.firewall?.find((chain) => dropsAddress(chain, gateway));
  if (blocker !== undefined) {
    const chain = `${blocker.label} of ${blocker.program}`;
    return networkFault('packet-path', 'gateway-blocked', { network, gateway, chain });
  }
  const remedy = forwardingRemedy(facts, pool, 'outside');
  return networkFault('packet-path', 'no-way-out', { network, gateway, device, remedy });
}
