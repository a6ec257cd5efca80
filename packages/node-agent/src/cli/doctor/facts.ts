/** The input of the checks. It is plain data, so tests can describe any host. */

import type { Result } from '@hedgerow/core';
import type { Alarm } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { DuplicateReport } from '../../contract/clusterView.ts';
import type { NodeReport, NodeRoutes, Status, StatusNotice } from '../../contract/status.ts';
import type { DnsNameFacts } from '../../dns/doctor/facts.ts';
import type { ForwardChain } from '../../network/doctor/firewall/chains.ts';
import type { TransitDrop } from '../../network/doctor/firewall/transit.ts';
import type { MissingModule } from '../../network/doctor/kernelModules.ts';
import type {
  DnsLookupResult,
  InterfacePluginConfig,
  PacketFacts,
} from '../../network/doctor/packets/types.ts';
import type { KernelDifference } from '../../network/index.ts';
import type { Runtime, StoredNetwork } from '../../runtimes/setup/runtime.ts';
import type { Config } from '../config/index.ts';

/** All facts about a host that the checks of `hedgerow doctor` use. */
export interface Facts {
  readonly config: Pick<Config, 'state' | 'run' | 'routes'>;
  /** The version of this program. */
  readonly version: string;
  /** True if `up` began to set up this host and did not finish. */
  readonly isUpUnfinished?: boolean;
  /** True if the configuration sets neither `pin-blocks` nor an option that rules out offline blocks. */
  readonly isPinningUnset?: boolean;
  /** The configured listen addresses that this host does not have. A running agent may still use older ones. */
  readonly foreignListen?: readonly string[];
  /** How the kernel differs from the agent's desired state. Undefined if that is unknown. */
  readonly kernel?: readonly KernelDifference[] | undefined;
  readonly agent: AgentFacts;
  /** The comparison of all members' addresses. `up` omits it, because it asks every member. */
  readonly comparison?: Result<DuplicateReport>;
  readonly state: DirectoryFacts;
  readonly run: DirectoryFacts;
  /** True if `doctor` runs in a pod of Kubernetes. */
  readonly isInPod?: boolean;
  /** The pools in the run directory of this boot. */
  readonly pools: readonly Pool[];
  /** Warnings about pools, such as overlaps with other networks of this host. */
  readonly overlaps: readonly StatusNotice[];
  /** Sysctl values by name, such as `net.ipv4.ip_forward`. A missing one is ''. */
  readonly sysctls: Readonly<Record<string, string>>;
  /** The firewall chains that filter forwarded packets. Undefined if the firewall cannot be read. */
  readonly firewall: readonly ForwardChain[] | undefined;
  readonly transitDrops?: readonly TransitDrop[];
  /** The paths of saved rulesets that nft cannot load because of our rules. */
  readonly unloadableRulesets?: readonly string[];
  /** The number of routes to other nodes, or why they cannot be listed. */
  readonly routes: { readonly count: number; readonly problem?: string };
  /** For a sample of members: the route mode and pool addresses that each reported, and the addresses that answered. */
  readonly probes: readonly (NodeRoutes & { name: string; answered: readonly string[] })[];
  readonly ports: readonly PortFacts[];
  /** Attempts to reach members that are not connected. */
  readonly dialAttempts: readonly DialAttempt[];
  /** The connected members that accept no new connection. `up` omits this. */
  readonly closedPorts?: readonly ClosedPort[];
  readonly cni: CniFacts;
  /** The MTU of the agent's tunnel device, if there is one. */
  readonly tunnelMtu?: number | undefined;
  /** The installed container runtimes. Undefined unless `up` has set up this host. */
  readonly runtimes?: readonly RuntimeFacts[] | undefined;
  /** The services that containers need. Undefined unless `up` has set up this host. */
  readonly services?: ServiceFacts | undefined;
  readonly driverless?: readonly DriverlessNetwork[];
  /** The kernel modules that this host needs and lacks. */
  readonly modules?: readonly MissingModule[];
  /** The result of the test DNS lookup from the host itself. It is undefined while the option `dns` is off. */
  readonly lookup?: DnsLookupResult | undefined;
  readonly names?: DnsNameFacts | undefined;
  readonly packets?: readonly PacketFacts[];
  /** How to install the standard CNI plugins on this host. */
  readonly pluginAdvice?: string;
}

/** The state of the services that containers need. */
export interface ServiceFacts {
  readonly hasSystemd: boolean;
  /** The units that this host needs, and that systemd does not start at the next boot. */
  readonly disabled: readonly { readonly unit: string; readonly isMasked: boolean }[];
  /** True if Docker runs, and Hedgerow's driver does not answer. */
  readonly isDriverDown: boolean;
  /** True if Docker uses the driver, and lacks the file through which it finds the driver when it starts. */
  readonly lacksPluginSpec?: boolean;
}

