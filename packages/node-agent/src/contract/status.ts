/**
 * A node's status reports: a stable interface for programs, as JSON on the command line and the local API. Fields are
 * only ever added.
 */
import type { Cidr } from '@hedgerow/core/address';
import type { AddNote } from '@hedgerow/core/internal/claims';
import type { Alarm, Phase, Waiting } from '@hedgerow/core/internal/cluster';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { Use } from '@hedgerow/core/internal/estate';
import type { CheckpointReport } from './checkpoints.ts';
import type { DrainReport } from './drains.ts';
import type { JournalEntry } from './journal.ts';
import type { MigrationReport } from './migrations.ts';

/** A node's status, as `GET /v1/status` returns it. `hedgerow status --json` adds the field `nodes`. */
export interface Status {
  readonly member: MemberId;
  readonly name: string;
  /** The cluster's display name. `network`, the cluster id, distinguishes clusters with the same name. */
  readonly cluster: string;
  readonly network: NetworkId;
  /** This node's zone, or '' if it has none. */
  readonly zone: string;
  /** True if this node joined with `ephemeral`. Absent for a lasting member. */
  readonly ephemeral?: true;
  /** The agent's version, which may differ from that of the command line. */
  readonly version: string;
  /** The uptime of the agent. */
  readonly upMs: number;
  /** Multiaddrs on which the agent listens. */
  readonly listen: readonly string[];
  /** Whether the agent writes routes to the containers of other nodes. */
  readonly routes: 'none' | 'host-gw' | 'vxlan' | 'wireguard' | 'export';
  /** The state of the tunnel. Present only with `routes: vxlan` or `wireguard`. */
  readonly tunnel?: TunnelStatus;
  /** Present if the cluster has `durable=only` pools, which `pools` does not list. */
  readonly sharedNames?: SharedNamesStatus;
  /** The node's state. Only an agent that is embedded in another program can report `stopped`. */
  readonly state: Phase | 'stopped';
  readonly pools: readonly PoolStatus[];
  readonly guardians: GuardianStatus;
  readonly peers: readonly PeerStatus[];
  /** What this node waits for, and why. */
  readonly waiting: readonly (Waiting & StatusAdvice)[];
  /** Conditions that need an operator. */
  readonly alarms: readonly StatusAlarm[];
  /** Warnings and advice, with their codes. Absent if there are none. */
  readonly notices?: readonly StatusNotice[];
  /** Migrations from other allocators that still fence addresses. Missing when there are none. */
  readonly migrations?: readonly MigrationReport[];
  /** The members that drain or are reported as deleted, which may include this node. Absent if there are none. */
  readonly drains?: DrainReport;
  /** The state of the offline blocks. Absent unless the agent runs with `offline-blocks`. */
  readonly offline?: OfflineStatus;
  /** The forgotten members that still pin blocks. Absent if there are none. */
  readonly pins?: readonly PinStatus[];
  /** Addresses of this node that other machines on a host network use. Absent if there are none. */
  readonly foreign?: readonly ForeignStatus[];
  /** False if the node has no block from which containers may get addresses. Absent in events. */
  readonly hasOpenBlock?: boolean;
  /** The pools in which this node has no usable address until it reaches other members. Absent if there are none, and in events. */
  readonly blockedPools?: readonly string[];
  /** True if the open blocks have been unconfirmed for so long that plugins no longer use them. */
  readonly areBlocksExpired?: boolean;
  /** Present for a peer of `openRanges`. Its committed blocks are its ranges. */
  readonly isPeer?: true;
  /** What an operator must do to restore service or reclaim space, in order. Absent if there is nothing to do, and in events. */
  readonly recovery?: readonly RecoveryStatus[];
  /** This node's checkpoint. Absent in events. */
  readonly checkpoint?: CheckpointReport;
}

/** An address that this node owns and does not allocate, because another machine uses it. */
export interface ForeignStatus {
  readonly address: string;
  readonly pool: string;
  readonly mac: string;
  /** The interface of this host on which the machine was seen. */
  readonly device: string;
  /** When the machine was last seen, in ISO 8601. Absent for a static entry of the neighbour table. */
  readonly lastSeen?: string;
  /** The pod or container of this node that has the same address. Absent unless there is such a conflict. */
  readonly container?: string;
}

