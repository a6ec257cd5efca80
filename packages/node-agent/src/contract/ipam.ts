/** The interface of `openIpam`: one replica of an allocator whose names belong to the cluster. */
import type { Refusal, Result } from '@hedgerow/core';
import type { Tuning } from '@hedgerow/core/internal/cluster';
import type { Agent, AgentOptions } from './agent.ts';
import type { Allocation } from './allocator.ts';
import type {
  DurableConflict,
  DurableExportOptions,
  DurableImportOptions,
  DurableImportReport,
} from './durableFiles.ts';

/**
 * A pool as an object. `{ name: 'pods', prefix: '10.244.0.0/16', blockLength: 24 }` means the same as
 * `pods=10.244.0.0/16,block=24`. An empty list unsets its property.
 */
export interface PoolDefinition {
  readonly name: string;
  /** Such as `10.244.0.0/16`. */
  readonly prefix: string;
  /** The prefix length of a range. Only for `openRanges`. */
  readonly blockLength?: number | undefined;
  /** Whether a range or the whole pool is a subnet. Only for `openRanges`. Default: `block`. */
  readonly subnet?: 'pool' | 'block' | undefined;
  /** An address, or `none`. Default: the first usable address. */
  readonly gateway?: string | undefined;
  /** The only addresses that are allocated automatically. Each item is a prefix, an address or `FIRST-LAST`. */
  readonly range?: readonly string[] | undefined;
  /** Addresses that are allocated only on request. Items as in `range`. */
  readonly static?: readonly string[] | undefined;
  /** Addresses that are never allocated. Items as in `range`. */
  readonly exclude?: readonly string[] | undefined;
  /** Only members of these zones use the pool. */
  readonly zone?: readonly string[] | undefined;
  /** Stops new allocations. */
  readonly disabled?: boolean | undefined;
  /** With `none`, the hosts of the cluster install no routes for this pool. */
  readonly routes?: 'none' | undefined;
  /** The largest share of the pool that one peer may own, in percent. Only for `openRanges`. */
  readonly quota?: number | undefined;
  /** The number of spare blocks that each peer keeps. Only for `openRanges`. */
  readonly reserveBlocks?: number | undefined;
}

/** Options of `openIpam`. An empty state directory also needs `replicas` and `secret`, or else `create` or `join`. */
export interface IpamOptions
  extends Pick<
    { [Key in keyof AgentOptions]: AgentOptions[Key] | undefined },
    | 'zone'
    | 'listen'
    | 'advertise'
    | 'peers'
    | 'api'
    | 'runDir'
    | 'http'
    | 'log'
    | 'adopt'
    | 'alone'
  > {
  /** The directory with this replica's keys and database. It must outlast the process, and must never be copied. */
  readonly stateDir: string;
  /** The name by which `remove` and `status` know this replica: printable ASCII without spaces. Default: its entry in `replicas`, or else the host name. */
  readonly name?: string | undefined;
  /** The pools, such as `vpn=10.8.0.0/20`. Each gets `durable=only`. A later start applies what you have edited since the last one, or refuses. */
  readonly pools?: readonly (string | PoolDefinition)[] | undefined;
  /**
   * The `HOST:PORT` of every replica, including this one. The replicas found a cluster once all of them run and are empty, and an
   * empty one joins through the others. `openIpam` waits for that without a time limit. See docs/how-to/replicas.md.
   */
  readonly replicas?: readonly string[] | undefined;
  /** At least 32 random characters that all `replicas` share. Its holder can join the cluster, and manage it. */
  readonly secret?: string | undefined;
  /**
   * Founds a cluster if the state directory is empty, `join` is absent, and none of `peers` answers. Set it only for the first start
   * of the first replica. Once the cluster has other members, a start with it and without `join` fails with `bad-option`. Default: false.
   */
  readonly create?: boolean | undefined;
  /** An invitation from `Ipam.invite`, or a join token. The replica joins with it if the state directory is empty, and otherwise looks for missing replicas at its addresses. */
  readonly join?: string | undefined;
  /** The display name of a new cluster. Default: `ipam`. */
  readonly cluster?: string | undefined;
  /** Overrides the protocol's timers and limits. */
  readonly tuning?: { [Key in keyof Tuning]?: Tuning[Key] | undefined } | undefined;
  /** Cancels the opening. It has no effect afterwards. */
  readonly signal?: AbortSignal | undefined;
}

