/** The library interface of the agent: its options, events and methods. */

import type { Result } from '@hedgerow/core';
import type { Alarm, ClusterEvent, Tuning } from '@hedgerow/core/internal/cluster';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { MemberBody, SignedRecord } from '@hedgerow/core/internal/entries';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressMethods } from './addresses.ts';
import type { CheckpointMethods } from './checkpoints.ts';
import type { ClusterViewMethods } from './clusterView.ts';
import type { DepartureMethods } from './departures.ts';
import type { DisputeMethods } from './disputes.ts';
import type { DrainMethods } from './drains.ts';
import type { DurableEvent, DurableMethods, DurableUpdateMethods } from './durable.ts';
import type { DurableFileMethods } from './durableFiles.ts';
import type { JournalEntry } from './journal.ts';
import type { Log } from './log.ts';
import type { MemberMethods } from './members.ts';
import type { MigrationMethods } from './migrations.ts';
import type { PoolMethods } from './pools.ts';
import type { Status, StatusMethods } from './status.ts';
import type { ReconnectMethods, TokenMethods } from './tokens.ts';

/** Options of `createAgent`. Only `stateDir` is required. */
export interface AgentOptions {
  /** Absolute path of the directory with the key, genesis and database. `initCluster` or `joinCluster` creates it. */
  readonly stateDir: string;
  /** Absolute path of the directory that the agent shares with CNI plugins. Default: `/run/hedgerow`, or none if all pools have `durable=only`. */
  readonly runDir?: string;
  /** Serves the local API on `api.sock` in `runDir`, so that `hedgerow` commands reach this agent. Default: false. */
  readonly api?: boolean;
  /** Serves `/metrics`, `/healthz` and `/readyz` on this `host:port`, without authentication. Default: no listener. */
  readonly http?: string;
  /** The addresses to listen on, each `HOST:PORT` or a multiaddr. Default: port 4710 on all IPv4 and IPv6 addresses. */
  readonly listen?: readonly string[];
  /** The addresses that other members dial, written as in `listen`. Default: those of `listen`, with the addresses of the interfaces. */
  readonly advertise?: readonly string[];
  /** The addresses of members to dial, in addition to the known ones, written as in `listen`. */
  readonly peers?: readonly string[];
  /** The display name of this node. Default: the host name. */
  readonly name?: string;
  /** This node's failure domain, such as a rack. */
  readonly zone?: string;
  /** Refuses the start unless the member joined with this value. Default: it starts as it joined. */
  readonly ephemeral?: boolean;
  /** Addresses of this host that other nodes use as the next hop for its pods. Default: taken from the interfaces. */
  readonly nodeAddresses?: readonly string[];
  /**
   * How the agent routes container traffic. `host-gw` keeps a kernel route for each remote prefix, and `vxlan` does so
   * through a tunnel, which `wireguard` encrypts. `export` lists this node's blocks in `exportTable`.
   */
  readonly routes?: 'none' | 'host-gw' | 'vxlan' | 'wireguard' | 'export';
  /** The UDP port of the tunnel with `routes: vxlan` or `wireguard`. It must be the same on all members. Default: 4710. */
  readonly tunnelPort?: number;
  /** The MTU of the tunnel device. Default: the uplink's, less the headers. */
  readonly tunnelMtu?: number;
  /** The kernel routing table in which `routes: export` lists this node's blocks. Default: 104. */
  readonly exportTable?: number;
  /** `on`: exempt traffic between routed pools from masquerading, with nftables. `off`: remove those rules. Default: change nothing. */
  readonly preserveSource?: 'on' | 'off';
  /**
   * `on`: turn on IP forwarding, let routed pools through iptables, and masquerade their outbound traffic.
   * `accept`: only let packets from and to routed pools through iptables. `off`: remove those rules.
   * Default: change nothing, unless `hedgerow up` of 0.2.0 set up this node and its script is unedited.
   */
  readonly forwarding?: 'on' | 'accept' | 'off';
  /**
   * The path of a CNI network file. With `forwarding: accept`, the agent masquerades that network's pools if it has
   * `ipMasq`, so that running containers reach the outside again after a reload of the firewall.
   */
  readonly masqueradeNetwork?: string;
  /**
   * With `on`, the agent exchanges the DNS names of containers with other members, and adds iptables rules that divert
   * queries for `hedgerow.internal` to `hedgerow dns`. With `off`, it removes those rules. By default, containers have
   * no DNS names.
   */
  readonly dns?: 'on' | 'off';
  /**
   * This host's ranges, such as `10.0.7.0/24`. Each is a block of a pool with `subnet=block`. In those pools the host takes
   * no other range, and gives up one that no container or bridge uses. Default: any free range of each pool.
   */
  readonly ranges?: readonly string[];
  readonly tuning?: Partial<Tuning>;
  /** The cooldown: how long a released address stays unused, unless the node has no other free one. Default: 30 s. */
  readonly restMs?: number;
  /**
   * How many blocks of each pool to keep open, 0 to 256. After a reboot, the node allocates from them without reaching any member, for
   * half the hold-down. That can duplicate addresses if the node was forgotten, was cloned, or runs on a disk restored from before it
   * gave such a block up: see docs/how-to/edge-sites.md. Default: 0.
   */
  readonly offlineBlocks?: number;
  /**
   * Keeps as many offline blocks as this node's containers have needed, and none of a small pool. The risks are those of
   * `offlineBlocks`. It applies only without `offlineBlocks` and `forgetAfterMs`, and with a hold-down. Default: false.
   */
  readonly autoOfflineBlocks?: boolean;
  /**
   * `on`: pins the offline blocks, so that the node uses them with no time limit and no clock. If it is forgotten, they
   * stay unused until a `forget` with `now`. It implies `autoOfflineBlocks`, and applies only without `forgetAfterMs`
   * and with a hold-down. Default: `off`.
   */
  readonly pinBlocks?: 'on' | 'off';
  /** `off`: do not release addresses whose network namespace is gone. Default: `on`. */
  readonly leakCollection?: 'on' | 'off';
  /** `on`: before a block on a host network opens, look for other machines on its addresses with ARP or NDP. Default: `off`. */
  readonly probeAddresses?: 'on' | 'off';
  /** `off`: end a hold-down without probing whether its addresses still answer. Default: `on`. */
  readonly holdDownProbe?: 'on' | 'off';
  /**
   * An operator node forgets members that have been unreachable for this long, which must be at least three heartbeats.
   * By setting it, you confirm in advance that those members are off. If one still runs containers, their addresses can
   * be allocated twice after the hold-down. Any node with this option also stops allocating after this long without a
   * quorum. Default: never.
   */
  readonly forgetAfterMs?: number;
  /** Confirms that only this machine runs with the state directory, although its machine ids changed or it counts as a clone. Set it for one start. */
  readonly adopt?: boolean;
  /** Confirms that this node's state is current, because the members that could verify it are gone. Set it for one start. */
  readonly alone?: boolean;
  /** Boot id of the machine; for tests. */
  readonly bootId?: string;
  /** Ids of the machine; for tests. */
  readonly machine?: MachineIds;
  readonly log?: Log;
  /**
   * Rewrites the messages in this node's status and in plugin errors. Messages name options as in this interface, in backquotes; the
   * command line substitutes its flags. Default: no change.
   */
  readonly reword?: (message: string) => string;
}

