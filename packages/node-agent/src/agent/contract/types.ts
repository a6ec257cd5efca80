/** The agent as a library has it. */
import type { Result } from '@hedgerow/core';
import type { AddNote } from '@hedgerow/core/claims';
import type { Alarm, ClusterEvent, Tuning } from '@hedgerow/core/cluster';
import type { MemberId, NetworkId } from '@hedgerow/core/crypto';
import type { GiveUpOrder, MemberBody, Order, SignedRecord } from '@hedgerow/core/entries';
import type { Pool } from '@hedgerow/core/pool';
import type { AddressWish, Allocation, AllocationRefusal } from '../../allocator/index.ts';
import type {
  AdditionPlan,
  AddressDetail,
  AddressReport,
  AuthoritiesPlan,
  AuthoritiesReport,
  BlockReport,
  Counts,
  DisputesReport,
  ForgetReport,
  GcReport,
  JournalEntry,
  KeyChangeReport,
  LeaveReport,
  LossReport,
  MapReport,
  MemberReport,
  MigrationReport,
  MigrationStep,
  NamedMember,
  NodeReport,
  NodeTold,
  PodUse,
  PoolPlan,
  PoolReport,
  ReleaseReport,
  RevocationPlan,
  RulingPlan,
  Status,
  TokenReport,
} from '../../report/index.ts';
import type { TokenWish } from '../../token/index.ts';
import type { MachineIds } from '../machine/index.ts';
import type { Log } from './log.ts';

/** What `createAgent` takes. Everything but the state directory has a default. */
export interface AgentOptions {
  /** Absolute path: key, genesis, database. Made by `initCluster` or `joinCluster`. */
  readonly stateDir: string;
  /** Absolute path: what CNI plugins read. Default `/run/hedgerow`. */
  readonly runDir?: string;
  /** Multiaddrs. Default: port 4710 of all addresses, IPv4 and IPv6. */
  readonly listen?: readonly string[];
  /** Multiaddrs that others dial. Default: what we listen on, with the addresses of the interfaces. */
  readonly advertise?: readonly string[];
  /** Multiaddrs of members to dial, beside those that are known. */
  readonly peers?: readonly string[];
  /** For people. Default: the host name. */
  readonly name?: string;
  /** Failure domain. */
  readonly zone?: string;
  /** Addresses of this host that others route pods to. Default: from the interfaces. */
  readonly nodeAddresses?: readonly string[];
  /** `host-gw`: keep a kernel route for each remote prefix. */
  readonly routes?: 'none' | 'host-gw';
  readonly tuning?: Partial<Tuning>;
  /** How long a freed address is not given again. Default 30 s. */
  readonly restMs?: number;
  /** `off`: leave addresses alone whose container's network namespace is gone. Default `on`. */
  readonly leakCollection?: 'on' | 'off';
  /** The operator's word that this machine is the rightful one now, though its ids have changed. */
  readonly adopt?: boolean;
  /** The operator's word that no other member is left to ask. */
  readonly alone?: boolean;
  /** Boot id of the machine; for tests. */
  readonly bootId?: string;
  /** Ids of the machine; for tests. */
  readonly machine?: MachineIds;
  readonly log?: Log;
  /**
   * Rewrites what people are told of this node, in its status and by plugins. Messages name options as they are called here, in
   * backquotes; the command line puts its flags there. Default: as it is.
   */
  readonly reword?: (message: string) => string;
}

/**
 * What an agent tells while it runs. What happens while it starts is told too, once whoever awaits `createAgent` had the
 * chance to listen.
 */
export interface AgentEvents {
  /** Records that are new in the set: the map may have changed. */
  ownership: [records: readonly SignedRecord[]];
  /** Members that announced something new about themselves, or whose registers moved on or ended. */
  members: [members: readonly MemberBody[]];
  /** An authority changed these pools: so they are now. */
  pools: [pools: readonly Pool[]];
  alarm: [alarm: Alarm];
  /** Something that an operator wants to know of: the log has the same line. */
  entry: [entry: JournalEntry];
  /** A `forget` ended, for good or without effect. */
  forgotten: [outcome: Extract<ClusterEvent, { type: 'forgotten' }>];
  /** This node has left: nothing is owned or guarded here any more. */
  left: [];
  /** The agent found its own state broken, and stopped. */
  failed: [error: Error];
  /** From now on this node gives out addresses. */
  ready: [];
  /** Where the node stands is another state than before. */
  state: [state: Status['state'], before: Status['state'] | undefined];
  /** No address of this pool is free here, and nobody who was asked has space for it. Told once, until some is free again. */
  full: [pool: string, why: string];
}

