/**
 * The one loop that keeps the kernel equal to the desired state. Rounds never overlap, and any number of requests during a round
 * cause one more. Reading the kernel starts programs, so a round reads only the parts that may differ. A new route
 * does not wait for a slow round: see `EarlyRoutes`.
 */
import { EarlyRoutes, type RoundGoal } from './earlyRoutes.ts';
import type { KernelAccess } from './kernel/access.ts';
import type { ChangeScope } from './kernel/kernelEvents.ts';
import {
  applyState,
  type KernelPart,
  type KernelPartName,
  type Outcome,
  partsInScope,
} from './reconcile.ts';
import type { KernelState } from './state.ts';

interface LoopOptions {
  readonly kernel: KernelAccess;
  /** Returns the state that the kernel should have. The loop calls it at the start of each round. */
  desired(): Promise<RoundGoal>;
  /** Subscribes to kernel events: `onChange` is called whenever the kernel may have changed. */
  watch(onChange: (scope?: ChangeScope) => void): { stop(): void };
  /** Called within a round, after each part that it has compared and tried to repair. */
  onPart?(name: KernelPartName): void;
  /** Receives the outcome of each round. Returns true to ask for another round soon. */
  onRound(state: KernelState, outcome: Outcome): boolean;
  /** Called if `desired` or `onRound` fails. */
  onError(error: Error): void;
  /** The longest time between two rounds. */
  readonly periodMs: number;
}

/** The delay between a change of the desired state and the write to the kernel, so that changes are batched. */
const updateDelayMs = 20;
/** The delay after a kernel event, in which the other program can finish its changes. */
const eventDelayMs = 100;
/** The least time between two rounds for kernel events. It bounds both the cost of a burst and the time to repair. */
const minEventRoundGapMs = 1_000;
/** Each consecutive retry waits this much longer. */
const retryDelayIncrementMs = 250;

/** Keeps the kernel in the desired state, in rounds that compare and repair it. The first round starts immediately. */
export class KernelLoop {
  readonly #options: LoopOptions;
  readonly #watcher: { stop(): void };
  readonly #earlyRoutes: EarlyRoutes;
  /** For each part of the kernel state: when it last matched the desired state, and with which inputs. */
  readonly #verified = new Map<
    KernelPartName,
    { readonly inputs: string; readonly atMs: number }
  >();
  /** The parts of the kernel state that events may have changed, and that no round has read since. */
  readonly #dirtyParts = new Set<KernelPartName>();
  /** The prefixes of the pools in the last round. */
  #writtenPools: readonly string[] | undefined;
  #waiters: (() => void)[] = [];
  #running: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #dueMs = Infinity;
  #eventTimer: NodeJS.Timeout | undefined;
  #lastEventMs = -Infinity;
  #retries = 0;
  #isStopped = false;

  constructor(options: LoopOptions) {
    this.#options = options;
    this.#earlyRoutes = new EarlyRoutes(options.kernel, options.onError);
    this.#watcher = options.watch((scope) => this.#onEvent(scope));
    this.#start();
  }

  /** Schedules a round of comparison and repair. Call it when an input of the desired state has changed. */
  update(): void {
    this.#schedule(updateDelayMs);
    this.#earlyRoutes.request();
  }

  /** Resolves when a round has tried to write the rules and routes of this pool. It does not wait for the first round. */
  async poolWritten(prefix: string): Promise<void> {
    const isMissing = (): boolean => this.#writtenPools?.includes(prefix) === false;
    if (isMissing()) await this.#running;
    if (isMissing()) await this.settled();
  }

  /** Resolves when a round that began after this call has ended, or the loop has stopped. */
  settled(): Promise<void> {
    if (this.#isStopped) return Promise.resolve();
    this.update();
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** Stops the loop. The kernel stays as it is, because containers keep running while the agent is down. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#watcher.stop();
    clearTimeout(this.#timer);
    clearTimeout(this.#eventTimer);
    await Promise.all([this.#running, this.#earlyRoutes.stop()]);
    for (const done of this.#waiters.splice(0)) done();
  }

  #onEvent(scope: ChangeScope | undefined): void {
    for (const name of partsInScope(scope)) this.#dirtyParts.add(name);
    const delayMs = Math.max(
      eventDelayMs,
      this.#lastEventMs + minEventRoundGapMs - performance.now(),
    );
    this.#eventTimer ??= setTimeout(() => {
      this.#eventTimer = undefined;
      this.#lastEventMs = performance.now();
      for (const name of this.#dirtyParts) this.#verified.delete(name);
      this.#dirtyParts.clear();
      this.#schedule(0);
    }, delayMs).unref();
  }

  /** Brings the next round forward, and never postpones it. */
  #schedule(delayMs: number): void {
    this.#dueMs = Math.min(this.#dueMs, performance.now() + delayMs);
    if (this.#isStopped || this.#running !== undefined) return;
    clearTimeout(this.#timer);
    const waitMs = Math.max(0, Math.ceil(this.#dueMs - performance.now()));
    this.#timer = setTimeout(() => this.#start(), waitMs).unref();
  }

  #start(): void {
    const waiters = this.#waiters.splice(0);
    this.#dueMs = Infinity;
    this.#running = this.#round()
      .catch(this.#options.onError)
      .finally(() => {
        this.#running = undefined;
        this.#dueMs = Math.max(this.#dueMs, performance.now() + updateDelayMs);
        this.#schedule(this.#options.periodMs);
        for (const done of waiters) done();
      });
  }

  async #round(): Promise<void> {
    const { kernel, desired, onPart, onRound } = this.#options;
    const goal = await desired();
    const { state } = goal;
    const outcome = await applyState(state, kernel, (part) => this.#claimIfDue(part, state), {
      ...this.#earlyRoutes.hooksFor(goal),
      onPart,
    });
    this.#writtenPools = state.pools;
    const failedParts = Object.keys(outcome.failures) as KernelPartName[];
    for (const name of failedParts) this.#verified.delete(name);
    // A closed tunnel differs from the desired state in parts that have not failed.
    if (outcome.isTunnelClosed) this.#verified.clear();
    this.#retries = onRound(state, outcome) || failedParts.length > 0 ? this.#retries + 1 : 0;
    if (this.#retries > 0) this.#schedule(retryDelayIncrementMs * this.#retries);
  }

  /**
   * True if this part of the kernel state must be read now. It marks the part as verified before the read, so that an
   * event during the read makes it due again.
   */
  #claimIfDue(part: KernelPart, state: KernelState): boolean {
    if (part.idleRounds === 0) return true;
    const inputs = JSON.stringify([state.pools, part.inputs(state)]);
    const lastVerification = this.#verified.get(part.name);
    const atMs = performance.now();
    if (
      lastVerification?.inputs === inputs &&
      atMs - lastVerification.atMs < part.idleRounds * this.#options.periodMs
    )
      return false;
    this.#verified.set(part.name, { inputs, atMs });
    return true;
  }
}
