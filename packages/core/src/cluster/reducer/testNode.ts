/**
 * A node for unit tests: the real reducer, on a disk that stores at once or when the test says so. Effects are returned
 * as short strings, such as "b: refusal quota", which keeps failures readable.
 *
 * Tests access the node's state only through this file, so a renamed field needs only one change.
 */
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { SignedEntry } from '../../entries/types.ts';
import { type Estate, firstEstate } from '../../estate/index.ts';
import { genesisHoldings } from '../../membership/genesis.ts';
import type { Versioned } from '../../register/index.ts';
import type { PlainReplica } from '../../replica/index.ts';
import type { Update } from '../../replica/types.ts';
import type { Effect, Env, Input, Message, Tuning, Waiting } from '../contract/index.ts';
import { latestAcceptor } from '../guarding/index.ts';
import { createNode, estateOf, type Intent, type NodeState, type Turn } from '../state/index.ts';
import { dispatchEvent } from './internalEvents.ts';
import { alarmsOf, waitingOf } from './report.ts';
import { step } from './step.ts';
import { TestDisk, type Write } from './testDisk.ts';
import { founder, genesis } from './testEntries.ts';
import { emptyReplica } from './testSets.ts';
import { describeEffects } from './testTexts.ts';

type Start = Extract<Input, { type: 'start' }>;

/** If one input causes more effects than this, the node is taken to be in an endless loop of writes. */
const maxEffects = 10_000;

/** How a test node differs from a founder that starts for the first time. */
export interface TestNodeOptions {
  readonly member?: MemberId;
  /** Fields that override the node's initial estate. */
  readonly past?: Partial<Estate>;
  readonly tuning?: Partial<Tuning>;
  readonly clock?: { nowMs: number };
}

/** One node with its disk, its set and its clock. */
export class TestNode {
  readonly member: MemberId;
  readonly replica: PlainReplica;
  readonly clock: { nowMs: number };
  /** The node's source of random numbers, which a test may replace. */
  random: () => number = () => 0.5;
  /** While true, writes wait for `store` or `fail`. */
  isDiskSlow = false;
  /** When the node wants its next tick. */
  wakeAtMs: number = Number.POSITIVE_INFINITY;
  readonly #tuning: Partial<Tuning>;
  readonly #remoteReplica: PlainReplica = emptyReplica('elsewhere');
  readonly #disk: TestDisk;
  #writes: Write[] = [];
  #state: NodeState;
  #starts = 0;

  constructor({ member = founder, past = {}, tuning = {}, clock }: TestNodeOptions = {}) {
    this.member = member;
    this.clock = clock ?? { nowMs: 1_000 };
    this.replica = emptyReplica(member);
    const estate = { ...firstEstate(member, genesisHoldings(genesis, member)), ...past };
    const register = { ballot: { counter: 0, proposer: member, bootNonce: '' }, estate };
    this.#disk = new TestDisk(register);
    this.#tuning = tuning;
    this.#state = this.#createState();
  }

  /** Starts the node from its disk, and returns the effects. Boot nonces are `start1`, `start2` and so on. */
  start(more: Partial<Start> = {}): readonly string[] {
    return this.apply(this.startInput(more));
  }

