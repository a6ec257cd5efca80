/** The networks of the runtimes that call the standard CNI plugins: Podman, containerd and Nomad. */

import { basename, dirname, join } from 'node:path';
import { dnsDomain } from '@hedgerow/core/internal/claims';
import type { FileContent, Host } from '../../cli/system/host.ts';
import { writeOwnFiles } from '../../cli/system/ownFiles.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { familyOf } from '../../support/addresses.ts';
import { type CniFiles, confDir, nomadConfDir, ownConflistName } from './cniFiles.ts';
import { type NewNetwork, nameTakenText, networkName, type Runtime } from './runtime.ts';
import { binDir, commonCniVersion, findPlugin, linkedPlugins } from './standardPlugins.ts';

/**
 * The CNI versions that `up` may put in its network file, in order of preference. The standard plugins have supported
 * CNI 0.4.0 since their release 0.8.
 */
const cniVersions = ['1.0.0', '0.4.0'];

/** The container image in the example commands that `up` prints. */
export const exampleImage = 'docker.io/library/busybox:latest';

/** Finds containerd and Nomad. With `needsFallback`, a host that has neither still gets a CNI network file. */
export async function findCni(
  host: Host,
  files: CniFiles,
  needsFallback: boolean,
): Promise<readonly Runtime[]> {
  const found: Runtime[] = [];
  if (host.isInstalled('containerd')) {
    const hasOthers = [...files.networks, ...files.unreadable].some(
      ({ path }) => dirname(path) === confDir,
    );
    const example = containerdExample(host, hasOthers);
    found.push(await cniRuntime(host, files, { id: 'containerd', name: 'containerd', example }));
  }
  if (host.isInstalled('nomad')) {
    const example = `restart the Nomad client, then run a job with network { mode = "cni/${networkName}" }`;
    found.push(await cniRuntime(host, files, { id: 'nomad', name: 'Nomad', example }));
  }
  if (found.length > 0 || !needsFallback) return found;
  const example = `use the CNI network ${networkName}, or install Docker or Podman and repeat "hedgerow up"`;
  return [await cniRuntime(host, files, { id: 'cni', name: 'CNI', example })];
}

function containerdExample(host: Host, hasOtherNetworks: boolean): string {
  if (host.isInstalled('nerdctl')) return `nerdctl run --rm -it --network ${networkName} busybox`;
  // Suggest `ctr` only if the host has no other CNI network, because `ctr` can use only the default network.
  if (host.isInstalled('ctr') && !hasOtherNetworks)
    return `ctr image pull ${exampleImage} && ctr run --rm -t --cni ${exampleImage} test`;
  return `with containerd, use the CNI network ${networkName}`;
}

/** Describes a container runtime that reads its networks from CNI files, and how `up` creates a network for it. */
export async function cniRuntime(
  host: Host,
  files: CniFiles,
  identity: Pick<Runtime, 'id' | 'name' | 'example'>,
): Promise<Runtime> {
  const directory = identity.id === 'nomad' ? nomadConfDir : confDir;
  const existing = files.networks.find(
    ({ path, name }) => dirname(path) === directory && name === networkName,
  );
  const version = await commonCniVersion(host, cniVersions);
  const versionProblem = version.ok ? undefined : version.error.message;
  return {
    ...identity,
    hasFile:
      host.exists(join(directory, ownConflistName)) ||
      files.networks.some(({ path, usesHedgerow }) => usesHedgerow && dirname(path) === directory),
    ranges: [],
    obstacle: existing?.usesHedgerow === false ? nameTakenText : versionProblem,
    async create(target, wanted) {
      if (!version.ok) return version;
      const links = linkedPlugins.map((plugin) =>
        symlinkIfMissing(target, join(binDir, plugin), findPlugin(target, plugin)),
      );
      const network = existing
        ? {}
        : { [join(directory, ownConflistName)]: networkText(wanted, version.value) };
      return writeOwnFiles(target, Object.assign(pluginLink(target), ...links, network));
    },
  };
}

/** The plugin that creates a container's interface, with a default route for each pool. */
export function ptpPlugin(pools: readonly Pick<PoolReport, 'name' | 'prefix'>[]): {
  type: string;
  capabilities: object;
  ipam: object;
} {
  const ipam = {
    type: 'hedgerow-ipam',
    pools: pools.map(({ name }) => name),
    routes: pools.map(({ prefix }) => ({ dst: familyOf(prefix) === 4 ? '0.0.0.0/0' : '::/0' })),
  };
  return { type: 'ptp', capabilities: { ips: true }, ipam };
}

function networkText({ pools, hasDns, mtu }: NewNetwork, cniVersion: string): string {
  const ptp = ptpPlugin(pools);
  const mainPlugin = { ...ptp, mtu, ipam: { ...ptp.ipam, previousAddress: true } };
  const dnsSettings = {
    capabilities: { ...mainPlugin.capabilities, aliases: true },
    ipam: { ...mainPlugin.ipam, dns: { search: [dnsDomain] } },
  };
  const plugins = [
    hasDns ? { ...mainPlugin, ...dnsSettings } : mainPlugin,
    { type: 'portmap', capabilities: { portMappings: true } },
    // Add the loopback plugin, because Nomad does not bring up a container's loopback interface itself.
    { type: 'loopback' },
  ];
  return `${JSON.stringify({ cniVersion, name: networkName, plugins }, undefined, 2)}\n`;
}

/**
 * Describes the symbolic link that installs `hedgerow-ipam` in `binDir`. It is empty if the plugin is already there.
 */
export function pluginLink(host: Host): Record<string, FileContent> {
  return symlinkIfMissing(host, join(binDir, 'hedgerow-ipam'), host.programPath('hedgerow-ipam'));
}

/** Describes a symbolic link to `target`, unless `path` exists. Unlike a copy, a link follows package upgrades. */
export function symlinkIfMissing(
  host: Host,
  path: string,
  target: string | undefined,
): Record<string, FileContent> {
  return target === undefined || host.exists(path) ? {} : { [path]: { link: target } };
}

/**
 * True if `path` is a CNI plugin that one of the user's networks calls. If any network file is unreadable, every plugin
 * counts as needed.
 */
export function isPluginNeeded({ networks, unreadable }: CniFiles, path: string): boolean {
  if (dirname(path) !== binDir) return false;
  return unreadable.length > 0 || networks.some(({ plugins }) => plugins.includes(basename(path)));
}
