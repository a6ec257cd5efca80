/** Detects Podman, and creates its network: with the netavark driver or, for Podman's CNI backend, as a file. */
import { ok, type Result } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';
import { writeOwnFiles } from '../../cli/system/ownFiles.ts';
import { parseRanges } from '../../cli/system/ranges.ts';
import { parseJsonRows } from '../../support/runIp.ts';
import { cniRuntime, exampleImage, pluginLink, symlinkIfMissing } from './cni.ts';
import type { CniFiles } from './cniFiles.ts';
import {
  createdByUpLabel,
  type NewNetwork,
  nameTakenText,
  networkName,
  type Runtime,
  type StoredNetwork,
} from './runtime.ts';
import { commonCniVersion } from './standardPlugins.ts';

interface PodmanNetwork {
  readonly name: string;
  readonly driver: string;
  readonly network_interface?: string;
  readonly internal?: boolean;
  readonly subnets?: readonly { readonly subnet: string }[] | null;
  readonly options?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
}

const podmanIdentity = {
  id: 'podman',
  name: 'Podman',
  example: `podman run --rm -it --network ${networkName} ${exampleImage}`,
} as const;

const podmanTooOldText =
  'the driver needs Podman 4.5. Upgrade, or select the CNI backend (docs/how-to/cni-runtimes.md#podman)';

/** Describes this host's Podman and its networks. Returns an empty list if Podman is not installed. */
export async function findPodman(host: Host, files: CniFiles): Promise<readonly Runtime[]> {
  if (!host.isInstalled('podman')) return [];
  const info = await host.exec(
    'podman',
    'info',
    '--format={{.Host.NetworkBackend}} {{.Version.Version}}',
  );
  if (!info.ok) return [unreachableRuntime(info.error.message)];
  const [backend, version = ''] = info.value.split(' ');
  if (backend === 'cni') return [await cniRuntime(host, files, podmanIdentity)];
  const listed = await host.exec('podman', 'network', 'ls', '--format=json');
  if (!listed.ok) return [unreachableRuntime(listed.error.message)];
  const networks = parseJsonRows<PodmanNetwork>(listed.value);
  if (/^4\.[0-4]\./.test(version)) return [netavarkRuntime(networks, podmanTooOldText)];
  const isNameTaken = networks.some(
    ({ name, driver }) => name === networkName && driver !== 'hedgerow',
  );
  if (isNameTaken) return [netavarkRuntime(networks, nameTakenText)];
  const cniVersionCheck = await commonCniVersion(host, ['1.0.0']);
  return [
    netavarkRuntime(networks, cniVersionCheck.ok ? undefined : cniVersionCheck.error.message),
  ];
}

function unreachableRuntime(why: string): Runtime {
  return { ...netavarkRuntime([], `${why}. Fix this`), isUnreachable: true };
}

function netavarkRuntime(
  networks: readonly PodmanNetwork[],
  obstacle: string | undefined,
): Runtime {
  const others = networks.filter(({ driver }) => driver !== 'hedgerow');
  const existing = networks.find(({ name }) => name === networkName);
  return {
    ...podmanIdentity,
    ranges: others.flatMap(({ name, subnets }) =>
      (subnets ?? []).flatMap(({ subnet }) => parseRanges(subnet, `the Podman network ${name}`)),
    ),
    obstacle,
    stored: existing && toStoredNetwork(existing),
    networks: networks.filter((each) => !others.includes(each)).map(toStoredNetwork),
    async create(host, network) {
      const driver = installDriver(host);
      if (!driver.ok) return driver;
      return existing ? ok(undefined) : createNetwork(host, network);
    },
    ...(existing?.labels?.[createdByUpLabel] && {
      remove: (host: Host) => host.exec('podman', 'network', 'rm', networkName),
    }),
  };
}

function toStoredNetwork(network: PodmanNetwork): StoredNetwork {
  const { name, options, internal = false, network_interface: bridge = '' } = network;
  const { pools = 'default', fallback = '', type = 'ptp', mtu = '0' } = options ?? {};
  const namesIn = (list: string): readonly string[] => list.split(/[+,\s]/);
  return {
    name,
    uses: (pool) => namesIn(`${pools}+${fallback}`).includes(pool.name),
    fallbacks: namesIn(fallback),
    removal: `podman network rm ${name}`,
    isInternal: internal,
    ...(type === 'ptp' && { link: { type, mtu: Number(mtu) } }),
    ...(type === 'bridge' && { link: { type, bridge } }),
  };
}

function installDriver(host: Host): Result<void> {
  const isPackaged = host.exists('/usr/lib/netavark/hedgerow');
  const driver = isPackaged
    ? {}
    : symlinkIfMissing(host, '/usr/local/lib/netavark/hedgerow', host.programPath('hedgerow'));
  return writeOwnFiles(host, { ...pluginLink(host), ...driver });
}

function createNetwork(host: Host, { pools, mtu }: NewNetwork): Promise<Result<unknown>> {
  const names = pools.map(({ name }) => name).join('+');
  const options = ['--driver=hedgerow', '--opt=masquerade=false', `--opt=pools=${names}`];
  if (mtu !== undefined) options.push(`--opt=mtu=${mtu}`);
  const label = `--label=${createdByUpLabel}=true`;
  return host.exec('podman', 'network', 'create', ...options, label, networkName);
}