/** A Docker network that lacks Hedgerow's driver, so that Docker itself allocates addresses of a pool. */
export interface DriverlessNetwork {
  /** True if the subnet lies inside a range of this host. */
  readonly isInOwnRange?: boolean;
  readonly name: string;
  readonly device: string;
  readonly pool: string;
  readonly subnet: string;
  readonly remedy: string;
}

/** An installed container runtime. */
export interface RuntimeFacts extends Pick<Runtime, 'id' | 'name' | 'obstacle' | 'isUnreachable'> {
  readonly hasNetwork: boolean;
  /** True if the runtime had a Hedgerow network after the last `up`. */
  readonly wasConfigured: boolean;
  /** The networks that the runtime stores, and that use Hedgerow's driver. */
  readonly networks?: readonly RuntimeNetwork[];
  /** The stopped containers that Docker cannot start, because their network was created again. */
  readonly disconnected?: readonly string[];
  /** The user's networks that stopped Docker containers need, and that no longer exist. */
  readonly removedNetworks?: readonly RemovedNetwork[];
  /**
   * Whether Docker's iptables chains exist, and the command that restarts Docker. Absent unless Docker uses iptables.
   */
  readonly iptables?: { readonly hasChains: boolean; readonly restart: string } | undefined;
}

/** A removed Docker network that may have used Hedgerow's driver. */
export interface RemovedNetwork {
  readonly network: string;
  readonly containers: readonly string[];
  /** The prefix of the pool that it probably used, or `CIDR` if several are possible. */
  readonly subnet: string;
}

/** A Docker or Podman network that uses Hedgerow's driver. */
export interface RuntimeNetwork extends Omit<StoredNetwork, 'uses' | 'removal'> {
  /** The network's name in messages, such as "the Docker network back". */
  readonly label: string;
  readonly pools: readonly string[];
}

/** The agent of this host, or why it does not answer. */
export interface AgentFacts {
  readonly status?: Status;
  readonly nodes?: readonly NodeReport[];
  /** True if the plugin refuses to allocate, because the running agent has not confirmed its blocks for too long. */
  readonly unconfirmed?: boolean;
  /** True if no agent answers, but the plugin still allocates from open blocks. */
  readonly canAllocate?: boolean;
  /** The command that starts the agent, if this host is a member whose agent was stopped. */
  readonly startCommand?: string;
  /** True if no agent answers, and the run directory is that of a library member. */
  readonly isLibrary?: boolean;
  /** The alarm that a start would raise, if no agent answers and this host was forgotten or revoked. */
  readonly removal?: Alarm;
  readonly problem?: string;
}

/** A directory of the agent. */
export interface DirectoryFacts {
  readonly exists: boolean;
  /** What is wrong with the directory, and what to do. */
  readonly problem?: string;
  readonly disk?: {
    readonly freeBytes: number;
    readonly freeFiles: number;
    /** The size of the file system. Absent if it has no limit. */
    readonly totalBytes?: number;
    readonly totalFiles?: number;
  };
}

/** A port on which the agent is to listen. */
export interface PortFacts {
  readonly address: string;
  readonly answers: boolean;
  /** True if the port is on all IPv6 addresses, and IPv6 is off on the loopback interface, where it is tried. */
  readonly lacksIpv6?: boolean;
}

/** The agent port of a member, which accepts no new connection. */
export interface ClosedPort {
  readonly name: string;
  readonly address: string;
  readonly port: number;
}

/** The result of connecting to one of a member's addresses. */
export interface DialAttempt {
  /** The member's name, or '' if only its address is known. */
  readonly name: string;
  readonly address: string;
  /** Why the connection failed. */
  readonly problem?: string;
}

/** The CNI plugins and network files that container runtimes find on this host. */
export interface CniFacts {
  /** Where plugins were looked for. Like `confDirs`, it is empty in a container that does not see the host's directories. */
  readonly binDirs: readonly string[];
  readonly confDirs: readonly string[];
  readonly plugins: readonly PluginFacts[];
  readonly networks: readonly NetworkFacts[];
}

/** One copy of our plugin. */
export interface PluginFacts {
  readonly path: string;
  readonly version?: string;
  /** Why this copy of the plugin does not run. */
  readonly problem?: string;
}

/** A network whose addresses come from our plugin, or a file that cannot be parsed. */
export interface NetworkFacts {
  readonly file: string;
  /** Why the network file cannot be read. */
  readonly problem?: string;
  readonly pools: readonly string[];
  readonly runDir?: string;
  /** The plugins that the network names and that are not installed. */
  readonly missing: readonly string[];
  /** The device, if the network uses the `bridge` plugin. */
  readonly bridge?: string;
  /** The plugin that creates a container's interface. */
  readonly plugin?: InterfacePluginConfig;
  /** The plugin's error, if STATUS fails. */
  readonly refusal?: string;
}
