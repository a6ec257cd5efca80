/** Detects Docker, and creates its bridge network with Hedgerow's IPAM driver. See docs/how-to/docker.md. */

import { type Result, refuse } from '@hedgerow/core';
import { overlaps, prefixOf } from '@hedgerow/core/address';
import type { PoolReport } from '../../contract/pools.ts';
import { bridgeName, tunnelDevice } from '../../host/routes/index.ts';
import { rowsOf } from '../../host/routes/runIp.ts';
import { defaultEngine, defaultSocket } from '../../integrations/docker/places.ts';
import { familyOf } from '../../support/addresses.ts';
import { backendOptions, checkBackend } from './dockerFirewall.ts';
import { type Host, systemctl } from './host.ts';
import { writeOwn } from './ownFiles.ts';
import { rangesIn, type UsedRange } from './ranges.ts';
import { nameTaken, networkName, ownLabel, type Runtime } from './runtime.ts';

interface Network {
  readonly Id?: string;
  readonly Name: string;
  readonly Internal?: boolean;
  readonly Driver: string;
  readonly IPAM: {
    readonly Driver: string;
    readonly Config?: readonly { readonly Subnet?: string }[] | null;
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
  return host.isInstalled('docker') && typeof host.contentAt(defaultEngine) === 'string';
}

/** Describes this host's Docker and its networks. Returns an empty list if Docker's daemon is not installed. */
export async function findDocker(host: Host): Promise<readonly Runtime[]> {
  if (!hasDaemon(host)) return [];
  const listed = await inspectNetworks(host);
  const networks = listed.ok ? rowsOf<Network>(listed.value) : [];
  const others = networks.filter(({ IPAM }) => IPAM.Driver !== 'hedgerow');
  // Reuse any bridge network that has Hedgerow's driver, because a second bridge for one pool would be unreachable.
  const existing = networks.find((each) => each.Driver === 'bridge' && !others.includes(each));
  const subnets = existing ? rangesOf(existing) : [];
  const clash = others.some(({ Name }) => Name === networkName) ? nameTaken : undefined;
  const isOwn = networks.some(({ Name, Labels }) => Name === networkName && Labels?.[ownLabel]);
  return [
    {
      id: 'docker',
      name: 'Docker',
      ranges: others.flatMap(rangesOf),
      obstacle: listed.ok ? clash : '"docker network ls" fails. Start Docker',
      isUnreachable: !listed.ok,
      example: `docker run --rm -it --network ${existing?.Name ?? networkName} busybox`,
      stored: existing && {
        uses: (pool) => subnets.some(({ prefix }) => overlaps(prefix, prefixOf(pool.prefix))),
        removal: `docker network rm ${existing.Name}`,
        link: existing.Internal ? undefined : { type: 'bridge', bridge: bridgeOf(existing) },
      },
      async create(target, pools) {
        const driver = await installDriver(target);
        if (!driver.ok) return driver;
        return existing ? checkBackend(target, existing) : createNetwork(target, pools);
      },
      ...(isOwn && {
        remove: (target: Host) => target.exec('docker', 'network', 'rm', networkName),
      }),
    },
  ];
}

async function inspectNetworks(host: Host): Promise<Result<string>> {
  const ids = await host.exec('docker', 'network', 'ls', '--quiet');
  if (!ids.ok) return ids;
  return host.exec('docker', 'network', 'inspect', ...ids.value.split('\n'));
}

function bridgeOf({ Id = '', Options }: Network): string {
  return Options?.['com.docker.network.bridge.name'] ?? `br-${Id.slice(0, 12)}`;
}

function rangesOf({ Name, IPAM }: Network): readonly UsedRange[] {
  return (IPAM.Config ?? []).flatMap(({ Subnet = '' }) =>
    rangesIn(Subnet, `the Docker network ${Name}`, 'docker'),
  );
}

async function installDriver(host: Host): Promise<Result<unknown>> {
  const isKnown = ['/usr/lib', '/etc'].some((top) =>
    host.exists(`${top}/docker/plugins/hedgerow.spec`),
  );
  const spec = '/etc/docker/plugins/hedgerow.spec';
  const address = `unix://${defaultSocket}\n`;
  const written = writeOwn(host, {
    ...(!isKnown && { [spec]: address }),
    // Write a second copy for Docker's snap, which has an /etc/docker of its own.
    ...(host.exists(snapCommand) && { [`/var/snap/docker/current${spec}`]: address }),
  });
  if (!written.ok) return written;
  return systemctl(host, 'enable', '--now', 'hedgerow-docker.socket');
}

async function createNetwork(host: Host, [pool]: readonly PoolReport[]): Promise<Result<unknown>> {
  if (pool === undefined || familyOf(pool.prefix) !== 4) {
    return refuse(
      'install',
      'A Docker bridge needs an IPv4 pool. Add one with "hedgerow pool add", or pass --skip docker.',
    );
  }
  const cluster = await host.node.clusterId();
  if (!cluster.ok) return cluster;
  const options = [
    `name=${bridgeName}`,
    'enable_ip_masquerade=false',
    `trusted_host_interfaces=${tunnelDevice(cluster.value)}`,
    ...(await backendOptions(host)),
  ];
  const created = await host.exec(
    'docker',
    ...['network', 'create', '--ipam-driver', 'hedgerow', '--subnet', pool.prefix],
    ...options.map((option) => `--opt=com.docker.network.bridge.${option}`),
    ...['--label', `${ownLabel}=true`, networkName],
  );
  if (created.ok || !host.exists(snapCommand)) return created;
  return refuse('install', `${created.error.message}. ${snapAdvice}`);
}
