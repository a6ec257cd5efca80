/** The networks of the runtimes that call the standard CNI plugins: Podman, containerd and Nomad. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { PoolReport } from '../../../contract/pools.ts';
import { rowsOf } from '../../../host/routes/runIp.ts';
import { familyOf } from '../../../support/addresses.ts';
import { namesIn, textOrEmpty } from '../../../support/files.ts';
import type { Io } from '../../io.ts';
import { builtAt } from '../install.ts';
import { type Content, writeOwn } from './ownFiles.ts';
import { rangesIn, type UsedRange } from './ranges.ts';
import { nameTaken, networkName, ownLabel, type Runtime } from './runtime.ts';
import { exec, isInstalled } from './steps.ts';

const binDir = '/opt/cni/bin';
const [confDir, nomadDir] = ['/etc/cni/net.d', '/opt/cni/config'];
const standard = ['loopback', 'ptp', 'portmap'];
const image = 'docker.io/library/busybox:latest';
/** It sorts last, because containerd makes the first file the default network. */
const fileName = 'zz-hedgerow.conflist';

interface PodmanNetwork {
  readonly name: string;
  readonly driver: string;
  readonly subnets?: unknown;
  readonly options?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Podman, with the driver or on its CNI backend. */
export async function findPodman(io: Io): Promise<readonly Runtime[]> {
  if (!isInstalled('podman')) return [];
  const example = `podman run --rm -it --network ${networkName} ${image}`;
  const info = await exec(
    'podman',
    'info',
    '--format={{.Host.NetworkBackend}} {{.Version.Version}}',
  );
  if (info.ok && info.value.startsWith('cni ')) return [cniRuntime(io, 'Podman', confDir, example)];
  const listed = info.ok ? await exec('podman', 'network', 'ls', '--format=json') : info;
  const networks = listed.ok ? rowsOf<PodmanNetwork>(listed.value) : [];
  const others = networks.filter(({ driver }) => driver !== 'hedgerow');
  const existing = networks.find(({ name }) => name === networkName);
  const { pools: named = 'default', fallback = '' } = existing?.options ?? {};
  let obstacle = listed.ok ? missingPlugins() : `${listed.error.message}. Fix this`;
  if (existing && others.includes(existing)) obstacle = nameTaken;
  if (info.ok && / 4\.[0-4]\./.test(info.value))
    obstacle =
      'the driver needs Podman 4.5. Upgrade, or select the CNI backend (docs/how-to/cni-runtimes.md#podman)';
  return [
    {
      name: 'Podman',
      ranges: others.flatMap(({ name, subnets = [] }) =>
        rangesIn(JSON.stringify(subnets), `the Podman network ${name}`),
      ),
      obstacle,
      example,
      stored: existing && {
        uses: ({ name }) => `${named}+${fallback}`.split(/[+,\s]/).includes(name),
        removal: `podman network rm ${networkName}`,
      },
      async create(pools) {
        const isPackaged = existsSync('/usr/lib/netavark/hedgerow');
        const driver = isPackaged
          ? {}
          : link('/usr/local/lib/netavark/hedgerow', builtAt('hedgerow'));
        const written = writeOwn(io, { ...pluginLink(), ...driver });
        if (!written.ok || existing) return written;
        const names = pools.map(({ name }) => name).join('+');
        const options = ['--driver=hedgerow', '--opt=masquerade=false', `--opt=pools=${names}`];
        const label = `--label=${ownLabel}=true`;
        return exec('podman', 'network', 'create', ...options, label, networkName);
      },
      ...(existing?.labels?.[ownLabel] && {
        remove: () => exec('podman', 'network', 'rm', networkName),
      }),
    },
  ];
}

/** containerd and Nomad. With `isOnly`, a host that has neither still gets a network file. */
export function findCni(io: Io, isOnly: boolean): readonly Runtime[] {
  const found: Runtime[] = [];
  if (isInstalled('containerd')) {
    // ctr can use only the default network.
    const example =
      isInstalled('nerdctl') || otherFiles(confDir).length > 0
        ? `nerdctl run --rm -it --network ${networkName} busybox`
        : `ctr image pull ${image} && ctr run --rm -t --cni ${image} test`;
    found.push(cniRuntime(io, 'containerd', confDir, example));
  }
  if (isInstalled('nomad')) {
    const example = `restart the Nomad client, then run a job with network { mode = "cni/${networkName}" }`;
    found.push(cniRuntime(io, 'Nomad', nomadDir, example));
  }
  if (found.length > 0 || !isOnly) return found;
  const example = `use the CNI network ${networkName}, or install Docker or Podman and repeat "hedgerow up"`;
  return [cniRuntime(io, 'CNI', confDir, example)];
}

function cniRuntime(io: Io, name: string, directory: string, example: string): Runtime {
  const path = join(directory, fileName);
  const named = new RegExp(`"name"\\s*:\\s*"${networkName}"`);
  const existing = otherFiles(directory)
    .map(textOrEmpty)
    .find((text) => named.test(text));
  return {
    name,
    ranges: [],
    obstacle: existing?.includes('hedgerow-ipam') === false ? nameTaken : missingPlugins(),
    example,
    async create(pools) {
      const links = standard.map((plugin) => link(join(binDir, plugin), findPlugin(plugin)));
      const network = existing === undefined ? { [path]: networkText(pools) } : {};
      return writeOwn(io, Object.assign(pluginLink(), ...links, network));
    },
  };
}

function networkText(pools: readonly PoolReport[]): string {
  const ipam = {
    type: 'hedgerow-ipam',
    pools: pools.map(({ name }) => name),
    routes: pools.map(({ prefix }) => ({ dst: familyOf(prefix) === 4 ? '0.0.0.0/0' : '::/0' })),
  };
  const plugins = [
    { type: 'ptp', capabilities: { ips: true }, ipam },
    { type: 'portmap', capabilities: { portMappings: true } },
    // Nomad does not bring up a container's loopback interface itself.
    { type: 'loopback' },
  ];
  return `${JSON.stringify({ cniVersion: '1.0.0', name: networkName, plugins }, undefined, 2)}\n`;
}

function pluginLink(): Record<string, Content> {
  return link(join(binDir, 'hedgerow-ipam'), builtAt('hedgerow-ipam'));
}

/** Links follow package upgrades, which copies would not. */
function link(path: string, target: string | undefined): Record<string, Content> {
  return target === undefined || existsSync(path) ? {} : { [path]: { link: target } };
}

function findPlugin(name: string): string | undefined {
  const directories = [binDir, '/usr/lib/cni', '/usr/libexec/cni', '/usr/local/lib/cni'];
  return directories.map((directory) => join(directory, name)).find(existsSync);
}

function missingPlugins(): string | undefined {
  if (standard.every(findPlugin)) return undefined;
  return 'the standard CNI plugins are missing. Install them (Debian: apt install containernetworking-plugins)';
}

function otherFiles(...directories: string[]): readonly string[] {
  return directories.flatMap((directory) =>
    namesIn(directory)
      .filter((name) => name !== fileName && /\.(conflist|conf|json)$/.test(name))
      .map((name) => join(directory, name)),
  );
}

/** True for a plugin that a network of the user names. */
export function isNeeded(path: string): boolean {
  const names = (file: string): boolean => textOrEmpty(file).includes(`"${basename(path)}"`);
  return dirname(path) === binDir && otherFiles(confDir, nomadDir).some(names);
}

/** The ranges of the CNI networks that use another allocator. */
export function cniRanges(): readonly UsedRange[] {
  return otherFiles(confDir, nomadDir).flatMap((file) => {
    const text = textOrEmpty(file);
    if (text.includes('"hedgerow-ipam"')) return [];
    const ranges = text.match(/"(subnet|range)"\s*:\s*"[^"]*"/gi) ?? [];
    return rangesIn(ranges.join(), file, /"(host-local|whereabouts)"/.exec(text)?.[1]);
  });
}
