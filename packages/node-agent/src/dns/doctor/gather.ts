/** Resolves the names of running containers as the containers themselves would, and reads the host settings that break names. */
import { setTimeout as sleep } from 'node:timers/promises';
import { dnsHostsPath } from '@hedgerow/core/internal/claims';
import { callAgent } from '../../api/index.ts';
import type { Facts } from '../../cli/doctor/facts.ts';
import type { Host } from '../../cli/system/host.ts';
import { hostNamespace } from '../../network/doctor/packets/namespace.ts';
import type { NameRecord } from '../names.ts';
import {
  parseNameServers,
  type RunningContainer,
  runningContainers,
} from './containerResolvers.ts';
import type { ContainerLookup, DnsNameFacts } from './facts.ts';
import { lookUp } from './lookup.ts';

/** The most containers to look up from. Containers with the same name servers and gateway count once. */
const maxLookups = 8;
/** A container that has just started gets its name within this many attempts, a second apart. */
const maxAttempts = 6;
/** Docker's own DNS server, which forwards to the host's name servers. */
const dockerDnsServer = '127.0.0.11';

/** Gathers the facts about DNS names. Undefined while the option `dns` is off. */
export async function gatherDnsFacts(facts: Facts, host: Host): Promise<DnsNameFacts | undefined> {
  if (facts.lookup === undefined) return undefined;
  const directory = dnsHostsPath(facts.config.run);
  const isDeniedByAppArmor =
    /^(\S*\/)?dnsmasq \(enforce\)/m.test(host.read('/sys/kernel/security/apparmor/profiles')) &&
    !host.read('/etc/apparmor.d/local/usr.sbin.dnsmasq').includes(directory);
  // firewalld has this chain only while the setting is in effect.
  const firewalldChain = await host.exec(
    'nft',
    'list',
    'chain',
    'inet',
    'firewalld',
    'filter_INPUT_dnat',
  );
  return {
    containers: facts.lookup.failure === undefined ? await lookUpWithRetries(facts, host) : [],
    apparmorDeniedDir: isDeniedByAppArmor ? directory : undefined,
    hasStrictForwardPorts: firewalldChain.ok,
  };
}

async function lookUpWithRetries(facts: Facts, host: Host): Promise<readonly ContainerLookup[]> {
  for (let attempt = 1; ; attempt++) {
    const lookups = await lookUpContainers(facts, host);
    const isNamePending = lookups.some(
      ({ outcome }) => outcome === 'unnamed' || outcome === 'stale',
    );
    if (!isNamePending || attempt === maxAttempts) return lookups;
    await sleep(1000);
  }
}

async function lookUpContainers(facts: Facts, host: Host): Promise<readonly ContainerLookup[]> {
  const allocations = await callAgent(facts.config.run, 'GET /v1/addresses');
  const names = await callAgent(facts.config.run, 'GET /v1/names');
  if (!allocations.ok || !names.ok || !host.isInstalled('nsenter')) return [];
  // Skip the pools without routes, whose containers do not send their queries through this host.
  const routed = facts.pools.filter(({ routes }) => routes !== 'none').map(({ name }) => name);
  const running = runningContainers(allocations.value.filter(({ pool }) => routed.includes(pool)));
  const namesByAddress = Map.groupBy(names.value, ({ address }) => address);
  const isDnsIncomplete = facts.agent.status?.notices?.some(
    ({ code }) => code === 'dns-incomplete',
  );
  const unnamed = running.find(
    ({ allocation }) => allocation.network === 'docker' && !namesByAddress.has(allocation.address),
  );
  if (unnamed && !isDnsIncomplete)
    return [{ outcome: 'unnamed', address: unnamed.allocation.address }];
  const lookupsByResolver = new Map<string, Promise<ContainerLookup>>();
  const clients = running
    .filter(usesExternalResolver)
    .sort((a, b) => Number(a.isInternal) - Number(b.isInternal));
  for (const container of clients) {
    const { allocation, servers, gateway, isInternal } = container;
    const ownName = namesByAddress.get(allocation.address)?.find(({ state }) => state === 'served');
    // On an internal network the result depends on each container's `--dns`, which Docker's own server hides.
    const key = isInternal ? allocation.address : `${gateway} ${servers}`;
    if (ownName !== undefined && !lookupsByResolver.has(key) && lookupsByResolver.size < maxLookups)
      lookupsByResolver.set(
        key,
        lookUpInContainer(container, [ownName.name, ownName.address], host),
      );
  }
  return Promise.all(lookupsByResolver.values());
}

/** False for a container that has no name server, or runs its own. */
function usesExternalResolver({ servers: [first] }: RunningContainer): boolean {
  if (first === undefined) return false;
  return first === dockerDnsServer || !/^(127\.|::1$)/.test(first);
}

async function lookUpInContainer(
  { pid, servers, isInternal }: RunningContainer,
  record: NameRecord,
  host: Host,
): Promise<ContainerLookup> {
  const [name, address] = record;
  const fromHost = await lookUp(hostNamespace, ['127.0.0.1'], record);
  if (fromHost.failure !== undefined) return { outcome: 'stale', name, detail: fromHost.failure };
  const nsenterPrefix = ['nsenter', `--net=/proc/${pid}/ns/net`];
  const exec: typeof hostNamespace.exec = (command) =>
    hostNamespace.exec([...nsenterPrefix, ...command]);
  const { failure } = await lookUp({ exec }, servers, record);
  // A container that has ended meanwhile says nothing about names.
  if (failure === undefined || !host.exists(`/proc/${pid}/ns/net`)) return { outcome: 'resolves' };
  if (isInternal) {
    const server = await bridgeAddressFor(address);
    return { outcome: 'internal', name, ...(server && { server }) };
  }
  const forwardedTo =
    servers[0] === dockerDnsServer ? parseNameServers(host.read('/etc/resolv.conf')) : [];
  return { outcome: 'name-server', name, detail: failure, servers: [...servers, ...forwardedTo] };
}

/** Returns this host's address on the link of a container. Undefined if it has none there. */
async function bridgeAddressFor(address: string): Promise<string | undefined> {
  const route = await hostNamespace.exec(['ip', 'route', 'get', address]);
  return route.ok && !route.value.includes(' via ')
    ? / src (\S+)/.exec(route.value)?.[1]
    : undefined;
}
