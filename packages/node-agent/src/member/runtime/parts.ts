/** The parts of a running agent, which its operations, status reports and tasks share. */

import type { EventEmitter } from 'node:events';
import type { Result } from '@hedgerow/core';
import type { Address } from '@hedgerow/core/address';
import type { ClusterEvent, Env, Waiting } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { LibraryKind } from '@hedgerow/core/internal/diagnostics';
import type { Genesis } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Versioned } from '@hedgerow/core/internal/register';
import type { FindingsStore } from '../../containers/findings.ts';
import type { DurableAddresses, RunDirectory } from '../../containers/rundir/index.ts';
import type { AgentEvents, AgentOptions } from '../../contract/agent.ts';
import type { LeaveReport } from '../../contract/departures.ts';
import type { Log } from '../../contract/log.ts';
import type { TunnelStatus } from '../../contract/status.ts';
import type { SharedNames } from '../../ipam/names/nameLog.ts';
import type { Route, RouteProblem } from '../../network/index.ts';
import type { RouteMode } from '../../network/modes/mode.ts';
import type { announcedEndpoints } from '../../network/tunnel/endpoint.ts';
import type { OwnRanges } from '../../ranges/ownRanges.ts';
import type { GuestTracker } from '../admission/access.ts';
import type { MemberPoll, PreSharedKeys } from '../admission/preSharedKeys.ts';
import type { BlockUser, Feature } from '../feature.ts';
import type { Journal } from '../journal/journal.ts';
import type { OpenedState } from '../store/index.ts';
import type { Transport } from '../transport/index.ts';
import type { PollService } from '../transport/types.ts';
import type { VerifiedVoteCache } from './checkedVotes.ts';
import type { Shell } from './shell.ts';
import type { DeferredStore, StoredSet } from './storedSet.ts';
import type { TaskReports } from './taskReports.ts';
import type { HostTasks, Tasks } from './tasks.ts';

/** The parts that need only the options and the state directory. */
export interface StoredNode {
  readonly options: AgentOptions;
  readonly log: Log;
  readonly name: string;
  /** The genesis without its pools, which may be outdated. Use `Parts.pools` for those. */
  readonly genesis: Omit<Genesis, 'pools'>;
  readonly state: OpenedState;
  /** True if this start found its state directory copied, moved or restored, and `alone` does not override that. */
  readonly isCopied: boolean;
  /** The register as it was loaded from the database at the start. */
  readonly register: Versioned;
  readonly env: Env;
  readonly shell: Shell;
  readonly deferredStore: DeferredStore;
  readonly evictUpdate: StoredSet['evictUpdate'];
  readonly compact: StoredSet['compact'];
  readonly votes: VerifiedVoteCache;
  /** The kind that the library opened. Undefined if an operator or `createAgent` started this agent. */
  readonly library: LibraryKind | undefined;
}

/** How the library opens a member. A peer publishes `value`, a JSON text. */
export type LibraryRole = PortSharing &
  ({ readonly kind: 'replica' } | { readonly kind: 'peer'; readonly value: string | undefined });

/** What the library does on the agent's port, before and after the agent starts. */
export interface PortSharing {
  /** Frees the port. The agent calls it just before it listens, so that the port never seems unused. */
  readonly release?: (() => Promise<void>) | undefined;
  readonly polls?: PollService | undefined;
  /** Refuses a state directory before anything in it changes. */
  readonly checkState?: (state: OpenedState) => Result<void>;
}

/** The parts of a running member. */
export interface Parts extends StoredNode {
  readonly features: Feature[];
  /** The feature that uses this member's blocks. */
  blocks: BlockUser;
  host?: HostParts | undefined;
  ranges?: OwnRanges | undefined;
  /** The current pools whose containers this agent serves; see also `poolKinds.ts`. An authority may change them at any time. */
  readonly pools: readonly Pool[];
  readonly transport: Transport;
  readonly preSharedKeys: PreSharedKeys;
  readonly guests: GuestTracker;
  readonly pollMembers: MemberPoll;
  readonly events: EventEmitter<AgentEvents>;
  readonly journal: Journal;
  /** When the agent started, by `performance.now()`. */
  readonly startedMs: number;
  readonly departures: Departures;
  readonly tasks: Tasks;
  readonly reports: TaskReports;
  readonly durable: DurableAddresses;
  readonly sharedNames: SharedNames;
  /** The safety checks that could not run, by name. */
  readonly failedChecks: Map<string, Waiting>;
}

