/** The agent as a library has it. */
import type { Result } from '@hedgerow/core';
import type { AddNote } from '@hedgerow/core/claims';
import type { Alarm, ClusterEvent, Tuning } from '@hedgerow/core/cluster';
import type { MemberId, NetworkId } from '@hedgerow/core/crypto';
import type { GiveUpOrder, MemberBody, Order, SignedRecord } from '@hedgerow/core/entries';
import type { Pool } from '@hedgerow/core/pool';
import type {
  AddressDetail,
  AddressReport,
  BlockReport,
  DroppedName,
  GcReport,
  PodUse,
  ReleaseReport,
} from './addresses.ts';
import type { AddressWish, Allocation, AllocationRefusal } from './allocator.ts';
import type { CheckpointReport } from './checkpoints.ts';
import type { DisputesReport, NamedMember, RulingPlan } from './disputes.ts';
import type { JournalEntry } from './journal.ts';
import type { Log } from './log.ts';
import type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  RevocationPlan,
} from './members.ts';
import type { MigrationReport, MigrationStep } from './migrations.ts';
import type { NodeAlarm, NodeReport, NodeTold } from './nodes.ts';
import type { AdditionPlan, GrowthPlan, PoolPlan, PoolReport } from './pools.ts';
import type { Counts, ForgetReport, LeaveReport, LossReport, MapReport, Status } from './status.ts';
import type { TokenReport, TokenWish } from './tokens.ts';

