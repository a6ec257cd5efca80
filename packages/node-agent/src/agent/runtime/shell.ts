/**
 * The shell around the reducer: feeds it inputs one at a time and carries its effects out in order.
 *
 * Guarantees: an input that arrives while another is worked on waits for its turn; what was to be made
 * durable is answered before anything else happens; a broken invariant stops the node for good.
 */
import type { Result } from '@hedgerow/core';
import type {
  ClusterEvent,
  Effect,
  Env,
  Input,
  Message,
  NodeState,
  OfflineMarks,
} from '@hedgerow/core/cluster';
import { step } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Estate } from '@hedgerow/core/estate';
import type { AcceptorRecord, Versioned } from '@hedgerow/core/register';
import type { Update } from '@hedgerow/core/replica';
import type { Verdict } from '../../transport/index.ts';

/** The database as effects need it. */
export interface StoragePorts {
  /** One durable transaction, now. A refusal changed nothing. */
  persist(write: { readonly register?: Versioned; readonly update?: Update }): Result<void>;
  /** One register that is kept for its owner, durable when this returns. A refusal changed nothing. */
  persistAcceptor(record: AcceptorRecord<Estate>): Result<void>;
  /** The record of the offline blocks, durable when this returns. A refusal changed nothing. */
  persistOffline(marks: OfflineMarks): Result<void>;
  /** Replaces the stored checkpoint, durable when this returns. A refusal changed nothing. */
  persistCheckpoint(bytes: Uint8Array): Result<void>;
  /** A register that is kept here no more, once all that was to be stored later is durable. */
  dropAcceptor(owner: MemberId, epoch: number): void;
  /** Store when convenient. */
  storeLater(update: Update): void;
}

/** The world as effects need it. */
export interface ShellPorts extends StoragePorts {
  send(to: MemberId, message: Message): void;
  gossip(update: Update, since: number): void;
  /** Stay connected to these members; undefined: to all. */
  peers(stayConnectedTo: readonly MemberId[] | undefined): void;
  /** Blocks of the run directory. */
  block(effect: Extract<Effect, { pool: string }>): void;
  event(event: ClusterEvent): void;
  /** Everything that had arrived was worked on. */
  idle(): void;
  /** Our own code is wrong: the node must stop. */
  fail(error: Error): void;
}

/** The reducer of one live node, and the queue in front of it. Does nothing before it is connected. */
export class Shell {
  readonly state: NodeState;
  readonly #env: Env;
  #ports: ShellPorts | undefined;
  readonly #inputs: Input[] = [];
  /** What the effects of this step answer: goes before everything that arrived meanwhile. */
  readonly #answers: Input[] = [];
  #isRunning = false;
  #isStopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(state: NodeState, env: Env) {
    this.state = state;
    this.#env = env;
  }

  /** Connects the world. Inputs that came before have waited for it. */
  connect(ports: ShellPorts): void {
    this.#ports = ports;
    this.#work();
  }

  dispatch(input: Input): void {
    this.#inputs.push(input);
    this.#work();
  }

  /**
   * Gives gossip to the reducer and says what is to become of it: `reject` when it was hostile. `ignore`: it is
   * from or of no member, or nobody has checked it, because this shell is not connected yet or has stopped.
   */
  offer(update: Update, from: MemberId): Verdict {
    const gossip: Input = { type: 'gossip', update, from };
    this.#inputs.push(gossip);
    const effects = this.#work(gossip);
    if (effects === undefined) return 'ignore';
    const verdict = effects.find(({ type }) => type === 'reject' || type === 'ignore');
    return verdict === undefined ? 'accept' : (verdict.type as Verdict);
  }

  /** No input has any effect from now on. */
  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** Works on all that waits. Returns the effects of `awaited`; undefined when its turn did not come. */
  #work(awaited?: Input): readonly Effect[] | undefined {
    const ports = this.#ports;
    if (ports === undefined || this.#isRunning || this.#isStopped) return undefined;
    let found: readonly Effect[] | undefined;
    this.#isRunning = true;
    try {
      for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
        const { effects } = step(this.state, next, this.#env);
        if (next === awaited) found = effects;
        for (const effect of effects) this.#run(effect, ports);
        this.#inputs.unshift(...this.#answers.splice(0));
        if (this.#isStopped) return found;
      }
      ports.idle();
    } catch (error) {
      this.stop();
      ports.fail(error as Error);
    } finally {
      this.#isRunning = false;
    }
    return found;
  }

  #run(effect: Effect, ports: ShellPorts): void {
    switch (effect.type) {
      case 'persist':
        this.#answers.push(persist(effect, ports));
        return;
      case 'persistAcceptor':
        this.#answers.push(persistAcceptor(effect.record, ports));
        return;
      case 'persistOffline':
        this.#answers.push(answer('offlineStored', ports.persistOffline(effect.marks)));
        return;
      case 'persistCheckpoint':
        this.#answers.push(answer('checkpointStored', ports.persistCheckpoint(effect.bytes)));
        return;
      case 'dropAcceptor':
        return ports.dropAcceptor(effect.owner, effect.epoch);
      case 'storeLater':
        return ports.storeLater(effect.update);
      case 'send':
        return ports.send(effect.to, effect.message);
      case 'gossip':
        return ports.gossip(effect.update, effect.since);
      case 'peers':
        return ports.peers(effect.stayConnectedTo);
      case 'reject':
      case 'ignore':
        // Whoever offered the gossip hears it from `offer`.
        return;
      case 'wake':
        return this.#wake(effect.atMs);
      case 'event':
        return ports.event(effect.event);
      default:
        return ports.block(effect);
    }
  }

  #wake(atMs: number): void {
    clearTimeout(this.#timer);
    const delayMs = Math.min(Math.max(0, atMs - this.#env.nowMs), 2 ** 31 - 1);
    this.#timer = setTimeout(() => this.dispatch({ type: 'tick' }), delayMs);
  }
}

function persist(effect: Extract<Effect, { type: 'persist' }>, ports: ShellPorts): Input {
  const stored = ports.persist(effect);
  const { write } = effect;
  return stored.ok
    ? { type: 'persisted', write }
    : { type: 'persistFailed', write, reason: stored.error.message };
}

function persistAcceptor(record: AcceptorRecord<Estate>, ports: ShellPorts): Input {
  const stored = ports.persistAcceptor(record);
  const { owner, set } = record;
  const type = stored.ok ? 'acceptorPersisted' : 'acceptorPersistFailed';
  return { type, owner, epoch: set.epoch };
}

function answer(type: 'offlineStored' | 'checkpointStored', stored: Result<void>): Input {
  return { type, ...(stored.ok ? {} : { failure: stored.error.message }) };
}
