/**
 * Runs this node's replica of the name log, which holds the names of all `durable=only` pools. The calls and messages
 * that arrive during one write to the disk share the next. The log learns of a write only after it is durable.
 */

import { randomBytes } from 'node:crypto';
import { ok, type Result, refuse } from '@hedgerow/core';
import { drainEndsNameLogVote } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import {
  type NameBinding,
  type NameChange,
  type NameCommand,
  NameLog,
  NameLogLoader,
  type NameLogOutput,
  type NameLogStatus,
  type NameTableReader,
} from '@hedgerow/core/internal/nameLog';
import type { AgentOptions } from '../../contract/agent.ts';
import type { Audience } from '../../member/audience.ts';
import { durablePools } from '../../member/runtime/poolKinds.ts';
import type { Shell } from '../../member/runtime/shell.ts';
import { refuseNameLogUnanswered } from '../../member/runtime/unanswered.ts';
import type { OpenedState } from '../../member/store/index.ts';
import { realTimers, type Timers } from '../../support/timers.ts';
import { nextTurn, oncePerTurn } from '../../support/turns.ts';
import { nameLogView, type ViewSources } from './nameLogView.ts';

interface Dependencies extends ViewSources {
  readonly audience: Audience;
  readonly state: {
    readonly key: Pick<OpenedState['key'], 'member'>;
    readonly store: Pick<OpenedState['store'], 'storeId' | 'persistNameLog'>;
  };
  readonly shell: Pick<Shell, 'state'>;
  readonly options?: AgentOptions;
}

/** The callbacks through which the name log's replica reaches the rest of the agent. */
interface NameLogPorts {
  send(to: MemberId, frame: Uint8Array): void;
  onChanges(changes: readonly NameChange[]): void;
  /** Called when the leader, the voters or the condition of the replica have changed. */
  onStatus(): void;
  fail(error: Error): void;
}

/** How long a caller waits. */
export interface WaitOptions {
  readonly waitMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

type BindingsResult = Result<readonly NameBinding[]>;

/** A call that waits for its answer. */
interface PendingCall {
  readonly deadlineMs: number;
  readonly isRead: boolean;
  end(outcome: BindingsResult): void;
}

/**
 * The default timeout of a call to the name log. It is longer than a change of leader takes, and shorter than the 10 s
 * for which the command line waits for the agent.
 */
const defaultWaitMs = 9_000;
/** The interval at which the log's timers and the calls' deadlines are checked. */
const tickMs = 100;
/** The interval between attempts at a failed write. */
const retryMs = 500;
/** How often the name log's view of members and pools is rebuilt, because some membership changes raise no event. */
const viewRefreshMs = 1_000;
/** A start loads this many rows in one turn of the event loop. */
const rowsPerTurn = 500;

const refusalMessages = {
  storage:
    'This host cannot write its database, usually because its disk is full. A change may still take effect. Remove the cause that its status names, then repeat the request.',
  aborted: 'The caller stopped waiting; nothing was changed.',
  stopped: 'This agent was stopped. A change that it had sent may still take effect.',
} as const;

const refusalOf = (code: keyof typeof refusalMessages): BindingsResult =>
  refuse(code, refusalMessages[code]);

/** Reads the stored rows of the name log in slices. Codes: `storage-...`. */
export async function loadNameLogRows(store: OpenedState['store']): Promise<Result<NameLogLoader>> {
  const loader = new NameLogLoader();
  let lastRowKey = '';
  for (;;) {
    const rows = store.loadNameLog(lastRowKey, rowsPerTurn);
    if (!rows.ok) return rows;
    if (rows.value.length === 0) return ok(loader);
    for (const [key, value] of rows.value) {
      loader.add(key, value);
      lastRowKey = key;
    }
    await nextTurn();
  }
}

/** Runs this node's replica of the name log. It is idle until the cluster has a `durable=only` pool. */
export class SharedNames {
  /** Why the latest write failed, while it is being retried. */
  storageProblem: string | undefined;
  readonly #node: Dependencies;
  readonly #log: NameLog;
  readonly #calls = new Map<number, PendingCall>();
  readonly #timers: Timers;
  readonly #flushSoon: () => void;
  #ports: NameLogPorts | undefined;
  #timer: ReturnType<Timers['every']> | undefined;
  #viewUpdatedAtMs = 0;
  #lastStatus = '';
  #neededMembers: readonly MemberId[] = [];
  #connectedKey = '';
  #isLeaving = false;
  #isStopped = false;
  #onMayLeave: (() => void) | undefined;

