/**
 * One simulated node: a shell around the real reducer. It performs effects in order, on a simulated
 * disk, network and run directory, and can be killed between any two of them.
 */
import { isDemand, isOpenReport, type Tuning } from '../../cluster/contract/index.ts';
import {
  type Alarm,
  createNode,
  type Effect,
  type Env,
  type Input,
  type NodeState,
  step,
} from '../../cluster/index.ts';
import { holdingsToProbe } from '../../cluster/reducer/index.ts';
import { isUnconfirmedCopy } from '../../cluster/register/index.ts';
import type { Signer } from '../../crypto/types.ts';
import type { Replica } from '../../replica/types.ts';
import { Random } from '../chance/index.ts';
import type {
  Armed,
  Containers,
  Disk,
  Machine,
  Neglect,
  RangeProgram,
  RunDir,
  StartWords,
  World,
} from '../contract/index.ts';
import { Clock } from '../time/index.ts';
import { BlockConfirmation, wallMsOf } from './confirmation.ts';
import { SimContainers } from './containers.ts';
import type { ForgetOutcome, Handover } from './inner.ts';
import { syncStickyNames } from './names.ts';
import { peerRunDir } from './peerRunDir.ts';
import { performEffect } from './performEffect.ts';
import { publishPools } from './publishPools.ts';
import { type PeerAgent, SimRangeProgram } from './rangeProgram.ts';
import { crashesAfterSend, crashIfDue, persistRanges } from './writing.ts';

/** How often an heir probes addresses before a hold-down ends. */
const probeIntervalMs = 4_000;

/**
 * Probes the addresses in hold-down periodically, until this agent stops. While faults last, running containers answer,
 * except that every fourth node has no route to them.
 */
function probeHoldDowns(node: Machine, clock: Clock): void {
  const { cluster, life } = node;
  const { space } = cluster;
  cluster.after(probeIntervalMs, () => {
    const { state } = node;
    if (state === undefined || life !== node.life) return;
    probeHoldDowns(node, clock);
    if (state.holdDownDeadlines.size === 0 || node.pausedUntilMs > cluster.nowMs) return;
    const reachableNodes =
      node.index % 4 !== 3 && cluster.healedAtMs === undefined ? cluster.nodes : [];
    for (const { pool, prefix } of holdingsToProbe(state, clock.localMs(cluster.nowMs))) {
      const { from, to } = space.numbersOf(pool, prefix);
      const answeringAddresses = reachableNodes
        .flatMap(({ containers }) => containers.running.flatMap(({ addresses }) => addresses))
        .filter((address) => address >= from && address < to)
        .map((address) => space.textOf(address));
      node.take({ type: 'probed', pool, prefix, answered: answeringAddresses });
    }
  });
}

/** The components from which a simulated node is built. */
export type NodeParts = Pick<
  SimNode,
  'signer' | 'disk' | 'run' | 'tuning' | 'zone' | 'memory' | 'rules'
> & { readonly countsWaiters?: boolean; readonly isPeer?: boolean };

/** The state that exists only while the agent runs. */
interface RunningAgent {
  readonly state: NodeState;
  readonly env: { -readonly [K in keyof Env]: Env[K] };
}