/** One step of a recovery plan. */
export interface RecoveryStatus {
  /** One of the actions in docs/reference/diagnostics.md, such as `forget`. Later releases may add actions. */
  readonly action: string;
  /** The other members that the step concerns. */
  readonly members: readonly MemberId[];
  /** What to do, and under which condition. */
  readonly summary: string;
  /** The commands to run on this node, in order. The operator replaces the words in capitals. */
  readonly commands: readonly string[];
  /** What can go wrong. Absent if the step is harmless. */
  readonly risk?: string;
}

/** The blocks that this node may use after a reboot without reaching any member. */
export interface OfflineStatus {
  /** How many blocks of each pool the node is configured to keep. With `isAuto`, the largest number of any pool. */
  readonly wanted: number;
  /** True if the agent chooses the number of offline blocks from what this node's containers have needed. */
  readonly isAuto?: boolean;
  /** The offline blocks that the node currently has. */
  readonly blocks: readonly { readonly pool: string; readonly prefix: Cidr }[];
  /** The offline blocks that are pinned, and so never expire. Absent unless the agent runs with `pin-blocks`. */
  readonly pinned?: readonly { readonly pool: string; readonly prefix: Cidr }[];
  /** The names or ids of the members that must be reachable and upgraded before the other blocks can be pinned. */
  readonly pinAwaits?: readonly string[];
  /**
   * Whether the offline blocks are usable. If some are pinned, it is one of the first two. `standby`: a start could use them until `until`. `in-use`: this start is
   * using them. `expired`: `until` has passed. `clock-behind`: the clock shows an earlier time than before.
   * `unconfirmed`: the node must first reach its guardians.
   */
  readonly state: 'standby' | 'in-use' | 'expired' | 'clock-behind' | 'unconfirmed';
  /**
   * When the offline blocks that are not pinned expire, in ISO 8601. The time advances while the agent runs with its ownership confirmed.
   */
  readonly until?: string;
}

/** The blocks that a forgotten member pins. No node uses them, because that member may boot again. */
export interface PinStatus {
  readonly member: MemberId;
  /** The member's name, or an empty string once the cluster has dropped it. */
  readonly name: string;
  readonly blocks: readonly { readonly pool: string; readonly prefix: Cidr }[];
  /** The command that ends the pins. Run it only if the member's disk will never boot again. */
  readonly command: string;
}

/** This node's part of one pool. */
export interface PoolStatus {
  readonly name: string;
  readonly prefix: Cidr;
  readonly blockLength: number;
  /** In a pool with `subnet=block`: this node's ranges. Empty until the node has one and has confirmed that it owns it. */
  readonly ranges?: readonly Cidr[];
  /** The prefixes that this node owns. Empty while the node is joining and has not confirmed what it owns. */
  readonly holdings: readonly HoldingStatus[];
  /** Free addresses in open blocks, and addresses in reserve. Capped at 2^53 - 1. */
  readonly free: { readonly committed: number; readonly reserve: number };
  /** How many durable addresses this node has in the pool. Absent if it has none. */
  readonly durableAddresses?: number;
  /** Present if this node chooses its offline blocks automatically, and the pool is too small for one. */
  readonly isTooSmallForOffline?: true;
  /** Present if the pool allocates no new addresses. */
  readonly disabled?: true;
  /**
   * Present if the pool does not serve this node's zone. `node` is that zone, or '' if the node has none, and `pool`
   * lists the zones that the pool serves.
   */
  readonly outsideZone?: { readonly node: string; readonly pool: readonly string[] };
  /** Milliseconds until the next hold-down ends in this node's part of the pool. Absent if nothing is in hold-down. */
  readonly holdDownLeftMs?: number;
  /**
   * The commands that end the hold-down, one for each forgotten member. Run one only if that member's disk will never
   * boot again. Absent if only time ends it.
   */
  readonly holdDownCommands?: readonly string[];
  /** Present if `holdDownLeftMs` is only the time until the next check. The waiting code `hold-down` says why. */
  readonly holdDownExtended?: true;
}

/** One prefix that this node owns. `used` is 0 unless it is an open (`committed`) block. */
export interface HoldingStatus {
  readonly prefix: Cidr;
  readonly version: number;
  readonly use: Use;
  readonly used: number;
  /** The number of addresses, capped at 2^53 - 1. */
  readonly size: number;
  /** The number of addresses that are neither reserved nor excluded. Absent unless the block is `committed`. */
  readonly usable?: number;
  /**
   * True if the block allocates no new addresses, because they are in doubt or this node is leaving. Otherwise absent.
   */
  readonly closed?: boolean;
}