  /** Builds the `start` input, for callers that deliver its effects themselves. */
  startInput(more: Partial<Start> = {}): Start {
    const nonces = ['', ...Array.from({ length: this.#starts }, (_, index) => `start${index + 1}`)];
    if (this.#starts > 0) this.#state = this.#createState();
    this.#starts += 1;
    const { register, acceptors } = this.#disk;
    const bootNonce = `start${this.#starts}`;
    return { type: 'start', register, bootNonce, nonces, acceptors, ...more };
  }

  /** Processes an input and the disk writes that it causes, and returns all effects. */
  applyRaw(input: Input): readonly Effect[] {
    const all: Effect[] = [];
    const inputs = [input];
    for (let next = inputs.shift(); next !== undefined; next = inputs.shift()) {
      const { effects } = step(this.#state, next, this.#env());
      all.push(...effects);
      if (all.length > maxEffects)
        throw new Error(`no end: ${describeEffects(all.slice(-5)).join()}`);
      inputs.push(...effects.flatMap((effect) => this.#answersTo(effect)));
    }
    return all;
  }

  /** Works like `applyRaw`, but returns the effects as short strings. */
  apply(input: Input): readonly string[] {
    return describeEffects(this.applyRaw(input));
  }

  /** Delivers a member's message, and returns the effects. */
  receive(from: MemberId, message: Message): readonly string[] {
    return this.apply({ type: 'message', from, message });
  }

  /** Connects these members in order, and returns the effects. */
  connect(...members: readonly MemberId[]): readonly string[] {
    return members.flatMap((peer) => this.apply({ type: 'connected', peer }));
  }

  /** Delivers entries to the node's replica, and returns the effects. */
  receiveGossip(...entries: readonly SignedEntry[]): readonly string[] {
    return this.apply({
      type: 'gossip',
      from: 'elsewhere',
      update: this.#publishRemotely(entries),
    });
  }

  /** Delivers one part of a member's sync answer, and returns the effects. `more` says that further parts follow. */
  receiveSync(from: MemberId, entries: readonly SignedEntry[], more: boolean): readonly string[] {
    return this.receive(from, { type: 'syncUpdate', update: this.#publishRemotely(entries), more });
  }

  /** Puts entries into the node's replica before it starts, as if they were on its disk. */
  preload(...entries: readonly SignedEntry[]): void {
    this.replica.receive(this.#publishRemotely(entries));
  }

  /** Advances the node's clock by `ms`, and returns the effects of one tick at the end. */
  advance(ms: number): readonly string[] {
    this.clock.nowMs += ms;
    return this.apply({ type: 'tick' });
  }

  /** Completes the pending disk writes, and returns the effects. */
  store(): readonly string[] {
    return this.#endWrites((write) => this.#disk.store(write));
  }

  /** Fails the pending disk writes, and returns the effects. */
  fail(): readonly string[] {
    return this.#endWrites((write) => this.#disk.refuse(write));
  }

  /** Creates the context of a reducer step, for tests that call a module's functions directly. */
  turn(): Turn {
    return {
      state: this.#state,
      env: this.#env(),
      effects: [],
      localMessages: [],
      emit: dispatchEvent,
    };
  }

  get register(): Versioned {
    return this.#state.register.value;
  }

  get estate(): Estate {
    return estateOf(this.#state);
  }

  /** The node's holdings, as strings such as "10.0.0.0/26 committed". */
  get holdings(): readonly string[] {
    return this.estate.holdings.map(({ prefix, use }) => `${prefix} ${use}`);
  }

  /** The node's blocks in the run directory, as strings such as "10.0.0.0/26 open". */
  get blocks(): readonly string[] {
    return [...this.#state.blocks.values()].map(({ prefix, phase }) => `${prefix} ${phase}`);
  }

  get pools(): readonly unknown[] {
    return [...this.#state.pools.values()];
  }

  get isBooted(): boolean {
    return this.#state.booted;
  }

  get isQuarantined(): boolean {
    return this.#state.quarantined;
  }

  /** Returns this node's copy of the estate of a member that it guards. */
  guardedEstate(owner: MemberId): Estate | undefined {
    return latestAcceptor(this.#state, owner)?.record.accepted?.cell.value;
  }

  /** The node's queued writes. */
  get queue(): readonly Intent[] {
    return this.#state.queue;
  }

  get alarms(): readonly string[] {
    return alarmsOf(this.#state).map(({ code }) => code);
  }

  /** The node's waiting codes, as `status` shows them. */
  get waiting(): readonly Waiting[] {
    return waitingOf(this.#state, this.#env());
  }

  #env(): Env {
    const { member, replica, random } = this;
    const signer = fakeSigner(member);
    return { nowMs: this.clock.nowMs, random, signer, verify: fakeVerify, replica };
  }

  #answersTo(effect: Effect): readonly Input[] {
    switch (effect.type) {
      case 'persist':
      case 'persistAcceptor':
      case 'persistCheckpoint':
        if (!this.isDiskSlow) return [this.#disk.store(effect)];
        this.#writes.push(effect);
        return [];
      case 'publishBlock':
      case 'reopenBlock':
        return [{ type: 'published', pool: effect.pool, prefix: effect.prefix }];
      default:
        if (effect.type === 'wake') this.wakeAtMs = effect.atMs;
        return [];
    }
  }

  #publishRemotely(entries: readonly SignedEntry[]): Update {
    const update = this.#remoteReplica.prepare(entries);
    if (update === undefined) throw new Error('these entries were published before');
    this.#remoteReplica.receive(update);
    return update;
  }

  #endWrites(end: (write: Write) => Input): readonly string[] {
    const writes = this.#writes;
    this.#writes = [];
    return writes.flatMap((write) => this.apply(end(write)));
  }

  #createState(): NodeState {
    const { member } = this;
    const { register } = this.#disk;
    return createNode({ member, genesis, register, store: `s${member}`, tuning: this.#tuning });
  }
}

/** Creates a node that has booted without waiting for another member's confirmation. */
export function bootedNode(options: TestNodeOptions = {}): TestNode {
  const node = new TestNode(options);
  node.start({ isAlone: true });
  if (!node.isBooted)
    throw new Error(`${node.member} did not boot: it waits ${JSON.stringify(node.waiting)}`);
  return node;
}