/** Who holds an address: any text without `/`, `:` or spaces, or the three names that CNI uses. */
export type AttachmentName =
  | string
  | { readonly network: string; readonly container: string; readonly interface: string };

/** An invitation that an authority signed, and the seed of its bearer's key, if it has one. */
export interface Prepared {
  readonly signed: Uint8Array;
  readonly bearer?: Uint8Array;
}

/** A `forget` where no quorum is left. */
export interface Unsafe {
  /** Of an authority, with this node as the heir: for the member, and for each that was lost together with it. */
  readonly orders: readonly GiveUpOrder[];
}

/** A running agent. */
export interface Agent {
  readonly member: MemberId;
  readonly network: NetworkId;
  status(): Status;
  /** All members; those that are connected are asked how they are, for a second at most. */
  nodes(): Promise<readonly NodeReport[]>;
  /** The same of one other member: what it says of itself, or undefined where it gives no answer. */
  askNode(member: MemberId): Promise<NodeTold | undefined>;
  map(pool?: string): MapReport;
  /** What happened since the start, oldest first: the last 1000 entries, or those after the one with this number. */
  journal(after?: number): readonly JournalEntry[];
  /** What was done and said since the start. */
  counts(): Counts;
  /** ADDs of plugins on this node since the last call. The first one begins the counting, which ends with the agent. */
  takeAdds(): readonly AddNote[];
  addresses(): readonly AddressReport[];
  /** How many of them pods hold, where runtimes told their names. */
  podUse(): Promise<readonly PodUse[]>;
  /** All that this node knows about an address. Refused when the text is none. */
  showAddress(address: string): Result<AddressDetail>;
  /** Which addresses of a block no container can have now, and why. Refused when the text is no block of a pool. */
  showBlock(block: string): Result<BlockReport>;
  /**
   * An operator's word that an address is free: frees what holds it on this node. Refused while the network
   * namespace of its container is there, or nobody can tell, unless `force` says otherwise.
   */
  releaseAddress(address: string, force?: boolean): Result<ReleaseReport>;
  /** Looks for leaked addresses now. `dryRun`: says what it would free. */
  collectGarbage(dryRun?: boolean): Promise<GcReport>;
  /** What the run directory lost while containers may have lived: those blocks give out nothing. */
  aboutLoss(): Promise<LossReport>;
  /**
   * The operator's word that no container lives which had an address there: the blocks are used again. Refused, as
   * `in-use`, while one can be seen that does. Answers what was lost.
   */
  acceptLoss(): Promise<Result<LossReport>>;
  /** @deprecated Pass `{ ttlMs }`. */
  createToken(ttlMs: number | undefined): Result<string>;
  /**
   * A text for `joinCluster` and `hedgerow join`. `prepared`: what an authority signed in place of this node. Codes:
   * `not-allowed`, `no-address`.
   */
  createToken(wish?: TokenWish, prepared?: Prepared): Result<string>;
  /** Join tokens that were made or used here. */
  tokens(): Result<readonly TokenReport[]>;
  /** Lets nobody in by a token any more; by id or start of it. Other sponsors go on. Code: `unknown-token`. */
  revokeToken(id: string): Result<TokenReport>;
  /** All members, also those that never started. */
  members(): readonly MemberReport[];
  /** What an authority signs to take a member out. Codes as `aboutForget`, and `revoked`. */
  planRevocation(member: string): Result<RevocationPlan>;
  /** Who says who is a member. */
  authorities(): AuthoritiesReport;
  /**
   * What the authority `voter` signs to have these keys be the authorities from then on. Codes: `authorities`, `not-authority`,
   * `same`, and `last-word` while members would go with an authority that ends.
   */
  planAuthorities(keys: readonly string[], voter: MemberId): Result<AuthoritiesPlan>;
  /**
   * A new pre-shared key, which all members hear of; both are accepted until it is called with `isEnd`. Codes: `not-allowed`,
   * `key-change`, and `lacking` while members would be shut out, unless it is forced.
   */
  changeKey(isEnd?: boolean, isForced?: boolean): Result<KeyChangeReport>;
  /** What pools are like now. */
  pools(): readonly PoolReport[];
  /**
   * What the authority `writer` signs to change a pool, as in `gateway=192.0.2.254`. Codes: `unknown-pool`, `bad-pool`,
   * `not-authority`, `same`, and `ownerless` for addresses that no node could give out.
   */
  planPool(name: string, changes: readonly string[], writer: MemberId): Result<PoolPlan>;
  /**
   * What the authority `writer` signs to add a pool, written as for `init`, and what it waits for then. Codes: `bad-pool`,
   * `pools-overlap`, `not-authority`, and `same` once it is there.
   */
  planAddition(pool: string, writer: MemberId): Result<AdditionPlan>;
  /** The latest migration from another allocator of each pool that has had one. */
  migrations(): readonly MigrationReport[];
  /**
   * Takes one step in the migration of a pool, within 10 s. Codes: `bad-option`, `unknown-pool`, `not-ready`, `not-operator`,
   * `too-old`, `unconfirmed`, `not-migrating`, `not-imported`, `used-elsewhere`, `too-many`.
   */
  migrate(step: MigrationStep): Promise<Result<MigrationReport>>;
  /** Addresses that a member gave away more than once. */
  disputes(): DisputesReport;
  /**
   * What the authority `writer` signs to end all disputes. `against`: members that give way where others have the same addresses.
   * Codes: `not-authority`, `no-dispute`, `nobody-has`, `undecided` where that must be said, and those of `aboutForget`.
   */
  planRuling(against: readonly string[], writer: MemberId): Result<RulingPlan>;
  /** Publishes encoded entries that an authority signed. Codes: `entry`, `not-authority`, `revoked`, `storage`. */
  publishMembership(entries: readonly Uint8Array[]): Result<void>;
  /**
   * What this node knows of a member that may be forgotten, by id, start of the id, or name, and how the last
   * `forget` of it ended. Codes: `unknown-member`, `ambiguous`, `self`.
   */
  aboutForget(member: string): Result<ForgetReport>;
  /**
   * The operator's word that a member is off for good: all that it owns goes to this node. `now`: its
   * addresses need not rest. Returns at once; the end is the event `forgotten`. Codes as `aboutForget`.
   * `unsafe`: by a census of all living members, because no quorum of its guardians is left.
   * `order`: signed by an authority; only an operator's node needs none. Code of both: `not-authority`.
   */
  forget(member: string, now?: boolean, unsafe?: Unsafe, order?: Order): Result<ForgetReport>;
  /** Hands everything over; the end is the event `left`. Codes: `alone`, `quarantined`. */
  leave(): Result<LeaveReport>;
  /** How far that is. */
  leaving(): LeaveReport;
  /** Has another node leave. `order`: as for `forget`. Codes as `aboutForget`, `not-authority`, `not-connected`. */
  orderLeave(member: string, order?: Order): Promise<Result<NamedMember>>;
  /** Multiaddrs on which the agent listens, with our member id. */
  readonly listening: readonly string[];
  /** Resolves when this node gives out addresses, at once where it does. Codes: `aborted` by the signal, `stopped`. */
  untilReady(options?: { readonly signal?: AbortSignal }): Promise<Result<void>>;
  /** One address of a pool; the same again for the same attachment. Waits for a block if none is free. */
  allocate(
    wish: AddressWish & { readonly pool: string; readonly attachment: AttachmentName },
  ): Promise<Result<Allocation, AllocationRefusal>>;
  /** Frees what the attachment holds, in all pools. Idempotent. */
  release(held: { readonly attachment: AttachmentName }): Result<void, AllocationRefusal>;
  on<K extends keyof AgentEvents>(event: K, listener: (...args: AgentEvents[K]) => void): void;
  off<K extends keyof AgentEvents>(event: K, listener: (...args: AgentEvents[K]) => void): void;
  /** Closes connections and files. Containers and plugins go on. Whatever is asked of the agent from then on is refused: `stopped`. */
  stop(): Promise<void>;
  /** The same, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