/** Why a call of `openIpam` or `Ipam` failed. docs/reference/library.md says what to do about each code. */
export type IpamErrorCode =
  | 'bad-option'
  | 'bad-name'
  | 'bad-value'
  | 'bad-request'
  | 'bad-pool'
  | 'bad-file'
  | 'unknown-pool'
  | 'outside'
  | 'taken'
  | 'reserved'
  | 'held'
  | 'unknown-name'
  | 'name-taken'
  | 'wrong-revision'
  | 'conflict'
  | 'no-space'
  | 'limit'
  | 'unverified'
  | 'not-ready'
  | 'aborted'
  | 'unconfirmed'
  | 'stopped'
  | 'state-missing'
  | 'cluster-exists'
  | 'cannot-join'
  | 'cannot-start'
  | 'left'
  | 'unknown-member'
  | 'ambiguous'
  | 'not-allowed'
  | 'cannot-remove'
  | 'storage'
  | 'failed';

/** The error of a call of `openIpam` or `Ipam`. */
export interface IpamError extends Refusal<IpamErrorCode> {
  /** The agent's more specific code, if it has one. */
  readonly cause?: string;
  /** With the code `conflict`, every row that cannot be imported. */
  readonly conflicts?: readonly DurableConflict[];
  /** With the code `bad-pool` from `import`, what to pass to `setPool`, in this order, so that the pools match the backup. */
  readonly pools?: readonly string[];
}

/** A value, or an error with one of a fixed set of codes. */
export type IpamResult<T> = Result<T, IpamError>;

/** An address and the name that holds it. */
export interface IpamAllocation<Value = unknown> extends Allocation {
  readonly name: string;
  /** The name's JSON value, if it has one. It is the same in all pools. */
  readonly value?: Value;
  /** Grows when the name is updated, or is released and allocated again. It is the same in all pools. */
  readonly revision: number;
}

/** A change that `Ipam.watch` reports. An update reports each binding that it ends as `released`, then all of the name's as `allocated`. */
export interface IpamChange<Value = unknown> extends IpamAllocation<Value> {
  readonly type: 'allocated' | 'released';
}

/** The answer of `Ipam.list`. */
export interface IpamList<Value = unknown> {
  readonly allocations: readonly IpamAllocation<Value>[];
  /** True if no quorum confirmed the list, so it may lack recent changes. */
  readonly stale: boolean;
}