/** A node with its machine. */
export class SimNode implements Machine {
  readonly index: number;
  readonly name: string;
  readonly member: string;
  readonly signer: Signer;
  readonly disk: Disk;
  readonly run: RunDir;
  /** The node's monotonic clock. */ readonly clock: Clock = new Clock();
  readonly containers: Containers;
  readonly program?: RangeProgram | undefined;
  /** @internal */ readonly memory: Handover;
  readonly cluster: World<SimNode>;
  readonly alarms: Alarm[] = [];
  /** @internal */ readonly forgotten: ForgetOutcome[] = [];
  life = 0;
  isGone = false;
  isDead = false;
  isLeaving = false;
  readonly neglect: Neglect = { isLeftOn: false, keepsContainers: false };
  buriedBy: string | undefined;
  pausedUntilMs = 0;
  slowMs = 0;
  readonly late: Set<Input> = new Set();
  /** Counts crashes and calls of `resume`. An increase cancels the timers that deliver queued inputs. */
  private queueGeneration = 0;
  armed: Armed | undefined;
  writeErrors = 0;
  offlineBlocks?: number = 0;
  /** True if `offlineBlocks` is only an upper limit. */
  fitsOfflineBlocks?: boolean;
  /** True if its agent pins its offline blocks, from the next start. */
  pinsBlocks?: boolean;
  /** @internal */ namedRanges: readonly string[] = [];
  wallErrorMs?: number = 0;
  featureLevel?: number = 0;
  /** @internal */ probesHoldDowns?: boolean = false;
  /** Overrides of the default tuning, which apply from the next start. */ tuning: Partial<Tuning>;
  host: number;
  /** The zone that the node announces. */ readonly zone: string;
  /** @internal The functions that apply, hash, sign and verify register writes. */
  readonly rules: NodeState['rules'];
  /** @internal */ cause = '';
  /** @internal */ isLogUnconfirmed?: () => boolean;
  private readonly confirmation: BlockConfirmation = new BlockConfirmation();
  private readonly rangeProgram: SimRangeProgram | undefined;
  private running: RunningAgent | undefined;
  private readonly random: Random;
  private timerGeneration = 0;
  private wakeLocalMs = Number.POSITIVE_INFINITY;
  private isPolling = false;

  /** Use `Cluster.addNode` or `Cluster.place`. @internal */
  constructor(cluster: World<SimNode>, index: number, parts: NodeParts) {
    this.cluster = cluster;
    this.index = index;
    this.name = `n${index}`;
    this.signer = parts.signer;
    this.member = parts.signer.member;
    this.disk = parts.disk;
    const program = parts.isPeer ? new SimRangeProgram(this) : undefined;
    this.program = program;
    this.rangeProgram = program;
    this.run = program
      ? peerRunDir((prefix) => program.chosen.some((each) => each.prefix === prefix))
      : parts.run;
    this.tuning = parts.tuning;
    this.zone = parts.zone;
    this.memory = parts.memory;
    this.rules = parts.rules;
    this.host = index % 250;
    this.random = new Random(cluster.seed, 1_000 + index);
    this.containers = new SimContainers(this, this.confirmation, parts.countsWaiters);
  }

  get isUp(): boolean {
    return this.running !== undefined;
  }

  /** @internal */
  readonly clockGainMs: () => number = () => this.clock.gainMs(this.cluster.nowMs);

  /** @internal */
  lastStart?: { readonly atMs: number; readonly gainMs: number };

  get state(): NodeState | undefined {
    return this.running?.state;
  }

  get replica(): Replica | undefined {
    return this.running?.env.replica;
  }

