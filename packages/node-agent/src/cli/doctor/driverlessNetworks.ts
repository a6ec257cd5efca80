/** Finds the Docker networks in which Docker's own allocator uses addresses of a pool, and the commands that recreate them. */
import { covers, formatPrefix, type Prefix, prefixOf } from '@hedgerow/core/address';
import type { FencedPool } from '@hedgerow/core/internal/fence';
import type { StatusNotice } from '../../contract/status.ts';
import { shellQuote } from '../../support/text.ts';
import { servesContainersIn } from '../../wording/overlapOutage.ts';
import { bridgeOf, type DockerNetwork } from '../system/docker.ts';
import { backendOptions, missingBackendOption } from '../system/dockerFirewall.ts';
import type { Host } from '../system/host.ts';
import { parseRanges } from '../system/ranges.ts';
import { networkName } from '../system/runtime.ts';
import type { DriverlessNetwork, Facts } from './facts.ts';
import { type Finding, faultFinding } from './findings.ts';

interface Container {
  readonly Name: string;
  readonly NetworkSettings: {
    readonly Networks: Readonly<Record<string, { readonly Aliases?: readonly string[] | null }>>;
  };
}

/** Asks Docker only if `up` has found it, or if the agent has seen one of its bridges in a pool. */
export async function gatherDriverlessNetworks(
  { runtimes = [], overlaps, pools }: Facts,
  host: Host,
): Promise<readonly DriverlessNetwork[]> {
  const hasDocker =
    runtimes.some(({ id }) => id === 'docker') ||
    overlaps.some(({ cause }) => cause === 'docker-network');
  if (!hasDocker) return [];
  const listed = await host.callDocker<readonly DockerNetwork[]>('/networks');
  if (!listed.ok) return [];
  // The old allocator is expected in a pool under migration.
  const activePools = pools.filter((pool: FencedPool) => !pool.disabled && !pool.fenced);
  const subnetsInUse = listed.value
    .filter(({ IPAM }) => IPAM.Driver === 'hedgerow')
    .flatMap(({ IPAM }) => (IPAM.Config ?? []).flatMap(({ Subnet }) => prefixesIn(Subnet)));
  const found: DriverlessNetwork[] = [];
  for (const network of listed.value.filter(usesOwnAllocator)) {
    const conflict = findConflict(network, activePools);
    if (conflict === undefined) continue;
    const { pool, subnet } = conflict;
    const poolPrefix = prefixOf(pool.prefix);
    // Docker allows one bridge for a subnet, and the driver needs the whole pool as that subnet.
    const canUsePool =
      pool.subnet !== 'block' &&
      covers(poolPrefix, subnet) &&
      !subnetsInUse.some((each) => covers(poolPrefix, each));
    found.push({
      name: network.Name,
      device: bridgeOf(network),
      pool: pool.name,
      subnet: formatPrefix(subnet),
      remedy: await remedyFor(host, network, canUsePool ? pool.prefix : undefined),
    });
  }
  return found;
}

/** The overlap of Docker's default bridge has another remedy, because that network cannot be removed. */
function usesOwnAllocator({ Name, IPAM }: DockerNetwork): boolean {
  return IPAM.Driver === 'default' && Name !== 'bridge';
}

function prefixesIn(text = ''): readonly Prefix[] {
  return parseRanges(text, '').map(({ prefix }) => prefix);
}

function findConflict(
  { IPAM }: DockerNetwork,
  pools: Facts['pools'],
): { readonly pool: Facts['pools'][number]; readonly subnet: Prefix } | undefined {
  for (const { Subnet, IPRange } of IPAM.Config ?? []) {
    const [subnet] = prefixesIn(Subnet);
    const [allocated] = prefixesIn(IPRange || Subnet);
    const pool = allocated && pools.find((each) => servesContainersIn(each, allocated));
    if (pool && subnet) return { pool, subnet };
  }
  return undefined;
}