/** The options that all calls about addresses accept. */
export interface IpamScope {
  /** The names of pools. Default: all `durable=only` pools, but `allocate` skips a disabled one, and uses an added one only as a fallback for its family. */
  readonly pools?: readonly string[] | undefined;
  /** Ends the wait with `aborted`, or with `unconfirmed` if a change may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `Ipam.allocate`. */
export interface IpamRequest<Value = unknown> extends IpamScope {
  /** Allocate exactly these addresses, at most one per pool. */
  readonly requested?: readonly string[] | undefined;
  /** Maps a pool in `pools` to the pools to try, in order, when that pool has no free address. Requires `pools`. */
  readonly fallbackPools?: Readonly<Record<string, readonly string[]>> | undefined;
  /** Records a device that already uses the `requested` addresses. Default: false. */
  readonly adopt?: boolean | undefined;
  /** How long to wait for a quorum, in milliseconds. The default leaves time to recover from a replica's failure. */
  readonly waitMs?: number | undefined;
  /** Up to 1,024 bytes of JSON to store with a new name. An existing name without this value is refused with `held`. */
  readonly value?: Value | undefined;
}

/** The options of `Ipam.update`. It needs `name`, `value` or `requested`, and keeps what is omitted. */
export interface IpamUpdate<Value = unknown> {
  /** The name that takes over the addresses and the value. It must not exist. */
  readonly name?: string | undefined;
  /** Replaces the whole value. Its JSON may have up to 1,024 bytes. */
  readonly value?: Value | undefined;
  /** New addresses, each of which replaces the name's address in the same pool. */
  readonly requested?: readonly string[] | undefined;
  /** Changes the name only if it still has this `revision`. */
  readonly ifRevision?: number | undefined;
  /** How long to wait for a quorum, in milliseconds. Default: 9,000. */
  readonly waitMs?: number | undefined;
  /** Ends the wait with `aborted`, or with `unconfirmed` if the change may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `Ipam.release`. */
export interface IpamRelease extends IpamScope {
  /** Releases the name only if it still has this `revision`, and otherwise refuses with `wrong-revision`. */
  readonly ifRevision?: number | undefined;
}

/** The options of `Ipam.remove`. */
export interface IpamRemoval extends Pick<IpamScope, 'signal'> {
  /**
   * Continues without a quorum. Name all lost replicas in one list, and erase their volumes: if they ran again, they would
   * allocate the same addresses. If they were a majority, new names are refused with `unverified` afterwards. Default: false.
   */
  readonly force?: boolean | undefined;
}

/** A running replica. Every replica answers for every name, and sees all changes that were confirmed before the call. */
export interface Ipam<Value = unknown> extends AsyncDisposable {
  /** The member id of this replica. */
  readonly id: string;
  /** The underlying agent, for its status, members, alarms and pools. */
  readonly agent: Agent;
  /** Returns the name's address in each pool, and allocates those that it lacks. A name has 1 to 256 bytes of UTF-8. */
  allocate(
    name: string,
    options?: IpamRequest<Value>,
  ): Promise<IpamResult<readonly [IpamAllocation<Value>, ...IpamAllocation<Value>[]]>>;
  /**
   * Changes a name's value, its addresses or the name itself, in all its pools at once, and returns its allocations.
   * Codes: those of `allocate`, `unknown-name`, `name-taken` and `wrong-revision`.
   */
  update(
    name: string,
    options: IpamUpdate<Value>,
  ): Promise<IpamResult<readonly [IpamAllocation<Value>, ...IpamAllocation<Value>[]]>>;
  /** Returns the name's addresses, or an empty list. */
  lookup(name: string, options?: IpamScope): Promise<IpamResult<readonly IpamAllocation<Value>[]>>;
  /** Releases the name's addresses and returns them. A name without any is not an error, even with `ifRevision`. */
  release(
    name: string,
    options?: IpamRelease,
  ): Promise<IpamResult<readonly IpamAllocation<Value>[]>>;
  /** Lists all allocations. With `allowStale`, a replica without a quorum returns its last state instead of `not-ready`. */
  list(
    options?: IpamScope & { readonly allowStale?: boolean | undefined },
  ): Promise<IpamResult<IpamList<Value>>>;
  /**
   * Reports the changes of all replicas from this call on, and buffers those that are not read yet. The iteration ends when `signal`
   * aborts or the replica closes. A replica that was far behind reports only the net changes.
   */
  watch(options?: IpamScope): IpamResult<AsyncIterableIterator<IpamChange<Value>>>;
  /** Returns all allocations as the text of a JSON or CSV file. */
  export(options?: DurableExportOptions): Promise<IpamResult<string>>;
  /**
   * Allocates the addresses in the content of a JSON or CSV file, as `export` writes it. The call reports every
   * conflict before it changes anything, and is safe to repeat.
   */
  import(
    data: string | Uint8Array,
    options?: DurableImportOptions,
  ): Promise<IpamResult<DurableImportReport>>;
  /**
   * Adds the pool that `spec` defines, such as `vpn=10.8.0.0/19`. If it exists, the call widens it to that prefix, or sets the
   * properties that `spec` lists. It succeeds only once the change holds, which for properties needs a majority of the replicas.
   * After `unconfirmed`, repeat the call.
   */
  setPool(
    spec: string | PoolDefinition,
    options?: Pick<IpamScope, 'signal'>,
  ): Promise<IpamResult<void>>;
  /**
   * Returns the secret with which new replicas `join` for `ttlMs` (default: 24 hours). They receive this replica's authority key, so
   * that each can invite and remove replicas.
   */
  invite(options?: { readonly ttlMs?: number | undefined }): Promise<IpamResult<string>>;
  /**
   * Permanently removes the replica with this name or id, which may be this one. A running replica leaves, and an unreachable one is
   * forgotten. All names keep their addresses. After `unconfirmed`, the removal continues: repeat the call to wait again.
   */
  remove(replica: string | readonly string[], options?: IpamRemoval): Promise<IpamResult<void>>;
  /** Stops this replica. It stays a member, and releases nothing. */
  close(): Promise<void>;
}