  start(words: StartWords = {}): void {
    if (this.isUp || this.isGone) return;
    const { cluster, disk } = this;
    this.life += 1;
    this.lastStart = { atMs: cluster.nowMs, gainMs: this.clock.gainMs(cluster.nowMs) };
    const replica = this.memory.open(disk);
    const { genesis, verify } = cluster;
    const { register, storeId: store } = disk;
    const { member, rules, tuning, zone } = this;
    const pools = replica.pools.current;
    const namedRanges = this.rangeProgram ? undefined : this.namedRanges;
    const state = createNode({
      member,
      genesis,
      pools,
      register,
      store,
      tuning,
      rules,
      zone,
      namedRanges,
    });
    const randomAndSigner = { random: () => this.random.next(), signer: this.signer };
    this.running = { state, env: { nowMs: 0, ...randomAndSigner, verify, replica } };
    this.rangeProgram?.started(this.peerAgent(this.running));
    publishPools(this);
    const existingBlocks = this.run.agentStarted();
    cluster.say(() => `${this.name} starts`);
    if (words.isAdopted) disk.hasOtherMachine = false;
    const input = disk.startInput(`${this.name}-${this.life}`);
    if (words.isAlone) disk.isCopied = false;
    const { isLeaving, offlineBlocks = 0, probesHoldDowns = false } = this;
    const names = disk.names === undefined ? {} : { names: disk.names };
    const offlineOptions = {
      offlineBlocks,
      ...(this.fitsOfflineBlocks && { fitsOfflineBlocks: true }),
      ...(this.pinsBlocks && { pinsBlocks: true }),
      ...(this.rangeProgram && { chosenBlocks: this.rangeProgram.chosen }),
    };
    this.take({
      ...input,
      ...words,
      ...names,
      ...offlineOptions,
      found: existingBlocks,
      isLeaving,
      probesHoldDowns,
    });
    if (probesHoldDowns) probeHoldDowns(this, this.clock);
    this.take({ type: 'announce', body: this.announcement(), level: this.featureLevel ?? 0 });
    cluster.links.started(this);
    this.pollSoon(10);
  }

  crash(point: string, losesUnflushed: boolean): void {
    const { cluster } = this;
    if (this.running === undefined) return;
    cluster.say(() => `${this.name} is killed (${point})`);
    cluster.crashed(this, point, this.cause);
    const { replica } = this.running.env;
    this.confirmation.update(this);
    this.running = undefined;
    this.armed = undefined;
    this.rangeProgram?.killed();
    replica.abandon();
    const lostUpdates = this.disk.crash(losesUnflushed, this.cluster.nowMs);
    if (lostUpdates.length > 0) this.memory.lost(replica, this.disk, lostUpdates);
    else this.memory.ended(replica);
    this.timerGeneration += 1;
    this.isPolling = false;
    this.pausedUntilMs = 0;
    this.late.clear();
    this.queueGeneration += 1;
    cluster.links.ended(this);
  }

  take(input: Input): void {
    const { cluster, running } = this;
    if (running === undefined) return;
    const busyMs = this.pausedUntilMs - cluster.nowMs;
    if (busyMs > 0) {
      const { life, queueGeneration } = this;
      this.late.add(input);
      cluster.after(busyMs, () => {
        if (queueGeneration !== this.queueGeneration) return;
        this.late.delete(input);
        if (life === this.life) this.take(input);
      });
      return;
    }
    if (this.slowMs > 0) this.pausedUntilMs = cluster.nowMs + this.slowMs;
    this.step(running, input);
    this.rangeProgram?.advance();
  }

  /** Ends a pause early. Queued inputs are processed first, in order. */
  resume(): void {
    const queuedInputs = [...this.late];
    this.late.clear();
    this.queueGeneration += 1;
    this.slowMs = 0;
    this.pausedUntilMs = Math.min(this.pausedUntilMs, this.cluster.nowMs);
    for (const input of queuedInputs) this.take(input);
  }

  changeClock(rate: number, aheadMs: number): void {
    this.clock.change(this.cluster.nowMs, rate, aheadMs);
    this.wakeAt(this.wakeLocalMs);
  }

  pollSoon(withinMs: number): void {
    // Poll sooner in a small pool, where a container is waiting for the block. Other blocks open and close at the next
    // regular poll, which leaves time for crashes.
    if (this.isPolling && withinMs < 100 && this.state?.small?.size)
      this.cluster.after(withinMs, () => this.look());
    if (this.isPolling || !this.isUp) return;
    this.isPolling = true;
    const { life } = this;
    this.cluster.after(withinMs, () => {
      if (life === this.life && this.isUp) this.poll();
    });
  }

  /** @internal */
  announcement(): Extract<Input, { type: 'announce' }>['body'] {
    const nodeAddresses = [`192.0.2.${this.host}`];
    const { zone, disk } = this;
    const { name } = this.program ?? this;
    return { name, zone, store: disk.storeId, nodeAddresses, dial: [] };
  }