/** Without `poolPrefix`, the network must move out of the pool. */
async function remedyFor(
  host: Host,
  network: DockerNetwork,
  poolPrefix: string | undefined,
): Promise<string> {
  if (network.Labels?.['com.docker.compose.project'] !== undefined)
    return composeRemedy(host, network, poolPrefix);
  const name = shellQuote(network.Name);
  const containers = await containersOn(host, network);
  const commands = [
    ...containers.map(({ container }) => `docker network disconnect ${name} ${container}`),
    `docker network rm ${name}`,
    await createCommand(host, network, poolPrefix),
    ...containers.map(({ container, aliasFlags }) =>
      ['docker network connect', ...aliasFlags, name, container].join(' '),
    ),
  ];
  const how = poolPrefix ? 'with the driver' : 'with a CIDR outside the pools';
  return `create it again ${how}, which gives its containers new addresses: ${commands.join(' && ')}`;
}

/** It avoids `docker compose down`, after which the services would start with new, empty anonymous volumes. */
async function composeRemedy(
  host: Host,
  { Name, Driver, Labels, Options }: DockerNetwork,
  poolPrefix: string | undefined,
): Promise<string> {
  const project = Labels?.['com.docker.compose.project'];
  const key = Labels?.['com.docker.compose.network'] ?? Name;
  const option = Driver === 'bridge' ? await missingBackendOption(host, Options) : undefined;
  const settings = [
    `"ipam: {driver: hedgerow, config: [{subnet: ${poolPrefix}}]}", Compose's form of --ipam-driver`,
    ...(option ? [`"driver_opts: {${option.replace('=', ': ')}}"`] : []),
  ];
  const change = poolPrefix ? settings.join(', and ') : 'a subnet outside the pools';
  const commands = `docker compose stop && docker network rm ${shellQuote(Name)} && docker compose up -d --force-recreate`;
  return `in the Compose file of ${project}, give the network ${key} ${change}. Then run there: ${commands}`;
}

async function createCommand(
  host: Host,
  { Name, Driver, Internal, Options, Labels }: DockerNetwork,
  poolPrefix: string | undefined,
): Promise<string> {
  if (Name === networkName && poolPrefix) return 'hedgerow up --yes';
  const needed = poolPrefix && Driver === 'bridge' ? await backendOptions(host) : [];
  const words = [
    ...(poolPrefix ? ['--ipam-driver', 'hedgerow', '--subnet', poolPrefix] : ['--subnet', 'CIDR']),
    ...(Driver === 'bridge' ? [] : ['--driver', Driver]),
    ...(Internal ? ['--internal'] : []),
    ...Object.entries(Options ?? {}).flatMap((option) => ['-o', option.join('=')]),
    ...needed.flatMap((option) => ['-o', `com.docker.network.bridge.${option}`]),
    ...Object.entries(Labels ?? {}).flatMap((label) => ['--label', label.join('=')]),
    Name,
  ];
  return `docker network create ${words.map(shellQuote).join(' ')}`;
}

/** Includes stopped containers, which could not start on a network that was created again. */
async function containersOn(
  host: Host,
  { Name: network }: DockerNetwork,
): Promise<readonly { readonly container: string; readonly aliasFlags: readonly string[] }[]> {
  const filters = encodeURIComponent(JSON.stringify({ network: [network] }));
  const listed = await host.callDocker<readonly { readonly Id: string }[]>(
    `/containers/json?all=1&filters=${filters}`,
  );
  const inspected = await Promise.all(
    (listed.ok ? listed.value : []).map(({ Id }) =>
      host.callDocker<Container>(`/containers/${Id}/json`),
    ),
  );
  return inspected
    .flatMap((each) => (each.ok ? each.value : []))
    .map(({ Name, NetworkSettings }) => ({
      container: Name.slice(1),
      aliasFlags: (NetworkSettings.Networks[network]?.Aliases ?? []).map(
        (alias) => `--alias ${shellQuote(alias)}`,
      ),
    }));
}

/** Reports each such network as a problem, because every host that has it allocates the same addresses. */
export function checkDriverlessNetworks({ driverless = [] }: Facts): readonly Finding[] {
  return driverless.map(({ device: _, ...args }) => faultFinding('runtime', 'no-driver', args));
}

/** True for the agent's warning about the bridge of a network that `checkDriverlessNetworks` reports. */
export function isDriverlessOverlap({ driverless = [] }: Facts, warning: StatusNotice): boolean {
  return (
    warning.code === 'overlap' && driverless.some(({ device }) => device === warning.args['device'])
  );
}
