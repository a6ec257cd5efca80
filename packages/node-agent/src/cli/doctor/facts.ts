/** What is known of a host before anybody judges it: plain data, so that each check can be tried with any host. */
import type { Pool } from '@hedgerow/core/pool';
import type { NodeReport, NodeRoutes, Status } from '../../contract/status.ts';
import type { Config } from '../config/index.ts';
import type { ForwardChain } from './firewall/chains.ts';

/** Everything that checks look at. */
export interface Facts {
  readonly config: Pick<Config, 'state' | 'run' | 'routes'>;
  /** Of this program. */
  readonly version: string;
  /** True if `up` wrote its first file, but not its last. */
  readonly isHalfUp?: boolean;
  readonly agent: AgentFacts;
  readonly state: DirectoryFacts;
  readonly run: DirectoryFacts;
  /** As the agent left them in the run directory of this boot. */
  readonly pools: readonly Pool[];
  /** Why addresses of pools are somebody else's on this host too, in words. */
  readonly overlaps: readonly string[];
  /** Files below /proc/sys by their names, `net.ipv4.ip_forward`; '' where there is none. */
  readonly switches: Readonly<Record<string, string>>;
  /** Undefined where the firewall cannot be read. */
  readonly firewall: readonly ForwardChain[] | undefined;
  /** Routes to other nodes, or why nobody can tell. */
  readonly routes: { readonly count: number; readonly problem?: string };
  /** What a few members reported, and which of their addresses answered. */
  readonly probes: readonly (NodeRoutes & { name: string; answered: readonly string[] })[];
  readonly ports: readonly PortFacts[];
  /** Attempts to reach members that are not connected. */
  readonly tries: readonly TryFacts[];
  readonly cni: CniFacts;
}

/** The agent of this host, or why it does not answer. */
export interface AgentFacts {
  readonly status?: Status;
  readonly nodes?: readonly NodeReport[];
  /** True if the plugin refuses to allocate, because the running agent has not confirmed its blocks for too long. */
  readonly unconfirmed?: boolean;
  readonly problem?: string;
}

/** A directory of the agent. */
export interface DirectoryFacts {
  readonly isThere: boolean;
  /** What is wrong with it, and what to do. */
  readonly problem?: string;
  readonly disk?: { readonly freeBytes: number; readonly freeFiles: number };
}

/** A port on which the agent is to listen. */
export interface PortFacts {
  readonly address: string;
  readonly answers: boolean;
}

/** One place where a member should be. */
export interface TryFacts {
  /** Of the member, or '' where only its address is known. */
  readonly name: string;
  readonly address: string;
  /** Why there was no connection, in words. */
  readonly problem?: string;
}

/** What container runtimes find here. */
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
  /** Why it does not run. */
  readonly problem?: string;
}

/** A network whose addresses come from our plugin, or a file that is no network. */
export interface NetworkFacts {
  readonly file: string;
  /** Why it cannot be read. */
  readonly problem?: string;
  readonly pools: readonly string[];
  readonly runDir?: string;
  /** Types of its plugins that lie in none of the directories. */
  readonly missing: readonly string[];
  /** The bridge of the standard plugin of that name. */
  readonly bridge?: string;
  /** What our plugin says to STATUS, where it refuses. */
  readonly refusal?: string;
}
