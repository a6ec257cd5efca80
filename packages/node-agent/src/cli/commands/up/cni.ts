/** The networks of the runtimes that call the standard CNI plugins: Podman, containerd and Nomad. */

import { basename, dirname, join } from 'node:path';
import type { PoolReport } from '../../../contract/pools.ts';
import { familyOf } from '../../../support/addresses.ts';
import { type CniFiles, confDir, fileName, nomadDir } from './cniFiles.ts';
import type { Content, Host } from './host.ts';
import { writeOwn } from './ownFiles.ts';
import { nameTaken, networkName, type Runtime } from './runtime.ts';

const binDir = '/opt/cni/bin';
const standard = ['loopback', 'ptp', 'portmap'];

/** The image in the examples. */
export const image = 'docker.io/library/busybox:latest';

/** containerd and Nomad. With `isOnly`, a host that has neither still gets a network file. */
export function findCni(host: Host, files: CniFiles, isOnly: boolean): readonly Runtime[] {
  const found: Runtime[] = [];
  if (host.isInstalled('containerd')) {
    const hasOthers = [...files.networks, ...files.unreadable].some(
      ({ path }) => dirname(path) === confDir,
    );
    const example = containerdExample(host, hasOthers);
    found.push(cniRuntime(host, files, { id: 'containerd', name: 'containerd', example }));
  }
  if (host.isInstalled('nomad')) {
    const example = `restart the Nomad client, then run a job with network { mode = "cni/${networkName}" }`;
    found.push(cniRuntime(host, files, { id: 'nomad', name: 'Nomad', example }));
  }
  if (found.length > 0 || !isOnly) return found;
  const example = `use the CNI network ${networkName}, or install Docker or Podman and repeat "hedgerow up"`;
  return [cniRuntime(host, files, { id: 'cni', name: 'CNI', example })];
}

function containerdExample(host: Host, hasOtherNetworks: boolean): string {
  if (host.isInstalled('nerdctl')) return `nerdctl run --rm -it --network ${networkName} busybox`;
  // ctr can use only the default network.
  if (host.isInstalled('ctr') && !hasOtherNetworks)
    return `ctr image pull ${image} && ctr run --rm -t --cni ${image} test`;
  return `with containerd, use the CNI network ${networkName}`;
}

/** A runtime that reads its networks from files. */
export function cniRuntime(
  host: Host,
  files: CniFiles,
  about: Pick<Runtime, 'id' | 'name' | 'example'>,
): Runtime {
  const directory = about.id === 'nomad' ? nomadDir : confDir;
  const existing = files.networks.find(
    ({ path, name }) => dirname(path) === directory && name === networkName,
  );
  return {
    ...about,
    ranges: [],
    obstacle: existing?.usesHedgerow === false ? nameTaken : missingPlugins(host),
    async create(target, pools) {
      const links = standard.map((plugin) =>
        link(target, join(binDir, plugin), findPlugin(target, plugin)),
      );
      const network = existing ? {} : { [join(directory, fileName)]: networkText(pools) };
      return writeOwn(target, Object.assign(pluginLink(target), ...links, network));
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

/** The link to Hedgerow's plugin, unless the host has the plugin. */
export function pluginLink(host: Host): Record<string, Content> {
  return link(host, join(binDir, 'hedgerow-ipam'), host.programPath('hedgerow-ipam'));
}

/** Links follow package upgrades, which copies would not. */
export function link(
  host: Host,
  path: string,
  target: string | undefined,
): Record<string, Content> {
  return target === undefined || host.exists(path) ? {} : { [path]: { link: target } };
}

function findPlugin(host: Host, name: string): string | undefined {
  const directories = [binDir, '/usr/lib/cni', '/usr/libexec/cni', '/usr/local/lib/cni'];
  return directories.map((directory) => join(directory, name)).find(host.exists);
}

/** The obstacle of a host that lacks a standard plugin. */
export function missingPlugins(host: Host): string | undefined {
  if (standard.every((name) => findPlugin(host, name))) return undefined;
  return 'the standard CNI plugins are missing. Install them (Debian: apt install containernetworking-plugins)';
}

/** True for a plugin that a network of the user names, or that an unreadable file may name. */
export function isNeeded({ networks, unreadable }: CniFiles, path: string): boolean {
  if (dirname(path) !== binDir) return false;
  return unreadable.length > 0 || networks.some(({ plugins }) => plugins.includes(basename(path)));
}