/** Options of `createAgent`. Only `stateDir` is required. */
export interface AgentOptions {
  /** Absolute path of the directory with the key, genesis and database. `initCluster` or `joinCluster` creates it. */
  readonly stateDir: string;
  /** Absolute path of the directory that the agent shares with CNI plugins. Default: `/run/hedgerow`. */
  readonly runDir?: string;
  /** Multiaddrs to listen on. Default: port 4710 on all IPv4 and IPv6 addresses. */
  readonly listen?: readonly string[];
  /** Multiaddrs that other members dial. Default: those of `listen`, with the addresses of the interfaces. */
  readonly advertise?: readonly string[];
  /** Multiaddrs of members to dial, in addition to the known ones. */
  readonly peers?: readonly string[];
  /** The display name of this node. Default: the host name. */
  readonly name?: string;
  /** Failure domain. */
  readonly zone?: string;
  /** Addresses of this host that other nodes use as the next hop for its pods. Default: taken from the interfaces. */
  readonly nodeAddresses?: readonly string[];
  /** `host-gw`: keep a kernel route for each remote prefix. */
  readonly routes?: 'none' | 'host-gw';
  readonly tuning?: Partial<Tuning>;
  /** The cooldown: the time before a released address is allocated again. Default: 30 s. */
  readonly restMs?: number;
  /**
   * How many blocks of each pool to keep open, 0 to 256. After a reboot, the node allocates from them without reaching any member, for
   * half the hold-down. That can duplicate addresses if the node was forgotten, was cloned, or runs on a disk restored from before it
   * gave such a block up: see docs/how-to/edge-sites.md. Default: 0.
   */
  readonly offlineBlocks?: number;
  /** `off`: do not release addresses whose network namespace is gone. Default: `on`. */
  readonly leakCollection?: 'on' | 'off';
  /** `on`: before a block on a host network opens, look for other machines on its addresses with ARP or NDP. Default: `off`. */
  readonly probeAddresses?: 'on' | 'off';
  /** `off`: end a hold-down without probing whether its addresses still answer. Default: `on`. */
  readonly holdDownProbe?: 'on' | 'off';
  /**
   * On an operator node: forget members that have been unreachable for this long, at least three heartbeats. It confirms in advance
   * that such a member is off. If one still runs containers, their addresses can be allocated twice after the hold-down.
   * On any node: stop allocating after this long without a quorum. Default: never.
   */
  readonly forgetAfterMs?: number;
  /** Confirms that this machine is the legitimate owner of the state directory, although its machine ids have changed. */
  readonly adopt?: boolean;
  /** Confirms that no other member is left to contact. */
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

/** The holder of an address: any string without `/`, `:` or spaces, or CNI's network, container and interface. */
export type AttachmentName =
  | string
  | { readonly network: string; readonly container: string; readonly interface: string };

/** An invitation signed by an authority, and the seed of its bearer key, if it has one. */
export interface Prepared {
  readonly signed: Uint8Array;
  readonly bearer?: Uint8Array;
}

/** The arguments of a force-forget, for a member whose register has lost its quorum. */
export interface Unsafe {
  /** Orders signed by an authority that name this node as the heir: one for the member, and one for each member lost with it. */
  readonly orders: readonly GiveUpOrder[];
}

/** A running agent. */
export interface Agent {
  readonly member: MemberId;
  readonly network: NetworkId;
  status(): Status;
  /** Lists all members. Asks the connected ones for their status, and waits at most 1 s. */
  nodes(): Promise<readonly NodeReport[]>;
  /** Asks one other member for its status. Resolves to undefined if it does not reply. */
  askNode(member: MemberId): Promise<NodeTold | undefined>;
  /** A member's alarms, at most 24. Undefined if it is unknown, does not answer within seconds, or is of a release that does not report them. */
  askAlarms(member: MemberId): Promise<readonly NodeAlarm[] | undefined>;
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
  /** The allocations on this node, in address order. Blocks the event loop while it reads them; see `listAddresses`. */
  addresses(): readonly AddressReport[];
  /** The same list, read without blocking the event loop. An address that is allocated or released meanwhile may or may not appear. */
  listAddresses(): Promise<readonly AddressReport[]>;
  /** How many addresses each pod holds, for pods whose names the runtime supplied. */
  podUse(): Promise<readonly PodUse[]>;
  /** Everything that this node knows about an address. Refuses a string that is not an address. */
  showAddress(address: string): Result<AddressDetail>;
  /** Which addresses of a block cannot be allocated now, and why. Refuses a string that is not a block of a pool. */
  showBlock(block: string): Result<BlockReport>;
  /**
   * Releases an address on this node at an operator's request. Unless `force` is set, refuses while the container's network
   * namespace exists or its state is unknown.
   */
  releaseAddress(address: string, force?: boolean): Result<ReleaseReport>;
  /**
   * Stops keeping an address for the name that it follows, on all nodes. The name's next container gets another address. Releases
   * nothing. Codes: `address`, `not-kept`.
   */
  dropName(address: string): Result<DroppedName>;
  /** Releases leaked addresses now. With `dryRun`, only reports what it would release. */
  collectGarbage(dryRun?: boolean): Promise<GcReport>;
  /** Reports what was lost from the run directory while containers may have been running. The affected blocks are closed. */
  aboutLoss(): Promise<LossReport>;
  /**
   * Confirms that no running container has an address in the lost blocks, and reopens them. Refuses with `in-use` while such a
   * container is visible, and with `blind` while a network namespace cannot be inspected, unless `ignoreBlind`. Returns what was lost.
   */
  acceptLoss(ignoreBlind?: boolean): Promise<Result<LossReport>>;
  /** @deprecated Pass `{ ttlMs }`. */
  createToken(ttlMs: number | undefined): Result<string>;
  /**
   * Creates a token for `joinCluster` and `hedgerow join`. `prepared` is an invitation signed by an authority instead of this node.
   * Codes: `not-allowed`, `no-address`.
   */
  createToken(wish?: TokenWish, prepared?: Prepared): Result<string>;
  /** The join tokens that were created or used on this node. */
  tokens(): Result<readonly TokenReport[]>;
  /** Makes this node reject a token, given its id or a prefix of the id. Other sponsors still accept it. Code: `unknown-token`. */
  revokeToken(id: string): Result<TokenReport>;
  /** All members, including those that never started. */
  members(): readonly MemberReport[];
  /** Prepares what an authority must sign to revoke a member. Codes: `revoked`, and those of `aboutForget`. */
  planRevocation(member: string): Result<RevocationPlan>;
  /** The current authorities, which control membership. */
  authorities(): AuthoritiesReport;
  /**
   * Prepares the vote that the authority `voter` signs to make `keys` the new authorities. Codes: `authorities`, `not-authority`,
   * `same`, and `last-word` if members, pool changes or dispute resolutions depend only on outgoing authorities.
   */
  planAuthorities(keys: readonly string[], voter: MemberId): Result<AuthoritiesPlan>;
  /**
   * Rotates the pre-shared key and distributes the new one. Members accept both keys until a call with `isEnd` retires the old one.
   * Codes: `not-allowed`, `key-change`, and `lacking` if that would lock members out and `isForced` is not set.
   */
  changeKey(isEnd?: boolean, isForced?: boolean): Result<KeyChangeReport>;
  /** The current properties of all pools. */
  pools(): readonly PoolReport[];
  /**
   * Prepares what the authority `writer` signs to change a pool. A change looks like `gateway=192.0.2.254`. Codes: `unknown-pool`,
   * `bad-pool`, `not-authority`, `same`, `ownerless` for addresses that no node could allocate, and `too-old` or `version-unknown`
   * for a setting that the agent of some member may not know.
   */
  planPool(name: string, changes: readonly string[], writer: MemberId): Result<PoolPlan>;
  /**
   * Prepares what the authority `writer` signs to add a pool, given in the syntax of `init`, and reports what the addition then
   * waits for. Codes: `bad-pool`, `pools-overlap`, `not-authority`, `too-old`, `version-unknown`, and `same` once the pool exists.
   */
  planAddition(pool: string, writer: MemberId): Result<AdditionPlan>;
  /**
   * Prepares what the authority `writer` signs to widen a pool to `prefix`, which must contain it. Codes: `unknown-pool`, and those
   * of `planAddition`, with `same` once the pool has that prefix.
   */
  planGrowth(name: string, prefix: string, writer: MemberId): Result<GrowthPlan>;
  /** For each pool that has had a migration from another allocator, the latest one. */
  migrations(): readonly MigrationReport[];
  /**
   * Takes one step in the migration of a pool, within 10 s. Codes: `bad-option`, `unknown-pool`, `not-ready`, `not-operator`,
   * `too-old`, `unconfirmed`, `not-migrating`, `not-imported`, `used-elsewhere`, `too-many`.
   */
  migrate(step: MigrationStep): Promise<Result<MigrationReport>>;
  /** Addresses that a member granted more than once. */
  disputes(): DisputesReport;
  /**
   * Prepares what the authority `writer` signs to resolve all disputes. The members in `against` yield addresses that others also
   * hold. Codes: `not-authority`, `no-dispute`, `nobody-has`, `undecided` if `against` must name a member, and those of
   * `aboutForget`.
   */
  planRuling(against: readonly string[], writer: MemberId): Result<RulingPlan>;
  /**
   * Takes a checkpoint that other members offer and this node cannot confirm, within 5 s. Read the id on a member that you trust.
   * Codes: `bad-option`, `not-offered`, `not-taken`.
   */
  takeCheckpoint(id: string): Promise<Result<CheckpointReport>>;
  /** Publishes encoded entries that an authority signed. Codes: `entry`, `not-authority`, `revoked`, `storage`, `too-old`, `version-unknown`. */
  publishMembership(entries: readonly Uint8Array[]): Result<void>;
  /**
   * Reports what this node knows about a candidate for `forget`, and how the last attempt ended. `member` is an id, a prefix of an
   * id, or a name. Codes: `unknown-member`, `ambiguous`, `self`.
   */
  aboutForget(member: string): Result<ForgetReport>;
  /**
   * Removes a permanently stopped member and transfers all its space to this node. Returns immediately; the event `forgotten`
   * reports the outcome. Codes: those of `aboutForget`, and `not-authority` for `unsafe` and `order`.
   *
   * - `now` skips the hold-down.
   * - `unsafe` replaces a lost quorum of its guardians with a census of all remaining members.
   * - `order` is signed by an authority. It is required unless this node has the operator role.
   */
  forget(member: string, now?: boolean, unsafe?: Unsafe, order?: Order): Result<ForgetReport>;
  /** Starts handing over all of this node's space and duties. The event `left` reports completion. Codes: `alone`, `quarantined`. */
  leave(): Result<LeaveReport>;
  /** The progress of `leave`. */
  leaving(): LeaveReport;
  /** Orders another node to leave. `order` is as for `forget`. Codes: `not-authority`, `not-connected`, and those of `aboutForget`. */
  orderLeave(member: string, order?: Order): Promise<Result<NamedMember>>;
  /** The multiaddrs on which the agent listens, including its member id. */
  readonly listening: readonly string[];
  /** Resolves as soon as this node can allocate addresses. Codes: `aborted` (by the signal), `stopped`. */
  untilReady(options?: { readonly signal?: AbortSignal }): Promise<Result<void>>;
  /**
   * Allocates one address from a pool. Repeating the call for an attachment returns the same address. Waits for a new block if no
   * address is free.
   *
   * **Allocations end when this machine reboots**, and other callers may then get their addresses. Do not use them for anything that
   * outlives the boot, such as a WireGuard peer or a VM on another host.
   */
  allocate(
    wish: AddressWish & { readonly pool: string; readonly attachment: AttachmentName },
  ): Promise<Result<Allocation, AllocationRefusal>>;
  /** Releases the attachment's addresses in all pools. Idempotent. */
  release(held: { readonly attachment: AttachmentName }): Result<void, AllocationRefusal>;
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
