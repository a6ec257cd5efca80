/**
 * Sends test packets from the packet probe's network namespace. If they get no answer, the host sends the same packets,
 * which shows where the path fails.
 */
import { must, ok, type Result } from '@hedgerow/core';
import { covers, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { waitFor } from '../../../cli/agentCalls.ts';
import type { Facts } from '../../../cli/doctor/facts.ts';
import { familyOf, withPrefixLength } from '../../../support/addresses.ts';
import { probeInterface as ownDevice } from './attach.ts';
import { findEchoProbe, findMaxPacketSize, ignoreFirewallRejects } from './echo.ts';
import { defaultRoute, linkOf, routeTo } from './links.ts';
import { hostNamespace, type ProbeOrigin } from './namespace.ts';
import type { EgressResult, MemberPath, ProbedPaths } from './types.ts';

/** How long to wait for IPv6 duplicate address detection, which normally takes up to 2 s. */
const ipv6DadTimeoutMs = 5_000;

/** The destinations of the packet probe, and the command with which it pings them. */
export interface ProbeTargets {
  readonly members: Facts['probes'];
  readonly pools: Facts['pools'];
  /** The address families whose outbound traffic the agent manages. */
  readonly outbound: readonly (4 | 6)[];
  /** The host's ping command, if it has one. */
  readonly ping: readonly string[] | undefined;
}

/**
 * Sends test packets from the probe's namespace, only to members, their containers and the default gateway. Rejects if
 * `nft` fails in the namespace.
 */
export async function tracePaths(
  namespace: ProbeOrigin,
  source: string,
  { members, pools, outbound, ping }: ProbeTargets,
): Promise<ProbedPaths> {
  const family = familyOf(source);
  const isUsable = (address: string): boolean =>
    familyOf(address) === family && !address.startsWith('fe80:');
  const peers = members
    .map((member) =>
      chooseTargets({ ...member, addresses: member.addresses.filter(isUsable) }, source, pools),
    )
    .filter(({ addresses }) => addresses.length > 0);
  const { gateway: next, dev = '' } = (await defaultRoute(hostNamespace, family)) ?? {};
  const gateway = next !== undefined && isUsable(next) ? next : undefined;
  const targets = peers.flatMap(({ addresses }) => addresses).concat(gateway ?? []);
  must(await ignoreFirewallRejects(namespace, targets));
  if (family === 6) await waitForIpv6Dad(namespace, source);
  const hasDefaultRoute = (await defaultRoute(namespace, family)) !== undefined;
  const [egress, ...paths] = await Promise.all([
    outbound.includes(family) ? traceEgress(namespace, gateway, dev, ping) : undefined,
    ...peers.map((peer) => traceMember(namespace, peer, ping)),
  ]);
  return { source, hasDefaultRoute, members: paths, egress };
}

type Peer = Facts['probes'][number] & Pick<MemberPath, 'containers'>;

/**
 * Chooses the addresses of a member that must answer packets from `source`. It omits those that isolation hides, and
 * prefers containers of the source's own pool, which show whether that network works on both hosts.
 */
function chooseTargets(
  member: Facts['probes'][number],
  source: string,
  pools: Facts['pools'],
): Peer {
  const poolOf = (address: string): Pool | undefined =>
    pools.find(({ prefix }) => covers(prefixOf(prefix), prefixOf(withPrefixLength(address))));
  const sourcePool = poolOf(source);
  const isInSourcePool = (address: string): boolean => poolOf(address) === sourcePool;
  const isAllowedByIsolation = (address: string): boolean =>
    isInSourcePool(address) || !(sourcePool?.isolated || poolOf(address)?.isolated);
  // A member with a tunnel lists the tunnel's address first.
  const tunnelAddresses = member.port === undefined ? [] : member.addresses.slice(0, 1);
  const otherAddresses = member.addresses.slice(tunnelAddresses.length);
  const containers = otherAddresses.filter(
    otherAddresses.some(isInSourcePool) ? isInSourcePool : isAllowedByIsolation,
  );
  return {
    ...member,
    addresses: [...tunnelAddresses.filter(isAllowedByIsolation), ...containers],
    containers,
  };
}

/** Waits until duplicate address detection has ended on both sides of a new link, which carries no IPv6 before that. */
async function waitForIpv6Dad(namespace: ProbeOrigin, source: string): Promise<void> {
  const { dev = '' } = (await routeTo(hostNamespace, source)) ?? {};
  const isSettled = async (): Promise<Result<boolean>> => {
    const linkEnds = await Promise.all([linkOf(namespace, ownDevice), linkOf(hostNamespace, dev)]);
    const isUsable = ({ local = '', tentative = false }): boolean =>
      local.startsWith('fe80:') && !tentative;
    return ok(linkEnds.every((end) => end?.addr_info.some(isUsable)));
  };
  await waitFor(isSettled, Boolean, ipv6DadTimeoutMs);
}

async function traceEgress(
  namespace: ProbeOrigin,
  gateway: string | undefined,
  device: string,
  ping: ProbeTargets['ping'],
): Promise<EgressResult> {
  if (gateway === undefined) return { outcome: 'no-gateway' };
  if (await findEchoProbe(namespace, gateway, ping)) return { outcome: 'answers', gateway, device };
  const outcome = (await findEchoProbe(hostNamespace, gateway, ping))
    ? 'answers-only-host'
    : 'silent';
  return { outcome, gateway, device };
}

async function traceMember(
  namespace: ProbeOrigin,
  { name, addresses, containers, answered: answeredHost }: Peer,
  ping: ProbeTargets['ping'],
): Promise<MemberPath> {
  const echoProbes = await Promise.all(
    addresses.map((each) => findEchoProbe(namespace, each, ping)),
  );
  // Take the last address that answers, to prefer a container. A member lists its tunnel's address first.
  const echo = echoProbes.findLast(Boolean);
  const hostAnsweredAddresses = echo ? [] : addresses.filter((each) => answeredHost.includes(each));
  const hostEchoProbes = await Promise.all(
    hostAnsweredAddresses.map((each) => findEchoProbe(hostNamespace, each, ping)),
  );
  const { dev: device = '' } = (await routeTo(hostNamespace, addresses[0] ?? '')) ?? {};
  const links = await Promise.all([linkOf(namespace, ownDevice), linkOf(hostNamespace, device)]);
  const minMtu = Math.min(...links.map((link) => link?.mtu ?? 1500));
  return {
    name,
    addresses,
    containers,
    answered: addresses.filter((_, at) => echoProbes[at]),
    answersOnlyHost: hostEchoProbes.some(Boolean),
    device,
    fullSize: minMtu,
    maxPacketBytes: echo && (await findMaxPacketSize(echo, minMtu)),
  };
}