/** The guardians of this node's register. If `members` is empty, the node stores the register itself. */
export interface GuardianStatus {
  /** Counts the changes of guardians, from 1. */
  readonly epoch: number;
  readonly members: readonly MemberId[];
  readonly quorum: number;
  readonly reachable: number;
  /** The connection to each guardian. This node counts as connected to itself. */
  readonly connections: readonly Pick<PeerStatus, 'member' | 'name' | 'connected'>[];
}

/**
 * Another member. `lastHeardMs` is the time since the last contact. It is null if there was none since the agent started or, in a
 * large cluster, if it is no longer recorded.
 */
export interface PeerStatus {
  readonly member: MemberId;
  readonly name: string;
  readonly connected: boolean;
  readonly lastHeardMs: number | null;
  /** True if the member has left or was forgotten, but its agent still runs. */
  readonly gone?: boolean;
  /** True if the member is unconnected by design: in a large cluster, a node has only a few direct peers. */
  readonly apart?: boolean;
  /** True if the member joined with `ephemeral`. Absent for a lasting member. */
  readonly ephemeral?: true;
  /** True if an authority revoked the member. It keeps its space until it is forgotten. */
  readonly revoked?: boolean;
  /** How many durable addresses the member is known to have. A member that has any is never forgotten automatically. */
  readonly durable?: number;
  /**
   * The minimum time until this node automatically forgets the member, if `forgetAfterMs` is set. At 0, the node is
   * waiting for the guardians, or has reached its limit of forgotten members per hour.
   */
  readonly forgetInMs?: number;
}

/** What the diagnostics catalogue says about a code. */
export interface StatusAdvice {
  readonly title?: string;
  readonly severity?: 'critical' | 'warning' | 'info';
  readonly impact?: string;
  /** What to do, in order. Commands stand in backquotes. */
  readonly steps?: readonly string[];
  /** What can go wrong, if the message or the steps name a destructive command. */
  readonly risk?: string;
  /** A page of the documentation, such as `docs/runbooks/dispute.md`. */
  readonly runbook?: string;
}

/** A warning or, with the severity `info`, advice. docs/reference/diagnostics.md lists the codes. */
export interface StatusNotice {
  readonly code: string;
  readonly cause: string;
  readonly args: Readonly<Record<string, unknown>>;
  readonly severity: 'critical' | 'warning' | 'info';
  readonly message: string;
  /** What the operator should do. Absent if the message already contains the remedy. */
  readonly remedy?: string;
  /** What can go wrong, if the remedy names a destructive command. */
  readonly risk?: string;
  /** A page of the documentation. */
  readonly runbook: string;
}

/** An alarm without its proof. */
export type StatusAlarm = Pick<Alarm, 'code' | 'cause' | 'args' | 'message' | 'records'> &
  StatusAdvice;

/** `hedgerow map --json`: this node's ownership view. */
export interface MapReport {
  readonly network: NetworkId;
  /** The member that produced the report. */
  readonly member: MemberId;
  readonly pools: readonly PoolMap[];
}

/** How one pool is divided among its owners. */
export interface PoolMap {
  readonly name: string;
  readonly prefix: Cidr;
  readonly blockLength: number;
  /** The pool's ranges, if it has any. Nodes own the addresses outside them too, so `pieces` and `shares` include those. */
  readonly range?: readonly string[];
  /** The pool's prefixes with their owners, in address order. They do not overlap. */
  readonly pieces: readonly MapPiece[];
  /** Each owner's share of the pool, largest first. */
  readonly shares: readonly MapShare[];
  /** In a pool with `subnet=block`: the ranges of all hosts and peers, including those that are off, in address order. */
  readonly ranges?: readonly MapRange[];
  /** With `ranges`: the space that is left for further ranges. It can include blocks in hold-down, which only their owners report. */
  readonly unassigned?: readonly Cidr[];
}

/** A range, and the host or peer that has it. */
export interface MapRange {
  readonly prefix: Cidr;
  readonly member: MemberId;
  readonly name: string;
}

/** One prefix and its owner. */
export interface MapPiece {
  readonly prefix: Cidr;
  readonly version: number;
  readonly owner: MemberId;
  readonly disputed: boolean;
}