  /** The agent calls `open`. The simulator passes its own timers, and a repeatable id of this start. */
  constructor(
    node: Dependencies,
    loader: NameLogLoader,
    timers: Timers = realTimers,
    start: string = randomBytes(8).toString('hex'),
  ) {
    const { key, store } = node.state;
    const identity = { member: key.member, store: store.storeId, start };
    this.#timers = timers;
    this.#flushSoon = oncePerTurn(() => this.#runGuarded(() => this.#flush()), timers.soon);
    this.#node = node;
    this.#log = new NameLog(identity, loader, nameLogView(node, false), node.env.nowMs);
  }

  /** Loads the stored replica in slices. Codes: `storage-...`. */
  static async open(
    node: Dependencies & { readonly state: OpenedState },
  ): Promise<Result<SharedNames>> {
    const loaded = await loadNameLogRows(node.state.store);
    return loaded.ok ? ok(new SharedNames(node, loaded.value)) : loaded;
  }

  /** This replica's names. They may be stale, unless a `read` has just succeeded. */
  get table(): NameTableReader {
    return this.#log.table;
  }

  /** The names that this replica discarded when its history last lost a fork. */
  get discarded(): readonly NameBinding[] {
    return this.#log.discarded;
  }

  /** True if this replica's history is known to include that point. */
  includesPosition(at: { readonly index: number; readonly author: string }): boolean {
    return this.#log.hasPassed(at);
  }

  /** The condition of the replica. Undefined if the cluster has no `durable=only` pool. */
  status(): NameLogStatus | undefined {
    return this.#timer && this.#log.status(this.#node.env.nowMs);
  }

  /**
   * True while this replica takes part in the name log. A clone, a restored copy or a forgotten member must not vote.
   */
  get #isRunning(): boolean {
    return (
      this.#ports !== undefined && this.#timer !== undefined && !this.#node.shell.state.isInDoubt
    );
  }

  start(ports: NameLogPorts): void {
    this.#ports = ports;
    this.refresh();
  }

