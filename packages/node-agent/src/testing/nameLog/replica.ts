/** Runs the agent's `SharedNames` beside a simulated node's reducer, on the same disk and connections. */
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { Env, NodeState } from '@hedgerow/core/internal/cluster';
import { NameLogLoader, type NameLogOutput } from '@hedgerow/core/internal/nameLog';
import { type Machine, Random } from '@hedgerow/core/testing';
import { SharedNames } from '../../ipam/names/nameLog.ts';
import { operatorAudience } from '../../member/audience.ts';
import type { Store } from '../../member/store/index.ts';
import type { Timers } from '../../support/timers.ts';
import { afterNameLogDelay, nameLogNowMs } from './clock.ts';

/** What a replica reports to the simulation. */
interface ReplicaCallbacks {
  send(to: string, frame: Uint8Array): void;
  /** Called when the table may have changed. */
  observe(): void;
}

/** The replica of one start of a simulated agent. */
export class NameReplica {
  readonly node: Machine;
  readonly names: SharedNames;
  /** The rows that this replica last read from its disk or wrote to it. */
  rows: ReadonlyMap<string, string>;
  readonly #state: NodeState;
  readonly #ports: ReplicaCallbacks;
  readonly #random: Random;
  /** The work that waits for the end of a pause. */
  readonly #queuedActions: (() => void)[] = [];

  constructor(node: Machine, state: NodeState, ports: ReplicaCallbacks) {
    const { cluster, disk, member, replica, signer } = node;
    this.node = node;
    this.rows = disk.nameLog ?? new Map();
    this.#state = state;
    this.#ports = ports;
    this.#random = new Random(cluster.seed + node.life, 2_000 + node.index);
    const loader = new NameLogLoader();
    for (const key of [...this.rows.keys()].sort()) loader.add(key, this.rows.get(key) as string);
    const env = {
      replica,
      signer,
      get nowMs() {
        return nameLogNowMs(cluster);
      },
    } as Env;
    const timers = this.#timers();
    // The replica runs on during a write, and a crash meanwhile loses it.
    const persistNameLog: Store['persistNameLog'] = (writes, done) =>
      timers.soon(() => done(this.#write(writes)));
    const store = { storeId: disk.storeId, persistNameLog };
    const dependencies = {
      audience: operatorAudience(),
      env,
      genesis: cluster.genesis,
      isCopied: disk.isCopied === true,
      shell: { state },
      state: { key: { member }, store },
    };
    this.names = new SharedNames(dependencies, loader, timers, `${node.name}-${node.life}`);
    this.names.start({
      send: ports.send,
      onChanges: ports.observe,
      onStatus: ports.observe,
      fail: ({ stack }) => cluster.violated('own', `the name log of ${node.name} threw: ${stack}`),
    });
  }

  /** False once the agent's process has ended. */
  get isRunning(): boolean {
    return this.node.state === this.#state;
  }

  /** Runs an action in the agent's process: after any pause, and never after its end. */
  run(action: () => void): void {
    this.#queuedActions.push(action);
    this.resume();
  }

  /** Runs the waiting actions, unless the agent is still paused. */
  resume(): void {
    if (!this.isRunning || this.node.pausedUntilMs > this.node.cluster.nowMs) return;
    for (const action of this.#queuedActions.splice(0)) action();
  }

  #timers(): Timers {
    const { cluster } = this.node;
    const after: Timers['after'] = (delayMs, action) =>
      afterNameLogDelay(cluster, delayMs, () => this.run(action));
    return {
      soon: (action) => cluster.after(this.#random.scaled(1, 20), () => this.run(action)),
      after,
      every(intervalMs, action) {
        let isStopped = false;
        const repeat = (): void => {
          if (isStopped) return;
          after(intervalMs, repeat);
          action();
        };
        after(intervalMs, repeat);
        return {
          stop() {
            isStopped = true;
          },
        };
      },
    };
  }

  #write(writes: NameLogOutput['writes']): Result<void, Refusal<'storage-full'>> {
    const { disk, writeErrors } = this.node;
    if (disk.isFull || this.#random.chance(writeErrors))
      return refuse('storage-full', 'the disk is full');
    const rows = new Map(this.rows);
    for (const [key, value] of writes) {
      if (value === undefined) rows.delete(key);
      else rows.set(key, value);
    }
    this.rows = rows;
    disk.nameLog = rows;
    this.#ports.observe();
    return ok(undefined);
  }
}
