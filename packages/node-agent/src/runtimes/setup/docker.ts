/** Detects Docker, and creates its bridge network with Hedgerow's IPAM driver. See docs/how-to/docker.md. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix, overlaps, prefixOf } from '@hedgerow/core/address';
import { hasHostRanges } from '@hedgerow/core/internal/pool';
import { type Host, systemctl } from '../../cli/system/host.ts';
import { writeOwnFiles } from '../../cli/system/ownFiles.ts';
import { parseRanges, type UsedRange } from '../../cli/system/ranges.ts';
import { bridgeName } from '../../containers/networks/bridges.ts';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { familyOf } from '../../support/addresses.ts';
import { parseJsonRows } from '../../support/runIp.ts';
import { defaultEngineSocket, defaultSocket } from '../docker/defaults.ts';
import { fitsPool } from '../docker/poolId.ts';
import { backendOptions, checkNetworkFitsBackend, missingBackendOption } from './dockerFirewall.ts';
import { awaitRanges, checkOwnRange, chooseSubnet, whyRangeIsTaken } from './dockerRange.ts';
import { reconnectContainers } from './dockerReconnect.ts';
import { placeholderNetworkLabel } from './dockerStopped.ts';
import { networkPools } from './networkPools.ts';
import {
  createdByUpLabel,
  type NetworkLayout,
  type NewNetwork,
  nameTakenText,
  networkName,
  type Runtime,
  type StoredNetwork,
} from './runtime.ts';

/** A network, as Docker's API describes it. */
export interface DockerNetwork {
  readonly Id?: string;
  readonly Name: string;
  readonly Internal?: boolean;
  readonly Driver: string;
  readonly IPAM: {
    readonly Driver: string;
    readonly Config?: readonly { readonly Subnet?: string; readonly IPRange?: string }[] | null;
  };
  readonly Options?: Readonly<Record<string, string>>;
  readonly Labels?: Readonly<Record<string, string>>;
}

const snapCommand = '/snap/bin/docker';

const snapAdvice =
  'The confinement of the Docker snap may keep it from reaching the IPAM driver. Replace the snap with a Docker package ("apt install docker.io" on Ubuntu), or pass --skip docker.';

/**
 * True if Docker's daemon is installed. The command `docker` does not prove that: it may be Podman, which also makes
 * Docker's socket a link to its own.
 */
function hasDaemon(host: Host): boolean {
  if (host.isInstalled('dockerd') || ['/run/docker.pid', snapCommand].some(host.exists))
    return true;
  return host.isInstalled('docker') && typeof host.contentAt(defaultEngineSocket) === 'string';
}

/**
 * Describes this host's Docker and its networks. `neighbours` are Hedgerow's networks in the other runtimes. Returns an
 * empty list if Docker's daemon is not installed.
 */
export async function findDocker(
  host: Host,
  neighbours: readonly NetworkLayout[],
): Promise<readonly Runtime[]> {
  if (!hasDaemon(host)) return [];
  const listed = await inspectNetworks(host);
  const networks = listed.ok ? parseJsonRows<DockerNetwork>(listed.value) : [];
  const otherNetworks = networks.filter(({ IPAM }) => IPAM.Driver !== 'hedgerow');
  const ownNetworks = networks.filter((each) => !otherNetworks.includes(each));
  const stored = await Promise.all(ownNetworks.map((each) => toStoredNetwork(host, each)));
  const existing = findNetworkOfUp(
    ownNetworks,
    ownNetworks.length > 0 ? await chosenPools(host) : undefined,
  );
  const nameConflict = otherNetworks.some(({ Name }) => Name === networkName)
    ? nameTakenText
    : undefined;
  const createdByUp = networks.filter(isCreatedByUp).map(({ Name }) => Name);
  const whySkipped = (target: Host, pools: readonly PoolReport[]): string | undefined =>
    findNetworkOfUp(ownNetworks, pools) ? undefined : whyNoBridge(target, pools, neighbours);
  return [
    {
      id: 'docker',
      name: 'Docker',
      ranges: otherNetworks.flatMap(rangesOf),
      obstacle: listed.ok ? nameConflict : listed.error.message,
      isUnreachable: !listed.ok,
      example: `docker run --rm -it --network ${existing?.Name ?? networkName} busybox`,
      stored: stored.find(({ name }) => name === existing?.Name),
      networks: stored,
      whySkipped,
      create: (target, network) =>
        setUp(target, network, findNetworkOfUp(ownNetworks, network.pools), neighbours),
      ...(createdByUp.length > 0 && {
        remove: (target: Host) => target.exec('docker', 'network', 'rm', ...createdByUp),
      }),
    },
  ];
}

