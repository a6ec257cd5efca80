/** What `up` and `down` know of a container runtime. */

import type { Result } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';
import type { UsedRange } from '../../cli/system/ranges.ts';
import type { PoolReport } from '../../contract/pools.ts';

/** The name of the network in every runtime. */
export const networkName = 'hedgerow';

/** Marks the Docker and Podman networks that `down` may remove. */
export const createdByUpLabel = 'hedgerow.up';

/** How a network connects a container to the host. An `mtu` of 0 is the kernel's default. */
type NetworkLink =
  | { readonly type: 'bridge'; readonly bridge: string }
  | { readonly type: 'ptp'; readonly mtu: number };

/** A Hedgerow network that the runtime already stores. */
export interface StoredNetwork {
  readonly name: string;
  uses(pool: Pick<PoolReport, 'name' | 'prefix'>): boolean;
  /** For a network with its own subnet: false if the driver refuses that subnet for a pool that it overlaps. */
  fits?(pool: PoolReport): boolean;
  /** The pools that the network uses only while another is full. */
  readonly fallbacks?: readonly string[];
  /** The values of Docker's `--ip-range`. */
  readonly ipRanges?: readonly string[];
  /** The command that removes this network. */
  readonly removal: string;
  /** How the network connects containers to the host. Undefined for macvlan, whose packets bypass the host. */
  readonly link?: NetworkLink | undefined;
  /** True if the network's containers are not meant to reach outside addresses. */
  readonly isInternal: boolean;
  /** An option that the network needs to receive packets from other hosts, and lacks. */
  readonly missingOption?: string | undefined;
}

/** The pools of a network, and how it connects its containers. */
export type NetworkLayout = Pick<StoredNetwork, 'uses' | 'link'>;

/** The network that `up` creates in each runtime. */
export interface NewNetwork {
  /** At most one pool of each family, IPv4 first. */
  readonly pools: readonly PoolReport[];
  readonly hasDns: boolean;
  /** If undefined, the runtime chooses. */
  readonly mtu: number | undefined;
}

/** A runtime that is installed on this host. */
export interface Runtime {
  /** The runtime's name in `--skip`. `cni` stands for a runtime that `up` does not know. */
  readonly id: 'docker' | 'podman' | 'containerd' | 'nomad' | 'cni';
  readonly name: string;
  /** The address ranges of the runtime's other networks. */
  readonly ranges: readonly UsedRange[];
  /** Why `up` cannot create a network for this runtime, and what to do. */
  readonly obstacle?: string | undefined;
  /** True if the runtime did not list its networks. `obstacle` then says why. */
  readonly isUnreachable?: boolean;
  /** How to start a container on the network. */
  readonly example: string;
  /** The network of `up`, or one that takes its place. */
  readonly stored?: StoredNetwork | undefined;
  /** All networks that use Hedgerow's driver, including those that the user created. */
  readonly networks?: readonly StoredNetwork[];
  /** True if the runtime reads its networks from files, and one of them uses Hedgerow. */
  readonly hasFile?: boolean;
  /** Says why `create` leaves the runtime without a network in these pools, if it does. It needs a ready agent. */
  whySkipped?(host: Host, pools: readonly PoolReport[]): string | undefined;
  /** Creates the network unless it exists. */
  create(host: Host, network: NewNetwork): Promise<Result<unknown>>;
  /** Removes the network that `up` created. It is present only if the runtime itself stores such a network. */
  readonly remove?: (host: Host) => Promise<Result<unknown>>;
}

/** The reason why `up` cannot set up a runtime that already has another network of the same name. */
export const nameTakenText: string = `it has a network named ${networkName} that uses another allocator. Rename or remove that network`;

/** True if Docker has a network that uses Hedgerow's driver. */
export function hasDriverNetwork(runtimes: readonly Runtime[]): boolean {
  return runtimes.some(({ id, networks = [] }) => id === 'docker' && networks.length > 0);
}