  /** Connects the program to this start. What it calls after a kill has no effect. */
  private peerAgent(running: RunningAgent): PeerAgent {
    const env = Object.defineProperties(
      { ...running.env },
      {
        nowMs: { get: () => this.clock.localMs(this.cluster.nowMs) },
        wallMs: { get: () => wallMsOf(this) },
      },
    );
    return {
      state: running.state,
      env,
      dispatch: (input) => running === this.running && this.step(running, input),
      store: (record) => running === this.running && persistRanges(this, record, this.random),
    };
  }

  private poll(): void {
    this.isPolling = false;
    for (const event of this.run.poll(this.cluster.nowMs)) this.take(event);
    syncStickyNames(this);
    if (this.run.isWaiting) this.pollSoon(1_000);
  }

  /** Adds the run directory's current free addresses to a message that asks about them, as the real agent does. */
  private withFreeAddresses(input: Input): Input {
    if (input.type !== 'message') return input;
    const { message } = input;
    if (message.type !== 'survey' && !(message.type === 'request' && message.isRequested))
      return input;
    const { pool } = message;
    const excluded = message.type === 'survey' ? message.excluded : [];
    const blocks =
      this.state?.pools.has(pool) && this.run.stock?.(pool, excluded, this.cluster.nowMs);
    return blocks ? { ...input, blocks } : input;
  }

  /** @internal Polls the run directory at once, as the agent does before it handles a block request. */
  look: () => void = () => {
    if (this.isUp) for (const event of this.run.poll(this.cluster.nowMs)) this.take(event);
  };

  private step(running: RunningAgent, input: Input): void {
    const { cluster } = this;
    const elapsedMs = this.clock.localMs(cluster.nowMs) - running.env.nowMs;
    running.env.nowMs += elapsedMs;
    running.env.wallMs = wallMsOf(this);
    const wasSuspended = elapsedMs > running.state.tuning.forgetRestMs / 2;
    if (wasSuspended && input.type !== 'start') this.step(running, { type: 'stoodStill' });
    const inputType = stepNameOf(input);
    cluster.stepping(this, inputType);
    let effects: readonly Effect[];
    try {
      effects = step(running.state, this.withFreeAddresses(input), running.env).effects;
    } catch (error) {
      cluster.violated('own', `${this.name} threw at ${inputType}: ${(error as Error).stack}`);
      return;
    }
    if (input.type === 'withheld') publishPools(this);
    if (this.disk.isCopied)
      this.disk.isCopied = isUnconfirmedCopy(running.state) || this.isLogUnconfirmed?.() === true;
    cluster.stepped(this, input);
    this.confirmation.update(this, true);
    const isCrashScheduled = input.type === 'persisted' && crashesAfterSend(this);
    for (const effect of effects) {
      if (effect.type === 'persist') this.cause = inputType;
      performEffect(this, effect, this.random);
      if (isCrashScheduled && crashIfDue(this)) return;
    }
  }

  /** @internal */
  wakeAt(localMs: number): void {
    this.wakeLocalMs = localMs;
    const generation = ++this.timerGeneration;
    const atMs = this.clock.worldMs(localMs);
    if (atMs === Number.POSITIVE_INFINITY) return;
    // Round up to a whole millisecond in the future, as real timers do.
    this.cluster.at(Math.max(Math.ceil(atMs), Math.floor(this.cluster.nowMs) + 1), () => {
      if (generation === this.timerGeneration) this.take({ type: 'tick' });
    });
  }
}

/** Names a step in the history's hash, and as the cause of a write. Inputs that the reducer treats alike share a name. */
function stepNameOf(input: Input): string {
  if (input.type === 'message') return input.message.type;
  if (isDemand(input)) return 'wanted';
  return isOpenReport(input) ? 'published' : input.type;
}