/** The parts of an agent that serves containers. `createHost.ts` builds them, and no other kind loads their code. */
export interface HostParts extends Parts {
  /** These same parts. Code for all kinds reaches the machine only through this field. */
  readonly host: HostParts;
  readonly bootId: string;
  readonly runDirectory: RunDirectory;
  readonly routeMode: RouteMode;
  readonly routes: Routes | undefined;
  readonly tunnel?: Tunnel;
  readonly tasks: Tasks & HostTasks;
  readonly findings: FindingsStore;
  readonly poolFiles: PoolFiles;
  /** Returns the reasons why some prefixes got no route when the agent last updated the kernel. */
  readonly routeProblems: () => readonly RouteProblem[];
  /**
   * The addresses that the hold-down probe skips. Each is excluded from its pool, and an operator has confirmed that
   * the machine which answers there is not a container of the forgotten member.
   */
  readonly probeExempt: Map<string, Address>;
}

/**
 * Writes the pool files, which tell plugins what they may allocate on this host. It also reports the withheld addresses
 * to the reducer.
 */
export interface PoolFiles {
  /** Writes the pool files. Returns false if that fails. */
  write(): boolean;
  /**
   * False if the withheld addresses did not all fit into the pool files. The files then favour those in open blocks, so
   * they must be written again when another block opens.
   */
  isComplete(): boolean;
  /** False while the run directory lacks a fence that this node knows of, because a write failed. */
  isFencePublished(): boolean;
  /** Lets the block of a withheld address open while `claim` runs. Plugins still cannot allocate the address. */
  whileAdopting<T>(address: Address, claim: () => Promise<T>): Promise<T>;
}

/** How a `forget` ended. */
export type ForgottenEvent = Extract<ClusterEvent, { type: 'forgotten' }>;

/** The progress of each `forget`, and of this node's `leave`, since the agent started. */
interface Departures {
  /** The outcome of each member's `forget`; undefined while it is running. */
  readonly forgets: Map<MemberId, ForgottenEvent | undefined>;
  leaveState: LeaveReport['state'];
}

/** The loop that keeps routes, the tunnel and firewall rules in the kernel. */
export interface Routes {
  /** Call it when ownership, pools or a node address have changed. */
  update(): void;
  /** Call it when the reducer has run. */
  onIdle(): void;
  /** Resolves when the agent has compared and repaired the kernel in a round that began after this call. */
  settled(): Promise<void>;
  /** Resolves when the agent has first tried to write its firewall rules. That round may last much longer. */
  readonly firewallWritten: Promise<void>;
  /** Replaces the routes of the hold-down probe. Resolves like `settled`. */
  setTemporary(routes: readonly Route[]): Promise<void>;
  /** True if the agent turns IP forwarding on by itself, so that the user need not. */
  turnsOnForwarding(): boolean;
  /** Stops the loop, and leaves the kernel as it is. */
  stop(): Promise<void>;
  /** Stops the loop, and removes the routes, the tunnel and the rules that it manages. */
  remove(): Promise<void>;
}

/** The tunnel of a running agent. */
export interface Tunnel {
  /**
   * Returns the family of the tunnel's outer packets: IPv4, unless this node has only IPv6 node addresses. Throws if
   * the agent has not yet applied its desired state for the first time.
   */
  family(): 4 | 6;
  /** This member's WireGuard public key, if the tunnel is encrypted. */
  readonly key: string | undefined;
  /** Returns a route to a former member, which announced `key`. Throws if only one of the two encrypts. */
  route(prefix: string, member: string, host: string, key?: string): Route;
  /** Waits until these routes, which are in the kernel, can carry a probe to hosts that run. */
  awaitHosts(routes: readonly Route[], signal: AbortSignal): Promise<void>;
  /** Chooses the addresses of this host at which other members reach the tunnel. */
  readonly announcedEndpoints: typeof announcedEndpoints;
  /** Call it when a member's agent has connected. */
  connected(member: string): void;
  /** The host address at which the member was last known to be reachable. */
  endpointOf(member: string): string | undefined;
  status(): TunnelStatus;
}