/** The events of an agent. Events from startup are delivered after the caller of `createAgent` has had a chance to add listeners. */
export interface AgentEvents {
  /** New records in the replicated set. Ownership may have changed. */
  ownership: [records: readonly SignedRecord[]];
  /** Members that sent a new announcement, or whose registers moved to new guardians or were sealed. */
  members: [members: readonly MemberBody[]];
  /** An authority changed these pools. The argument has their new properties. */
  pools: [pools: readonly Pool[]];
  /** Names of a `durable=only` pool were allocated or released, on any replica. A replica that was far behind reports only the net changes. */
  durable: [changes: readonly DurableEvent[]];
  alarm: [alarm: Alarm];
  /** An event for operators. The same line goes to the log. */
  entry: [entry: JournalEntry];
  /** A `forget` finished, either with the member permanently removed or without effect. */
  forgotten: [outcome: Extract<ClusterEvent, { type: 'forgotten' }>];
  /** This node has left the cluster. It no longer owns space or acts as a guardian. */
  left: [];
  /** The agent stopped because it found its own state inconsistent. */
  failed: [error: Error];
  /** This node can now allocate addresses. */
  ready: [];
  /** The node's state changed. */
  state: [state: Status['state'], before: Status['state'] | undefined];
  /** This node has no free address in the pool, and no donor that it asked has space. Emitted once, until an address is free again. */
  full: [pool: string, why: string];
}

/** A running agent. */
export interface Agent
  extends StatusMethods,
    AddressMethods,
    ClusterViewMethods,
    DurableMethods,
    DurableUpdateMethods,
    DurableFileMethods,
    TokenMethods,
    ReconnectMethods,
    MemberMethods,
    PoolMethods,
    MigrationMethods,
    DisputeMethods,
    CheckpointMethods,
    DrainMethods,
    DepartureMethods {
  readonly member: MemberId;
  readonly network: NetworkId;
  /** The multiaddrs on which the agent listens, including its member id. */
  readonly listening: readonly string[];
  /**
   * Resolves as soon as this node can allocate addresses. After a restart without a quorum, it resolves after 5 s if blocks are still open.
   * Codes: `aborted` (by the signal), `stopped`.
   */
  untilReady(options?: { readonly signal?: AbortSignal }): Promise<Result<void>>;
  on<K extends keyof AgentEvents>(event: K, listener: (...args: AgentEvents[K]) => void): void;
  off<K extends keyof AgentEvents>(event: K, listener: (...args: AgentEvents[K]) => void): void;
  /** Closes connections and files. Containers and plugins keep working. Later calls are refused with `stopped`. */
  stop(): Promise<void>;
  /** Calls `stop`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** The ids of a machine. An id that cannot be read is absent. */
export interface MachineIds {
  /** The id of the installed system (machine-id(5)), or else that of the hardware. */
  readonly machine?: string;
  /** Changes when a virtual machine is cloned or restored from a snapshot. */
  readonly generation?: string;
}
