/** Docker's network: a bridge with the IPAM driver, as docs/how-to/docker.md describes it. */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { overlaps, prefixOf } from '@hedgerow/core/address';
import type { PoolReport } from '../../../contract/pools.ts';
import { tunnelDevice } from '../../../host/routes/index.ts';
import { rowsOf } from '../../../host/routes/runIp.ts';
import { defaultSocket } from '../../../integrations/docker/places.ts';
import { familyOf } from '../../../support/addresses.ts';
import type { Io } from '../../io.ts';
import { writeOwn } from './ownFiles.ts';
import { rangesIn } from './ranges.ts';
import { bridgeName, nameTaken, networkName, ownLabel, type Runtime } from './runtime.ts';
import { exec, hasService, isInstalled } from './steps.ts';

interface Network {
  readonly Name: string;
  readonly Driver: string;
  readonly IPAM: { readonly Driver: string };
  readonly Labels?: Readonly<Record<string, string>>;
}

/** Docker, if its daemon is installed. The command `docker` alone may be Podman. */
export async function findDocker(io: Io): Promise<readonly Runtime[]> {
  if (!isInstalled('dockerd') && !existsSync('/run/docker.pid')) return [];
  const ids = await exec('docker', 'network', 'ls', '--quiet');
  const listed = ids.ok
    ? await exec('docker', 'network', 'inspect', ...ids.value.split('\n'))
    : ids;
  const networks = listed.ok ? rowsOf<Network>(listed.value) : [];
  const others = networks.filter(({ IPAM }) => IPAM.Driver !== 'hedgerow');
  // A second bridge for one pool would not be reachable.
  const existing = networks.find((each) => each.Driver === 'bridge' && !others.includes(each));
  const subnets = rangesIn(JSON.stringify(existing?.IPAM ?? {}), 'Docker');
  const clash = others.some(({ Name }) => Name === networkName) ? nameTaken : undefined;
  const isOwn = networks.some(({ Name, Labels }) => Name === networkName && Labels?.[ownLabel]);
  return [
    {
      name: 'Docker',
      ranges: others.flatMap(({ Name, IPAM }) =>
        rangesIn(JSON.stringify(IPAM), `the Docker network ${Name}`, 'docker'),
      ),
      obstacle: listed.ok ? clash : '"docker network ls" fails. Start Docker',
      example: `docker run --rm -it --network ${existing?.Name ?? networkName} busybox`,
      stored: existing && {
        uses: (pool) => subnets.some(({ prefix }) => overlaps(prefix, prefixOf(pool.prefix))),
        removal: `docker network rm ${existing.Name}`,
      },
      async create(pools, cluster) {
        const driver = await installDriver(io);
        return driver.ok && existing === undefined ? createNetwork(pools, cluster) : driver;
      },
      ...(isOwn && { remove: () => exec('docker', 'network', 'rm', networkName) }),
    },
  ];
}

async function installDriver(io: Io): Promise<Result<unknown>> {
  const isKnown = ['/usr/lib', '/etc'].some((top) =>
    existsSync(`${top}/docker/plugins/hedgerow.spec`),
  );
  const spec = { '/etc/docker/plugins/hedgerow.spec': `unix://${defaultSocket}\n` };
  const written = isKnown ? ok(undefined) : writeOwn(io, spec);
  if (!written.ok || !hasService()) return written;
  return exec('systemctl', 'enable', '--now', 'hedgerow-docker.socket');
}

async function createNetwork(
  [pool]: readonly PoolReport[],
  cluster: string,
): Promise<Result<unknown>> {
  if (pool === undefined || familyOf(pool.prefix) !== 4) {
    return refuse(
      'install',
      'A Docker bridge needs an IPv4 pool. Add one with "hedgerow pool add", or pass --skip docker.',
    );
  }
  const options = [
    `name=${bridgeName}`,
    'enable_ip_masquerade=false',
    `trusted_host_interfaces=${tunnelDevice(cluster)}`,
  ];
  return exec(
    'docker',
    ...['network', 'create', '--ipam-driver', 'hedgerow', '--subnet', pool.prefix],
    ...options.map((option) => `--opt=com.docker.network.bridge.${option}`),
    ...['--label', `${ownLabel}=true`, networkName],
  );
}
