// Plays the container runtime of a host that runs examples/host-routes, with Debian's bridge and host-local plugins.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CniAnswer, callCni, debianPluginDir } from '../support/cni.ts';
import type { Namespace } from '../support/namespaces.ts';
import { until } from '../support/until.ts';
import type { Place } from './installedExample.ts';

/** A pool of eight ranges, and paths within the host's folder. */
export const hostRoutesVariables = {
  POOL: '10.244.0.0/21',
  CNI_DIR: '.',
  FLANNEL_ENV: 'run/subnet.env',
} as const;

/** A configuration of the bridge plugin. */
export interface Network {
  readonly bridge: string;
  readonly ipam: Readonly<Record<string, unknown>>;
}

/** The networks that the example has written. */
export function networksOf({ folder }: Place): readonly Network[] {
  return globSync(join(folder, '*.conf')).map((file) => JSON.parse(readFileSync(file, 'utf8')));
}

/** Waits until the example has written the network of this range. */
export function networkFor(place: Place, cidr: string): Promise<Network> {
  return until(`${place.name} has a network for ${cidr}`, () =>
    networksOf(place).find(({ ipam }) => ipam['subnet'] === cidr),
  );
}

/** host-local keeps its state in `leases` of the host's folder. */
export function callBridge(
  verb: 'ADD' | 'DEL',
  { host, folder }: Place,
  network: Network,
  container: Namespace,
): Promise<CniAnswer> {
  return callCni({
    plugin: join(debianPluginDir, 'bridge'),
    verb,
    config: { ...network, ipam: { ...network.ipam, dataDir: join(folder, 'leases') } },
    containerId: container.name,
    netns: container.path,
    prefix: host.enter,
  });
}
