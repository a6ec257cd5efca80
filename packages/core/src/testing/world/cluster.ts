/**
 * A cluster of simulated nodes in virtual time. A run depends only on the seed and on the actions: it uses no real
 * clock, no other randomness and no I/O.
 */
import type { Alarm, Input, Tuning } from '../../cluster/contract/index.ts';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import type { Signer, Verify } from '../../crypto/types.ts';
import type { Estate } from '../../estate/types.ts';
import { featureLevel } from '../../membership/levels.ts';
import type { Genesis } from '../../membership/types.ts';
import { listedFates, Random } from '../chance/index.ts';
import {
  type Checker,
  type CheckpointLog,
  type ClusterOptions,
  type Disk,
  type GivenUp,
  type Links,
  type Machine,
  type Quiet,
  type Registers,
  type RunOptions,
  Space,
  type TakenCheckpoint,
  type Violation,
  type WentBack,
  type World,
} from '../contract/index.ts';
import {
  firstWallMs,
  ModelRunDir,
  noteStartCompleted,
  SimDisk,
  SimNode,
} from '../machine/index.ts';
import { EventQueue } from '../time/index.ts';
import { SimGivenUp, SimRegisters } from '../truth/index.ts';
import { type CheckerHook, checkClusterOptions, groupByHook, mustBe } from './checkRun.ts';
import { Coverage } from './coverage.ts';
import {
  buildGenesis,
  estateText,
  initialDiskState,
  memberIdAt,
  withParsedPools,
  withPeerSettings,
  zoneOf,
} from './genesis.ts';
import { codeOf, History } from './history.ts';
import { SimLinks } from './links.ts';
import { SimReplicas } from './replicas.ts';

/** A simulated cluster. `simulate` creates and runs it, fault events change it, and checkers inspect it. Times are virtual milliseconds. */
export class Cluster implements World<SimNode> {
  readonly seed: number;
  readonly genesis: Genesis;
  /** @internal */ readonly replicas: SimReplicas;
  readonly space: Space;
  readonly poolNames: readonly string[];
  readonly verify: Verify = fakeVerify;
  /** What happened: as a hash, and as lines when the run is traced. */ readonly history: History;
  readonly links: Links;
  readonly nodes: SimNode[] = [];
  /** @internal */ readonly registers: Registers<Machine> = new SimRegisters(this);
  /** The faults and crash points that have occurred so far. */ readonly coverage: Coverage =
    new Coverage();
  readonly checkpoints: CheckpointLog = {
    generations: new Map(),
    forged: new Set(),
    liars: new Set(),
    recomputed: 0,
    downloaded: 0,
    confirmed: 0,
  };
  readonly tainted: Set<number> = new Set();
  readonly keptBack: Set<string> = new Set();
  readonly excused: Map<string, number> = new Map();
  /** @internal The first failure that each limit excused, by its key in `excused`. */
  readonly firstExcuses?: Map<string, Violation> = new Map();
  readonly liars: Set<string> = new Set();
  readonly wronglyForgotten: Set<string> = new Set();
  readonly returned: Set<string> = new Set();
  /** @internal */ readonly givenUp: GivenUp = new SimGivenUp(this);
  readonly tried: Set<string> = new Set();
  readonly equivocations: string[] = [];
  /** @internal */ readonly wentBack: Map<string, WentBack> = new Map();
  /** The invariants and limits that do not fail the run: `options.tolerated`. */
  readonly tolerated: ReadonlySet<string>;
  nowMs = 0;
  steps = 0;
  violation: Violation | undefined;
  quiet: Quiet | undefined;
  healedAtMs: number | undefined;
  private readonly queue = new EventQueue<() => void>();
  private readonly checkersByHook: Readonly<Record<CheckerHook, readonly Checker[]>>;
  private readonly options: ClusterOptions;
  private readonly byMember = new Map<string, SimNode[]>();
  private readonly random: Random;

  /** Makes `size` nodes, founders first, and starts them. `simulate` does this for a script. */
  constructor(seed: number, size: number, given: RunOptions) {
    mustBe('whole number', 'seed', seed);
    mustBe('whole number', 'nodes', size, 1);
    const options = withPeerSettings(withParsedPools(given));
    const { pools } = options;
    if (options.checkers != null && typeof options.checkers !== 'function')
      throw new Error('checkers must be a function, because each run needs new ones: () => [...]');
    const checkers = options.checkers?.() ?? [];
    checkClusterOptions(options, checkers);
    this.seed = seed;
    this.options = options;
    this.tolerated = new Set(options.tolerated ?? []);
    this.random = new Random(seed, 1);
    this.poolNames = pools.filter((pool) => !pool.durable).map((pool) => pool.name);
    this.space = new Space(pools, options.spare);
    this.genesis = buildGenesis(seed, pools, Math.min(size, options.founders ?? 1));
    this.history = new History(options.isTraced ?? false);
    this.links = new SimLinks(this, listedFates([]), options);
    this.checkersByHook = groupByHook(checkers);
    this.replicas = new SimReplicas(this.genesis, options);
    for (let index = 0; index < size; index += 1) this.addNode().start();
  }