/** One member's share of a pool. */
export interface MapShare {
  readonly member: MemberId;
  readonly name: string;
  /** The number of addresses, capped at 2^53 - 1. */
  readonly addresses: number;
  /** The fraction of the pool, from 0 to 1. */
  readonly share: number;
  /** Present if the host's announcement is full, so that `ranges` may omit some of its ranges. Its own status lists all. */
  readonly mayHaveMoreRanges?: true;
}

/** A node's activity counters since its agent started. */
export interface Counts {
  /** Writes to this node's register. */
  readonly registerWrites: number;
  /** Messages between members, including gossip. */
  readonly messages: { readonly sent: number; readonly received: number };
  /** The total size of the messages between members, without transport overhead. */
  readonly bytes: { readonly sent: number; readonly received: number };
}

/** A member as this node sees it. */
export interface NodeReport {
  readonly member: MemberId;
  readonly name: string;
  /** The member's zone, or '' if it has none. */
  readonly zone: string;
  /**
   * - `here`: this node.
   * - `connected`: reachable.
   * - `silent`: not connected to this node.
   * - `gone`: it left or was forgotten, but still runs or owns space.
   * - `apart`: not connected, because it is not one of this node's direct peers.
   */
  readonly state: 'here' | 'connected' | 'silent' | 'gone' | 'apart';
  /** The multiaddrs that the member advertises. */
  readonly dial: readonly string[];
  /** The remote addresses of this node's connections to the member. Absent without a connection. */
  readonly connectedAt?: readonly string[];
  /** The host addresses through which the member's containers are reached. */
  readonly nodeAddresses: readonly string[];
  /** How many addresses the member owns in each pool, according to this node. Capped at 2^53 - 1. */
  readonly owned: readonly { readonly pool: string; readonly addresses: number }[];
  /** The status that the member just reported. Absent if it did not reply. */
  readonly told?: NodeTold;
  /** The pool addresses of the member's tunnel device, which `told` counts as used. Absent if it reported none. */
  readonly tunnelAddresses?: readonly string[];
}

/** The status that a member reports about itself. */
export interface NodeTold {
  readonly version: string;
  /** The uptime of the member's agent. */
  readonly upMs: number;
  /**
   * How far the member's clock is ahead of this node's; negative if it is behind. The error is at most half the
   * round-trip time.
   */
  readonly clockAheadMs: number;
  readonly pools: readonly PoolUse[];
}

/** One address of a container's DNS name: a row of `GET /v1/names`. */
export interface DnsName {
  /** The name without `.hedgerow.internal`. */
  readonly name: string;
  readonly address: string;
  /** The member on which the container runs. */
  readonly member: MemberId;
  /** That member's name. */
  readonly host: string;
  /** The container's Compose project, if it has one. */
  readonly project?: string;
  /**
   * Whether this node answers with the address. `conflict`: more than one project claims the name. `omitted`: a limit
   * is reached, the member is unreachable and a reachable one has the name, or this node serves another copy of a
   * service with a writable volume.
   */
  readonly state: 'served' | 'conflict' | 'omitted';
}

/** How a member routes container traffic: the response of `GET /v1/node/routes`. */
export interface NodeRoutes {
  /** The member's option `routes`. */
  readonly mode: string;
  /** The UDP port of the member's tunnel. */
  readonly port?: number;
  /** True if the member's version has `routes: wireguard`. */
  readonly canEncrypt?: boolean;
  /** The pool addresses of the member's tunnel device. Absent without a tunnel, and up to release 0.8.0. */
  readonly tunnel?: readonly string[];
  /** Some pool addresses that are live on the member, as targets for the packet probe. */
  readonly addresses: readonly string[];
}

/** Whether containers can start and talk on a member: the response of `GET /v1/node/health`. */
export interface NodeHealth {
  /** Why new containers get no address (`no-allocation`), and why traffic has no route (`no-route`). Later releases may add codes. */
  readonly outages: readonly NodeAlarm[];
  /** Present if the member is leaving the cluster. */
  readonly isLeaving?: true;
  /** The pool addresses of the member's tunnel device. */
  readonly tunnel: readonly string[];
  /** The addresses of some routed containers that have just answered their own host. */
  readonly containers: readonly string[];
}

