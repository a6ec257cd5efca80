/** Finds the container runtimes of this host, and their networks. */

import type { Host } from '../../cli/system/host.ts';
import { findCni } from './cni.ts';
import { type CniFiles, readCniFiles } from './cniFiles.ts';
import { findDocker } from './docker.ts';
import { findPodman } from './podman.ts';
import type { Runtime } from './runtime.ts';

/** These are the runtimes and the CNI files of a host. */
export interface NetworkFacts {
  /** The runtimes that are installed and not skipped. */
  readonly runtimes: readonly Runtime[];
  readonly cni: CniFiles;
}

/** Finds the runtimes and the CNI files, without calling the runtimes in `skip`. */
export async function gatherNetworks(host: Host, skip: readonly string[]): Promise<NetworkFacts> {
  const cni = readCniFiles(host);
  const podman = skip.includes('podman') ? [] : await findPodman(host, cni);
  const otherNetworks = [...cni.networks, ...podman.flatMap(({ networks = [] }) => networks)];
  const docker = skip.includes('docker') ? [] : await findDocker(host, otherNetworks);
  const engines = [...docker, ...podman];
  const others = await findCni(host, cni, engines.length === 0 && skip.length === 0);
  return { cni, runtimes: [...engines, ...others.filter(({ id }) => !skip.includes(id))] };
}