  addNode(sponsor?: Machine, isEphemeral: boolean = false): SimNode {
    const index = this.nodes.length;
    const signer = fakeSigner(memberIdAt(this.genesis.pools, index));
    const { estate, updates } = initialDiskState(signer.member, this.genesis, this.options);
    const ballot = { counter: 0, proposer: signer.member, bootNonce: '' };
    const store = `store-${index}`;
    this.replicas.admissions.admit(
      index,
      sponsor,
      (member) => this.mayBeRetired(member),
      isEphemeral,
    );
    const initialUpdates = this.replicas.birth(signer, store);
    const disk = new SimDisk({ ballot, estate }, store, [...updates, ...initialUpdates]);
    return this.place(signer, disk);
  }

  place(signer: Signer, disk: Disk): SimNode {
    const { options, space } = this;
    const clockAndRandom = {
      wallMs: () => firstWallMs + this.nowMs,
      random: () => this.random.next(),
    };
    const parts = { space, disk, machine: this.nodes.length, ...clockAndRandom };
    const runDirectory = options.runDir?.(parts) ?? new ModelRunDir(parts);
    const node = new SimNode(this, this.nodes.length, {
      signer,
      disk,
      run: runDirectory,
      tuning: tuningOf(options),
      memory: this.replicas.memory(signer),
      rules: this.replicas.rules(signer),
      zone: zoneOf(this.nodes.length, options),
      countsWaiters: options.countsWaiters ?? false,
      isPeer: options.ranges ?? false,
    });
    node.fitsOfflineBlocks = options.fitsOfflineBlocks ?? false;
    node.pinsBlocks = options.pinsBlocks ?? false;
    node.offlineBlocks = options.offlineBlocks ?? 0;
    node.probesHoldDowns = options.probesHoldDowns ?? false;
    // A clone announces the same feature level as its original.
    const { featureLevels = options.checkpoints ? [featureLevel] : [] } = options;
    const original = this.nodesOf(signer.member)[0] ?? node;
    node.featureLevel = featureLevels[original.index % featureLevels.length] ?? 0;
    node.program?.rename(original.program?.name ?? node.name);
    this.nodes.push(node);
    this.byMember.set(signer.member, [...this.nodesOf(signer.member), node]);
    this.registers.stored(node, disk.register, true);
    return node;
  }

  /** True if a checkpoint may retire this member. Admissions that it signs after that are invalid. */
  private mayBeRetired(member: string): boolean {
    if (this.options.checkpoints === undefined) return false;
    const isSealed = this.registers.of(member).some(({ sealed }) => sealed === true);
    return isSealed || this.nodesOf(member).every(({ isGone }) => isGone);
  }

  nodesOf(member: string): readonly SimNode[] {
    return this.byMember.get(member) ?? [];
  }

  at(atMs: number, happens: () => void): void {
    this.queue.push(atMs, happens);
  }

  after(delayMs: number, happens: () => void): void {
    this.queue.push(this.nowMs + delayMs, happens);
  }

  runUntil(untilMs: number, maxSteps: number = Number.POSITIVE_INFINITY): boolean {
    const { queue } = this;
    while (this.violation === undefined && this.steps < maxSteps && queue.nextMs <= untilMs) {
      this.nowMs = Math.max(this.nowMs, queue.nextMs);
      (queue.pop() as () => void)();
    }
    if (this.violation !== undefined || this.steps >= maxSteps) return false;
    this.nowMs = Math.max(this.nowMs, untilMs);
    return true;
  }

  /** Ends all faults, and starts the agents that are down and may restart. */
  heal(): void {
    this.healedAtMs = this.nowMs;
    this.links.fates = listedFates([]);
    this.links.mendAll();
    for (const node of this.nodes) {
      node.disk.isFull = false;
      node.writeErrors = 0;
      node.armed = undefined;
      node.changeClock(1, 0);
      node.wallErrorMs = 0;
      node.resume();
      node.start();
    }
    this.say(() => 'all faults end');
  }

  say(text: () => string): void {
    this.history.say(this.nowMs, text);
  }

  injected(fault: string): void {
    this.tried.add(fault);
    this.coverage.struck(fault, this.nowMs);
  }

