/** The shape of background work, and what each task offers to the rest of the agent. Only a task changes its own state. */

import type { CloneRecord, Effect } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { DuplicateReport } from '../../contract/clusterView.ts';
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

/** The handlers for other members' requests that bypass the reducer. They take and return encoded bytes. */
export interface RequestHandlers {
  nodeSummary(): Uint8Array;
  alarms(): Uint8Array;
  routes(): Uint8Array;
  health(): Promise<Uint8Array>;
  query(question: Uint8Array, from: MemberId): Promise<Uint8Array | undefined>;
  /** Inspects this host's containers at another member's request, and returns the encoded reply. */
  scan(): Promise<Uint8Array | undefined>;
  /** Handles this node's revocation, or an order that it must leave. */
  handleOrder(order: Uint8Array): void;
}