/** Installs the driver, and creates the network unless `reused` takes its place or another bridge has the host's range. */
async function setUp(
  host: Host,
  network: NewNetwork,
  reused: DockerNetwork | undefined,
  neighbours: readonly NetworkLayout[],
): Promise<Result<unknown>> {
  const driver = await installDriver(host);
  if (!driver.ok) return driver;
  const done = await (reused
    ? checkReusedNetwork(host, reused, network.pools)
    : createNetwork(host, network, neighbours));
  if (done.ok) await reconnectContainers(host);
  return done;
}

async function checkReusedNetwork(
  host: Host,
  network: DockerNetwork,
  pools: readonly PoolReport[],
): Promise<Result<void>> {
  for (const { prefix } of rangesOf(network)) {
    const pool = pools.find((each) => hasHostRanges(each) && fitsPool(prefix, each));
    if (pool === undefined) continue;
    const ranges = await awaitRanges(host, pool);
    if (!ranges.ok) return ranges;
    const rangeCheck = checkOwnRange(network.Name, formatPrefix(prefix), ranges.value);
    if (!rangeCheck.ok) return rangeCheck;
  }
  return checkNetworkFitsBackend(host, network);
}

/** Says why Docker can have no bridge in the first of these pools, if so. */
function whyNoBridge(
  host: Host,
  [pool]: readonly PoolReport[],
  neighbours: readonly NetworkLayout[],
): string | undefined {
  if (pool === undefined || !hasHostRanges(pool)) return undefined;
  const bridges = neighbours.flatMap(({ link, uses }) =>
    link?.type === 'bridge' && uses(pool) ? link.bridge : [],
  );
  return whyRangeIsTaken(host, pool, bridges);
}

function isCreatedByUp({ Name, Labels }: DockerNetwork): boolean {
  return Boolean(Labels?.[Name === networkName ? createdByUpLabel : placeholderNetworkLabel]);
}

/**
 * Finds the network of `up` among those that use the driver. Another bridge on its pool takes its place, because Docker
 * allows only one bridge for a subnet. While the pools are unknown, any bridge may be that one.
 */
function findNetworkOfUp(
  ownNetworks: readonly DockerNetwork[],
  pools: readonly PoolReport[] | undefined,
): DockerNetwork | undefined {
  const bridges = ownNetworks.filter(({ Driver }) => Driver === 'bridge');
  const namedNetwork = bridges.find(
    (each) => each.Name === networkName || bridgeOf(each) === bridgeName,
  );
  return (
    namedNetwork ?? bridges.find((each) => pools?.some((pool) => usesPool(each, pool)) ?? true)
  );
}

/** Returns the pools for the networks of `up`, or undefined if the agent does not answer. */
async function chosenPools(host: Host): Promise<readonly PoolReport[] | undefined> {
  // `pools` would wait for a stopped agent, which `up` starts only later.
  if (!(await host.node.isRunning())) return undefined;
  const all = await host.node.pools();
  const chosen = all.ok ? networkPools(all.value) : all;
  return chosen.ok ? chosen.value : undefined;
}

function usesPool(network: DockerNetwork, pool: Pick<PoolReport, 'prefix'>): boolean {
  return rangesOf(network).some(({ prefix }) => overlaps(prefix, prefixOf(pool.prefix)));
}

async function toStoredNetwork(host: Host, network: DockerNetwork): Promise<StoredNetwork> {
  const { Name: name, Driver, Internal = false, Options } = network;
  return {
    name,
    uses: (pool) => usesPool(network, pool),
    fits: (pool) => rangesOf(network).some(({ prefix }) => fitsPool(prefix, pool)),
    ipRanges: (network.IPAM.Config ?? []).flatMap(({ IPRange }) => IPRange || []),
    removal: `docker network rm ${name}`,
    isInternal: Internal,
    ...(Driver === 'bridge' && {
      link: { type: 'bridge', bridge: bridgeOf(network) },
      missingOption: Internal ? undefined : await missingBackendOption(host, Options ?? {}),
    }),
  };
}