  /** @internal */ crashed(node: Machine, point: string, cause: string): void {
    this.coverage.crashed(point, cause, this.nowMs);
    for (const each of this.checkersByHook.killed) each.killed?.(node);
  }

  isTainted(pool: string, prefix: string): boolean {
    if (this.tainted.size === 0) return false;
    const { from, to } = this.space.range(pool, prefix);
    for (let block = from; block < to; block += 1) if (this.tainted.has(block)) return true;
    return false;
  }

  violated(invariant: string, message: string): void {
    if (!this.tolerated.has(invariant)) this.violation ??= { invariant, message, atMs: this.nowMs };
    this.say(() => `VIOLATION of ${invariant}: ${message}`);
  }

  /** @internal */ excuse(invariant: string, limit: string, what?: string, when?: string): void {
    const name = when === undefined ? limit : `${limit}, ${when}`;
    const isShared = invariant === 'liveness';
    const key = isShared ? name : `${invariant}: ${name}`;
    const isFirst = !this.excused.has(key);
    for (const each of isShared ? [key] : [invariant, key])
      this.excused.set(each, (this.excused.get(each) ?? 0) + 1);
    if (!isFirst && what === undefined) return;
    const message = `${what ?? 'a check was skipped'} (documented limit: ${name})`;
    if (isFirst) this.firstExcuses?.set(key, { invariant, message, atMs: this.nowMs, limit });
    this.say(() => `excused under ${invariant}: ${message}`);
  }

  /** @internal */ claimed(node: Machine, address: number, name?: string): void {
    this.history.add(this.nowMs, address, node.index);
    this.say(() => `${node.name} puts ${this.space.textOf(address)} on a container`);
    for (const each of this.checkersByHook.claimed)
      this.reportProblem(each, each.claimed?.(node, address, name));
  }

  /** @internal */ freed(node: Machine, address: number): void {
    this.say(() => `${node.name} frees ${this.space.textOf(address)}`);
    for (const each of this.checkersByHook.freed) each.freed?.(node, address);
  }

  /** @internal */ answered(node: Machine, container: string, addresses: readonly number[]): void {
    for (const each of this.checkersByHook.answered) {
      this.reportProblem(each, each.answered?.(node, container, addresses));
    }
  }

  /** @internal */ registered(node: Machine, before: Estate | undefined, after: Estate): void {
    this.say(() => `${node.name} owns ${estateText(after)}`);
    if (before?.bootNonce !== after.bootNonce) noteStartCompleted(node);
    for (const each of this.checkersByHook.register) {
      this.reportProblem(each, each.register?.(node, before, after));
    }
  }

  /** @internal */ stored(node: Machine): void {
    for (const each of this.checkersByHook.stored) this.reportProblem(each, each.stored?.(node));
  }

  /** @internal */ stepping(node: Machine, what: string): void {
    this.steps += 1;
    this.history.add(this.nowMs, codeOf(what), node.index);
  }

  /** @internal */ stepped(node: Machine, input: Input): void {
    for (const each of this.checkersByHook.stepped)
      this.reportProblem(each, each.stepped?.(node, input));
  }

  /** @internal */ alarmed(node: Machine, alarm: Alarm): void {
    node.alarms.push(alarm);
    this.history.add(this.nowMs, codeOf(alarm.code), node.index);
    this.say(() => `${node.name} raises ${alarm.code}: ${alarm.message}`);
    for (const each of this.checkersByHook.alarm)
      this.reportProblem(each, each.alarm?.(node, alarm));
  }

  /** @internal */ tookCheckpoint(node: Machine, taken: TakenCheckpoint): void {
    const { generation, id, isChecked } = taken;
    const source = isChecked ? 'recomputed' : 'downloaded';
    this.checkpoints[source] += 1;
    if (!this.liars.has(node.member)) this.checkpoints.generations.set(id, generation);
    this.say(() => `${node.name} takes checkpoint ${generation} (${id.slice(0, 8)}), ${source}`);
    for (const each of this.checkersByHook.checkpoint)
      this.reportProblem(each, each.checkpoint?.(node, taken));
  }

  /** @internal */ settled(): void {
    for (const each of this.checkersByHook.settled) this.reportProblem(each, each.settled?.(this));
  }

  private reportProblem(checker: Checker, problem: string | undefined): void {
    if (problem !== undefined) this.violated(checker.invariant, problem);
  }
}

function tuningOf({ tuning = {}, checkpoints }: ClusterOptions): Partial<Tuning> {
  if (checkpoints === undefined) return tuning;
  return { ...tuning, checkpointEntries: checkpoints.entries, checkpointMs: checkpoints.everyMs };
}
