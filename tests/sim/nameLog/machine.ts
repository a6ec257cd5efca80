// One simulated node: it runs a replica as the agent does, on a disk whose write in flight may or may not survive a crash.
import {
  type NameCommand,
  NameLog,
  NameLogLoader,
  type NameLogOutput,
  type NameLogStatus,
  type NameLogView,
  type NameOutcome,
} from '@hedgerow/core/internal/nameLog';
import type { SizeLimits } from '../../../packages/core/src/nameLog/limits.ts';
import type { Random } from '../../../packages/core/src/testing/chance/random.ts';

export type MemberStatus = 'member' | 'gone' | 'forced';

/** What a machine uses of its world. */
interface World {
  readonly nowMs: number;
  readonly random: Random;
  readonly sizes: SizeLimits;
  readonly nonVoters: ReadonlySet<string>;
  readonly pools: NameLogView['pools'];
  readonly membership: readonly [member: string, standing: MemberStatus][];
  readonly rates: { readonly slowDisk: number };
  newId(): string;
  after(delayMs: number, action: () => void): void;
  observe(machine: Machine, output: NameLogOutput): void;
  transmit(from: Machine, to: string, bytes: Uint8Array): void;
  destroy(machine: Machine): void;
  announce(member: string, status: MemberStatus): void;
}

/** A call without an answer was either never sent, or may still take effect. */
export type CallResult = NameOutcome | 'unsent' | 'unconfirmed';

export class Machine {
  readonly member: string;
  store: string;
  disk = new Map<string, string>();
  log: NameLog | undefined;
  isLeaving = false;
  /** True from when the machine recognizes its disk as a copy until its peers have confirmed it. */
  isCopied = false;
  pausedUntilMs = 0;
  diskFullUntilMs = 0;
  readonly #world: World;
  readonly #callers = new Map<number, (result: CallResult) => void>();
  #known: number;
  #writing: NameLogOutput['writes'] | undefined;
  #isFlushDue = false;

  constructor(world: World, member: string) {
    this.#world = world;
    this.member = member;
    this.store = world.newId();
    this.#known = world.membership.length;
    this.start();
  }

  start(): void {
    if (this.log) return;
    const world = this.#world;
    const loader = new NameLogLoader();
    for (const key of [...this.disk.keys()].sort()) loader.add(key, this.disk.get(key) as string);
    const self = { member: this.member, store: this.store, start: world.newId() };
    this.log = new NameLog(self, loader, this.#view(), world.nowMs, world.sizes);
    this.#isFlushDue = false;
    this.#tick();
  }

  crash(): void {
    if (this.#world.nowMs >= this.diskFullUntilMs && this.#world.random.chance(0.5)) this.#write();
    this.#writing = undefined;
    this.log = undefined;
    for (const call of this.#callers.keys()) this.#answer(call, 'unconfirmed');
  }

  /** Restarts with the same key and a new, empty database. */
  wipe(): void {
    this.crash();
    this.disk = new Map();
    this.store = this.#world.newId();
    this.start();
  }

  /** Restarts from a copy of its disk. The agent recognizes copied files, but not a snapshot of a block device. */
  restore(backup: ReadonlyMap<string, string>, kind: 'files' | 'device'): void {
    this.crash();
    this.disk = new Map(backup);
    this.isCopied ||= kind === 'files';
    this.start();
  }

  leave(): void {
    this.isLeaving = true;
    this.log?.setView(this.#view());
  }

  /** Learns this many changes of the membership. A revoked machine learns nothing more, and keeps running. */
  learn(length: number): void {
    if (new Map(this.#world.membership).get(this.member) !== 'member') return;
    this.#known = Math.max(this.#known, length);
    this.log?.setView(this.#view());
  }

  status(): NameLogStatus | undefined {
    return this.log?.status(this.#world.nowMs);
  }

  call(command: NameCommand, timeoutMs: number, done: (result: CallResult) => void): void {
    if (this.log === undefined) return done('unsent');
    const call = this.log.call(command);
    this.#callers.set(call, done);
    this.#flushSoon();
    this.#later(timeoutMs, (log) => {
      if (this.#callers.has(call)) this.#answer(call, log.cancel(call) ? 'unconfirmed' : 'unsent');
    });
  }

  /** A message may outlive its sender's process, but not the replacement of its sender's database. */
  receive(from: Machine, store: string, bytes: Uint8Array): void {
    this.#later(1, (log) => {
      if (from.store === store) log.receive(from.member, bytes, this.#world.nowMs);
      this.#flushSoon();
    });
  }

  #view(): NameLogView {
    const statuses = new Map(this.#world.membership.slice(0, this.#known));
    return {
      members: [...statuses.keys()].filter((member) => statuses.get(member) === 'member'),
      departure(member) {
        const status = statuses.get(member);
        return status === 'member' ? undefined : status;
      },
      nonVoters: new Set(this.#world.nonVoters),
      pools: this.#world.pools,
      isCreatorGone: [...statuses.values()][0] !== 'member',
      isLeaving: this.isLeaving,
      isCopied: this.isCopied,
    };
  }

  /** Runs an action in the current process, after any pause. */
  #later(delayMs: number, action: (log: NameLog) => void): void {
    const { log } = this;
    this.#world.after(delayMs, () => {
      if (log === undefined || log !== this.log) return;
      const pauseMs = this.pausedUntilMs - this.#world.nowMs;
      if (pauseMs > 0) this.#later(pauseMs, action);
      else action(log);
    });
  }

  #tick(): void {
    this.#flushSoon();
    this.#later(100, () => this.#tick());
  }

  #flushSoon(): void {
    if (!this.#isFlushDue) this.#later(1, (log) => this.#flush(log));
    this.#isFlushDue = true;
  }

  #flush(log: NameLog): void {
    const world = this.#world;
    this.#isFlushDue = false;
    const output = log.flush(world.nowMs);
    world.observe(this, output);
    for (const { to, bytes } of output.sends) world.transmit(this, to, bytes);
    for (const { call, outcome } of output.answers) this.#answer(call, outcome);
    if (output.writes.size > 0) this.#startWrite(output.writes);
    if (this.isCopied && this.status()?.unconfirmedBy.length === 0) this.isCopied = false;
    if (this.isLeaving && this.status()?.mayLeave) {
      world.destroy(this);
      world.announce(this.member, 'gone');
    }
  }

  #startWrite(writes: NameLogOutput['writes']): void {
    const { random, rates, nowMs } = this.#world;
    this.#writing = writes;
    const durationMs = random.scaled(1, random.chance(rates.slowDisk) ? 1500 : 10);
    this.#later(Math.max(durationMs, this.diskFullUntilMs - nowMs), (log) => {
      this.#write();
      log.stored();
      this.#flushSoon();
    });
  }

  #write(): void {
    for (const [key, value] of this.#writing ?? []) {
      if (value === undefined) this.disk.delete(key);
      else this.disk.set(key, value);
    }
    this.#writing = undefined;
  }

  #answer(call: number, result: CallResult): void {
    this.#callers.get(call)?.(result);
    this.#callers.delete(call);
  }
}