  stop(): void {
    this.#isStopped = true;
    this.#ports = undefined;
    this.#timer?.stop();
    for (const call of this.#calls.values()) call.end(refusalOf('stopped'));
  }

  /** Updates what the name log knows of members and pools. Call it when either has changed. */
  refresh(): void {
    if (this.#ports === undefined || durablePools(this.#node).length === 0) return;
    this.#viewUpdatedAtMs = this.#node.env.nowMs;
    const { env, shell } = this.#node;
    const stopsVoting = this.#isLeaving || drainEndsNameLogVote({ state: shell.state, env });
    this.#log.setView(nameLogView(this.#node, stopsVoting));
    this.#timer ??= this.#timers.every(tickMs, () => this.#runGuarded(() => this.#tick()));
    this.#flushSoon();
  }

  /** Passes a member's message to the name log, which validates it. */
  receive(from: MemberId, frame: Uint8Array): void {
    if (!this.#isRunning) return;
    this.#runGuarded(() => this.#log.receive(from, frame, this.#node.env.nowMs));
    this.#flushSoon();
  }

  /**
   * Submits a command to the name log, and waits for its result. Codes: those of the name log, `not-ready`, `aborted`,
   * `unconfirmed`, `storage` and `stopped`.
   */
  call(command: NameCommand, waitOptions: WaitOptions = {}): Promise<BindingsResult> {
    return new Promise((resolve) => this.submit(command, waitOptions, resolve));
  }

  /** Like `call`, but passes the result to a callback, because the simulator cannot wait for a promise. */
  submit(
    command: NameCommand,
    { waitMs = defaultWaitMs, signal }: WaitOptions,
    resolve: (outcome: BindingsResult) => void,
  ): void {
    if (this.#ports === undefined) return resolve(refusalOf('stopped'));
    if (signal?.aborted) return resolve(refusalOf('aborted'));
    if (!this.#isRunning)
      return resolve(refuseNameLogUnanswered(this.#node, this.status(), 'not-ready'));
    const callId = this.#log.call(command);
    this.#flushSoon();
    // Listen on a derived signal, because Node warns if many calls add listeners to the same one.
    const derivedSignal = signal && AbortSignal.any([signal]);
    const abort = (): void => this.#cancel(callId, 'aborted');
    const finishCall = (outcome: BindingsResult): void => {
      derivedSignal?.removeEventListener('abort', abort);
      this.#calls.delete(callId);
      resolve(outcome);
    };
    derivedSignal?.addEventListener('abort', abort);
    const deadlineMs = this.#node.env.nowMs + waitMs;
    this.#calls.set(callId, { deadlineMs, isRead: command.type === 'read', end: finishCall });
  }

  /**
   * Hands this node's role as a voter to the other members, and then calls `proceed`. It does nothing if the replica
   * has stopped, because the agent's next start resumes the leave.
   */
  leave(proceed?: () => void): void {
    if (this.#isStopped) return;
    if (this.#timer === undefined) return proceed?.();
    this.#isLeaving = true;
    this.#onMayLeave = proceed;
    this.refresh();
  }

  /** Cancels a `leave` that has not proceeded yet. */
  cancelLeave(): void {
    this.#isLeaving = false;
    this.#onMayLeave = undefined;
    this.refresh();
  }

  /** True while a `leave` waits for the other members to take over this node's vote. */
  get isHandingOver(): boolean {
    return this.#onMayLeave !== undefined;
  }

  #cancel(callId: number, code: 'aborted' | 'not-ready'): void {
    const call = this.#calls.get(callId);
    const mayStillTakeEffect = this.#log.cancel(callId);
    const outcome = mayStillTakeEffect && !call?.isRead ? 'unconfirmed' : code;
    if (code === 'not-ready' && this.storageProblem !== undefined) call?.end(refusalOf('storage'));
    else call?.end(refuseNameLogUnanswered(this.#node, this.status(), outcome));
  }

  #tick(): void {
    const { nowMs } = this.#node.env;
    if (nowMs - this.#viewUpdatedAtMs >= viewRefreshMs) this.refresh();
    for (const [callId, { deadlineMs }] of this.#calls)
      if (nowMs >= deadlineMs) this.#cancel(callId, 'not-ready');
    this.#flushSoon();
    const { index: _, ...status } = this.#log.status(nowMs);
    this.#neededMembers = status.needed;
    this.#noteConnections();
    if (status.mayLeave) {
      this.#onMayLeave?.();
      this.#onMayLeave = undefined;
    }
    const text = JSON.stringify([status, this.storageProblem]);
    if (text !== this.#lastStatus) this.#ports?.onStatus();
    this.#lastStatus = text;
  }

  /**
   * Wakes an idle log when a connection opens or closes, or this node is quarantined, so that its status is current.
   */
  #noteConnections(): void {
    const { peers } = this.#node.shell.state;
    const newConnectedKey = this.#neededMembers
      .filter((member) => peers.get(member)?.connected)
      .join();
    if (newConnectedKey !== this.#connectedKey || !this.#isRunning) this.#log.wake();
    this.#connectedKey = newConnectedKey;
  }

  #flush(): void {
    if (!this.#isRunning) return;
    const { sends, writes, answers, changes } = this.#log.flush(this.#node.env.nowMs);
    for (const { to, bytes } of sends) if (this.#isWorthSending(to)) this.#ports?.send(to, bytes);
    if (changes.length > 0) this.#ports?.onChanges(changes);
    for (const { call, outcome } of answers) this.#calls.get(call)?.end(outcome);
    // Write to disk in the next turn, after the messages were sent, so that this node and its peers write in parallel.
    if (writes.size > 0) this.#timers.soon(() => this.#runGuarded(() => this.#write(writes)));
  }

  /**
   * True if the member is already connected, or the name log needs to reach it. Sending a message opens a connection,
   * so without this filter a large cluster would connect every member to every other.
   */
  #isWorthSending(to: MemberId): boolean {
    return (
      this.#node.shell.state.peers.get(to)?.connected === true || this.#neededMembers.includes(to)
    );
  }

  #write(rows: NameLogOutput['writes']): void {
    this.#node.state.store.persistNameLog(rows, (stored) =>
      this.#runGuarded(() => this.#onWritten(rows, stored)),
    );
  }

  #onWritten(rows: NameLogOutput['writes'], stored: Result<void>): void {
    this.storageProblem = stored.ok ? undefined : stored.error.message;
    if (stored.ok) {
      this.#log.stored();
      this.#flush();
    } else this.#timers.after(retryMs, () => this.#runGuarded(() => this.#write(rows)));
  }

  /** Runs `work` unless the replica has stopped. An exception stops the replica, but not the program that embeds it. */
  #runGuarded(work: () => void): void {
    const ports = this.#ports;
    if (ports === undefined) return;
    try {
      work();
    } catch (error) {
      this.stop();
      ports.fail(error as Error);
    }
  }
}