/** The VXLAN device of a node. */
export interface TunnelStatus {
  /** The name of the tunnel device, which is the same on all members. */
  readonly device: string;
  /** The UDP port. */
  readonly port: number;
  /** True with `routes: wireguard`. A VPN under the tunnel does not count. */
  readonly encrypted?: boolean;
  /** The members with which this node exchanges no container traffic, because only one of the two encrypts it. */
  readonly inOtherMode?: readonly MemberId[];
  /** The pool addresses of the tunnel device, at most one per family. */
  readonly addresses: readonly string[];
  /** The tunnel's destination for each other member that owns space. */
  readonly endpoints?: readonly {
    readonly member: MemberId;
    /** The underlay address to which the tunnel sends packets for this member. */
    readonly address: string;
    /** True if the agent lets tunnel packets for this member leave only through a VPN. */
    readonly inVpn: boolean;
    /** The remote addresses of the agent's connections to the member. */
    readonly connectedAt: readonly string[];
    /** With `routes: wireguard`: whether a handshake with the member was recent at the last check, up to 30 s ago. */
    readonly hasHandshake?: boolean;
  }[];
  /** The VPN interfaces that carry the tunnel, with this host's address on each. While one is down, its packets are dropped. */
  readonly vpn?: readonly {
    readonly device: string;
    readonly address: string;
    readonly up: boolean;
  }[];
}

/** How a member uses its part of a pool. */
export interface PoolUse {
  readonly pool: string;
  /** The number of allocated addresses. */
  readonly used: number;
  /** The number of free addresses in open blocks, which can be allocated immediately. */
  readonly free: number;
  /** The member's holdings in the pool. Other members report at most 1,024 in all, and omit their reserve first. */
  readonly blocks: readonly BlockUse[];
}

/** One block, or a prefix in reserve or in hold-down. */
export interface BlockUse extends Pick<HoldingStatus, 'prefix' | 'use' | 'closed' | 'used'> {
  /** The number of addresses that can be allocated, now or once their block is open. Capped at 2^53 - 1. */
  readonly usable: number;
}

/** The block usage that a member last reported, for the live map. */
export interface ReportedUsage {
  readonly member: MemberId;
  /** The time since the member sent this report. */
  readonly ageMs: number;
  /** The member's usage of each pool. Empty if the member no longer replies. */
  readonly pools: readonly PoolUse[];
}

/** An alarm as its node reports it to other members. A node of a later version may report codes that this one does not know. */
export interface NodeAlarm {
  readonly code: string;
  readonly message: string;
}

/** The agent's methods that report on this node and the cluster. */
export interface StatusMethods {
  status(): Status;
  /** Lists all members. Asks the connected ones for their status, and waits at most 1 s. */
  nodes(): Promise<readonly NodeReport[]>;
  /** Asks one other member for its status. Resolves to undefined if it does not reply. */
  askNode(member: MemberId): Promise<NodeTold | undefined>;
  /**
   * Asks a member for its alarms, and returns at most 24. Resolves to undefined if the member is unknown, does not
   * answer within seconds, or runs a release that does not report alarms.
   */
  askAlarms(member: MemberId): Promise<readonly NodeAlarm[] | undefined>;
  /**
   * Asks a member how it routes container traffic. Resolves to undefined if the member is not connected, or runs a
   * release that does not report its routes.
   */
  askRoutes(member: MemberId): Promise<NodeRoutes | undefined>;
  /** Asks a member whether containers can start and talk there. Resolves to undefined like `askAlarms`. */
  askHealth(member: MemberId): Promise<NodeHealth | undefined>;
  /** Lists the DNS names of the cluster's containers, sorted by name. It is empty while the option `dns` is off. */
  dnsNames(): readonly DnsName[];
  map(pool?: string): MapReport;
  /** Events since the agent started, oldest first: the last 1,000, or those after entry number `after`. */
  journal(after?: number): readonly JournalEntry[];
  /** Activity counters since the agent started. */
  counts(): Counts;
  /**
   * Returns the plugin ADDs on this node since the previous call. The first call starts the recording, which lasts until the agent
   * stops.
   */
  takeAdds(): readonly AddNote[];
}

/** This node's replica of the names in `durable=only` pools. */
export interface SharedNamesStatus {
  /** The state of the name log. Calls succeed only in `serving`. Otherwise the waiting code `names` says what to do. */
  readonly state: 'serving' | 'no-quorum' | 'census' | 'lost';
  /** The leader of the name log, which orders all changes to the names. */
  readonly leader?: MemberId;
  /** The voters of the name log. A majority of them must store each change. */
  readonly voters: readonly MemberId[];
  /** Each pool, with the number of its names that this replica knows. */
  readonly pools: readonly {
    readonly name: string;
    readonly prefix: string;
    readonly names: number;
  }[];
}