/** Returns Docker's networks as JSON. The message of a refusal is the runtime's `obstacle`. */
async function inspectNetworks(host: Host): Promise<Result<string>> {
  if (await host.wouldStartDocker())
    return refuse('install', 'it is stopped. Run "systemctl start docker"');
  const failure = refuse('install', '"docker network ls" fails. Start Docker');
  const ids = await host.exec('docker', 'network', 'ls', '--quiet');
  if (!ids.ok) return failure;
  const inspected = await host.exec('docker', 'network', 'inspect', ...ids.value.split('\n'));
  return inspected.ok ? inspected : failure;
}

/** Returns the name of a bridge network's device. */
export function bridgeOf({ Id = '', Options }: DockerNetwork): string {
  return Options?.['com.docker.network.bridge.name'] ?? `br-${Id.slice(0, 12)}`;
}

function rangesOf({ Name, IPAM }: DockerNetwork): readonly UsedRange[] {
  return (IPAM.Config ?? []).flatMap(({ Subnet = '' }) =>
    parseRanges(Subnet, `the Docker network ${Name}`, 'docker'),
  );
}

/** True if the file exists through which Docker finds the driver. */
export function hasPluginSpec(host: Host): boolean {
  return ['/usr/lib', '/etc'].some((root) => host.exists(`${root}/docker/plugins/hedgerow.spec`));
}

async function installDriver(host: Host): Promise<Result<unknown>> {
  const specPath = '/etc/docker/plugins/hedgerow.spec';
  const socketUrl = `unix://${defaultSocket}\n`;
  const written = writeOwnFiles(host, {
    ...(!hasPluginSpec(host) && { [specPath]: socketUrl }),
    // Write a second copy for Docker's snap, which has an /etc/docker of its own.
    ...(host.exists(snapCommand) && { [`/var/snap/docker/current${specPath}`]: socketUrl }),
  });
  if (!written.ok) return written;
  return systemctl(host, 'enable', '--now', 'hedgerow-docker.socket');
}

async function createNetwork(
  host: Host,
  { pools, mtu }: NewNetwork,
  neighbours: readonly NetworkLayout[],
): Promise<Result<unknown>> {
  const [pool] = pools;
  if (pool === undefined || familyOf(pool.prefix) !== 4) {
    return refuse(
      'install',
      'A Docker bridge needs an IPv4 pool. Add one with "hedgerow pool add", or pass --skip docker.',
    );
  }
  if (pool.subnet === 'block' && !hasHostRanges(pool)) {
    return refuse(
      'install',
      `Pool ${pool.name} gives each address a subnet, but a Docker network needs one for all its containers. Repeat "hedgerow up" with --skip docker.`,
    );
  }
  const subnets = hasHostRanges(pool) ? await awaitRanges(host, pool) : ok([pool.prefix]);
  if (!subnets.ok) return subnets;
  const why = whyNoBridge(host, pools, neighbours);
  if (why === undefined) return createBridge(host, chooseSubnet(host, subnets.value), mtu);
  host.notify(`note: Docker is skipped, because ${why}`);
  return ok(undefined);
}

async function createBridge(
  host: Host,
  subnet: string,
  mtu: number | undefined,
): Promise<Result<unknown>> {
  const cluster = await host.node.clusterId();
  if (!cluster.ok) return cluster;
  const options = [
    `name=${bridgeName}`,
    'enable_ip_masquerade=false',
    `trusted_host_interfaces=${tunnelDeviceName(cluster.value)}`,
    ...(await backendOptions(host)),
  ];
  const created = await host.exec(
    'docker',
    ...['network', 'create', '--ipam-driver', 'hedgerow', '--subnet', subnet],
    ...options.map((option) => `--opt=com.docker.network.bridge.${option}`),
    ...(mtu === undefined ? [] : [`--opt=com.docker.network.driver.mtu=${mtu}`]),
    ...['--label', `${createdByUpLabel}=true`, networkName],
  );
  if (created.ok || !host.exists(snapCommand)) return created;
  return refuse('install', `${created.error.message}. ${snapAdvice}`);
}
