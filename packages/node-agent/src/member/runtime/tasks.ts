/** The shape of background work, and what each task offers to the rest of the agent. Only a task changes its own state. */

import type { CloneRecord, Effect } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AddressScan } from '../../containers/leaks/index.ts';
import type { DuplicateReport } from '../../contract/clusterView.ts';
import type { DnsName } from '../../contract/status.ts';
import type { RosterMember } from '../../contract/tokens.ts';
import type { TokenContacts } from './latestToken.ts';

/** Creating a task starts no timer and writes nothing. `createAgent` starts and stops all tasks in a fixed order. */
export interface Task {
  start?(): void;
  stop?(): void;
}

/** An effect of the reducer on one block. */
export type BlockEffect = Extract<Effect, { pool: string }>;

/** The tasks that other code reads or calls. */
export interface Tasks {
  readonly draining: Task & {
    /** Call it when this node begins or stops to drain. */
    changed(isDraining: boolean): void;
  };
  readonly copies: Task & {
    /** Stores what the reducer knows about clones, and retries until that succeeds. */
    store(record: CloneRecord): void;
    /** Acts on the detection of a clone, or on the confirmation of a copy. */
    check(): void;
  };
  /** Reports the status to plugins, listeners and the journal. `publishSoon` waits briefly, to batch changes. */
  readonly statusPublisher: Task & {
    publishNow(): void;
    publishSoon(): void;
    publishLater(): void;
  };
  /** The handlers for requests that bypass the reducer. Undefined before the task starts. */
  readonly requests: Task & { handlers(): RequestHandlers | undefined };
  readonly durable: Task & {
    /** Advances the changes of durable allocations. Call it after each reducer step, and after queuing a change. */
    check(): void;
    /** Resolves with true once the condition holds, or with false after `waitMs` or when the signal aborts. */
    until(condition: () => boolean, waitMs: number, signal: AbortSignal): Promise<boolean>;
  };
  readonly contacts: Task & {
    setToken(contacts: TokenContacts): void;
    /** See `Agent.setRoster`. */
    setRoster(members: readonly RosterMember[]): readonly MemberId[];
  };
  /** See `Agent.findDuplicates`. */
  readonly duplicates: Task & { compareAll(): Promise<DuplicateReport> };
  readonly effects: Task;
  readonly announcer: Task & {
    /** Announces the feature level and the tunnel key, if a change of the replicated set has made them due. */
    announceLevels(): void;
    /** Announces this host's ranges, if they have changed. */
    announceRanges(): void;
    /**
     * Announces a new address of this host now. The kernel may already send the tunnel's packets from it, and other
     * members accept only announced senders.
     */
    check(): void;
  };
}

/** The tasks that only a host has. */
export interface HostTasks {
  readonly kernel: Task & {
    /**
     * Looks for live addresses without a claim. With `mayReuse`, it may use a very recent reading of the namespaces.
     */
    check(mayReuse?: boolean): Promise<void>;
    /** Releases a held address on an operator's confirmation. */
    release(address: string): void;
  };
  /** Writes the owner hints. Call `check` after each reducer step. */
  readonly hints: Task & { check(): void };
  readonly lan: Task & {
    /**
     * Calls `open` after a scan of this host's containers, and of the block's network if that is shared. Never calls it
     * after `stop`.
     */
    openAfterScans(effect: BlockEffect, open: () => void): void;
    /** Call when the networks of this host may have changed. */
    refresh(): void;
    forget(address: string): void;
  };
  readonly names: Task & {
    /**
     * Reports the sticky names in the run directory to the reducer, and then tells plugins which addresses are kept. Do
     * not call it within a step of the reducer.
     */
    check(): void;
    /** Call when the reducer's table of sticky names has changed. */
    changed(): void;
  };
  readonly dns: Task & {
    /** Asks a member that has just connected for the names of its containers. */
    connected(member: MemberId): void;
    /**
     * Call it when a member disconnects. If several members have the same DNS name, the reachable ones take precedence.
     */
    disconnected(): void;
    /** Answers a member's question about the DNS names of containers. Returns undefined for any other question. */
    answer(question: Uint8Array, from: MemberId): Uint8Array | undefined;
    /** See `Agent.dnsNames`. */
    list(): readonly DnsName[];
  };
  readonly host: Task & {
    /** Inspects this host's networks now, if the task is running. */
    check(): void;
  };
  /** Watches for orphaned addresses. Call `changed` when a fence has changed. */
  readonly orphans: Task & {
    changed(): void;
    /** Scans now. Returns what it could not inspect, and the pools whose old allocator may still run. */
    scan(): Promise<[unseen: string, pools: string[]]>;
  };
  /** Reads the addresses in the other network namespaces of this machine. */
  scanAddresses(): Promise<AddressScan>;
  /** Creates the host's remaining tasks, and orders all but `kernel`. */
  order(): TaskOrder;
}

/** When tasks start and stop. The reducer's effects may call those in `beforeReducer` and `lastToStop`. */
export interface TaskOrder {
  readonly beforeReducer: readonly Task[];
  readonly afterReducer: readonly Task[];
  readonly lastToStop: readonly Task[];
}

/** The handlers for other members' requests that bypass the reducer. They take and return encoded bytes. */
export interface RequestHandlers {
  nodeSummary(): Uint8Array;
  alarms(): Uint8Array;
  routes(): Uint8Array;
  health(): Promise<Uint8Array>;
  query(question: Uint8Array, from: MemberId): Promise<Uint8Array | undefined>;
  /** Inspects this host's containers at another member's request, and returns the encoded reply. */
  scan(): Promise<Uint8Array>;
  /** Handles this node's revocation, or an order that it must leave. */
  handleOrder(order: Uint8Array): void;
}
