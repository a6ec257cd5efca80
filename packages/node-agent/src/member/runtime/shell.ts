/**
 * The shell around the reducer: feeds it inputs one at a time, and performs its effects in order.
 *
 * Guarantees: an input that arrives during a step is queued. The result of a durable write reaches the reducer before
 * any other input, except that of a slowly stored vote. A broken invariant stops the shell permanently.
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
} from '@hedgerow/core/internal/cluster';
import { step } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Estate } from '@hedgerow/core/internal/estate';
import type { AcceptorRecord, Versioned } from '@hedgerow/core/internal/register';
import type { Update } from '@hedgerow/core/internal/replica';
import type { GossipVerdict } from '../transport/index.ts';

/** The database operations that effects need. */
export interface StoragePorts {
  /** Stores the register and the update in one durable transaction before it returns. A refusal changes nothing. */
  persist(write: { readonly register?: Versioned; readonly update?: Update }): Result<void>;
  /** Stores this guardian's record of a register, durably. A refusal changed nothing. */
  persistAcceptor(record: AcceptorRecord<Estate>): Result<void>;
  /** Stores the list of offline blocks durably. A refusal changes nothing. */
  persistOffline(offlineBlocks: OfflineMarks): Result<void>;
  /** Replaces the stored checkpoint and stores the update, in one durable transaction. A refusal changed nothing. */
  persistCheckpoint(bytes: Uint8Array, update?: Update): Result<void>;
  /** Deletes this guardian's record of an epoch, but only once all updates given to `storeLater` are durable. */
  dropAcceptor(owner: MemberId, epoch: number): void;
  /** Queues an update for a later, batched write. */
  storeLater(update: Update): void;
  /** Writes the queued updates. Returns true if all updates given to `storeLater` are durable. */
  storeNow(): boolean;
}

/** All the I/O that effects need. */
export interface ShellPorts extends StoragePorts {
  send(to: MemberId, message: Message): void;
  gossip(effect: Extract<Effect, { type: 'gossip' }>): void;
  /** Sets the members to stay connected to. Undefined means all members. */
  peers(stayConnectedTo: readonly MemberId[] | undefined): void;
  /** Opens, withdraws or closes a block in the run directory. */
  block(effect: Extract<Effect, { pool: string }>): void;
  event(event: ClusterEvent): void;
  /** Called when the queue of inputs is empty. `isRoutine`: the inputs were only other members' register writes, or gossip that was merely stored. */
  idle(isRoutine: boolean): void;
  /** Called when the reducer or an effect throws. That is a bug, and the node must stop. */
  fail(error: Error): void;
}

/**
 * A write is slow if it waits this long. CPU time does not count, because a member could cause that, and `PeerThrottle` does
 * not charge for the requests that queue behind a slow write.
 */
const slowWriteMs = 20;
/** After a slow write, the node reads messages for a tenth of that write's duration, up to this limit. */
const maxReadPauseMs = 100;

/** Runs the reducer of a live node, and queues its inputs. It processes none until `connect` is called. */
export class Shell {
  readonly state: NodeState;
  readonly #env: Env;
  #ports: ShellPorts | undefined;
  readonly #inputs: Input[] = [];
  /** The results of the durable writes that the reducer has just requested. It gets them before any queued input. */
  readonly #writeResults: Input[] = [];
  #isRunning = false;
  #isStopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(state: NodeState, env: Env) {
    this.state = state;
    this.#env = env;
  }

  /** True after `stop`, or after a broken invariant. */
  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Sets the ports, and processes the inputs that were queued until now. */
  connect(ports: ShellPorts): void {
    this.#ports = ports;
    this.#processInputs();
  }

  dispatch(input: Input): void {
    this.#inputs.push(input);
    this.#processInputs();
  }

  /**
   * Passes gossip to the reducer, and returns the verdict for the transport. `reject`: the update is hostile. `ignore`:
   * a non-member sent or published it, or it was not validated because the shell is unconnected, busy or stopped.
   */
  dispatchGossip(update: Update, from: MemberId): GossipVerdict {
    const gossip: Input = { type: 'gossip', update, from };
    this.#inputs.push(gossip);
    const effects = this.#processInputs(gossip);
    if (effects === undefined) return 'ignore';
    const verdict = effects.find(({ type }) => type === 'reject' || type === 'ignore');
    return verdict === undefined ? 'accept' : (verdict.type as GossipVerdict);
  }

  /** Stops the shell permanently, so that no further input reaches the reducer. */
  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** Processes all queued inputs. Returns the effects of `awaited`, or undefined if it was not processed. */
  #processInputs(awaited?: Input): readonly Effect[] | undefined {
    const ports = this.#ports;
    if (ports === undefined || this.#isRunning || this.#isStopped) return undefined;
    let awaitedEffects: readonly Effect[] | undefined;
    let isRoutine = this.#inputs.length > 0;
    this.#isRunning = true;
    try {
      for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
        const { effects } = step(this.state, next, this.#env);
        isRoutine &&= isVoteInput(next) || isStoreOnlyGossip(this.state, next, effects);
        if (next === awaited) awaitedEffects = effects;
        for (const effect of effects) this.#run(effect, ports);
        this.#inputs.unshift(...this.#writeResults.splice(0));
        if (this.#isStopped) return awaitedEffects;
      }
      ports.idle(isRoutine);
    } catch (error) {
      this.stop();
      ports.fail(error as Error);
    } finally {
      this.#isRunning = false;
    }
    return awaitedEffects;
  }

  #run(effect: Effect, ports: ShellPorts): void {
    switch (effect.type) {
      case 'persist':
        this.#writeResults.push(persist(effect, ports));
        return;
      case 'persistAcceptor':
        return this.#storeVote(effect.record, ports);
      case 'persistOffline':
        this.#writeResults.push(
          writeResultInput('offlineStored', ports.persistOffline(effect.marks)),
        );
        return;
      case 'persistCheckpoint':
        this.#writeResults.push(
          writeResultInput(
            'checkpointStored',
            ports.persistCheckpoint(effect.bytes, effect.update),
          ),
        );
        return;
      case 'dropAcceptor':
        return ports.dropAcceptor(effect.owner, effect.epoch);
      case 'storeLater':
        return ports.storeLater(effect.update);
      case 'send':
        if (effect.isAfterStore && !ports.storeNow()) return;
        return ports.send(effect.to, effect.message);
      case 'gossip':
        return ports.gossip(effect);
      case 'peers':
        return ports.peers(effect.stayConnectedTo);
      case 'reject':
      case 'ignore':
        // `reject` and `ignore` need no action here. `dispatchGossip` returns them to the transport as the verdict on a gossiped
        // update.
        return;
      case 'wake':
        return this.#wake(effect.atMs);
      case 'event':
        return ports.event(effect.event);
      default:
        return ports.block(effect);
    }
  }

  /**
   * Stores a guardian's record. After a slow write it reports the result a moment later, so that the requests that have
   * arrived meanwhile are read first, and share the next write.
   */
  #storeVote(record: AcceptorRecord<Estate>, ports: ShellPorts): void {
    const beforeMs = nonCpuTimeMs();
    const result = persistAcceptor(record, ports);
    const tookMs = nonCpuTimeMs() - beforeMs;
    if (tookMs < slowWriteMs || record.owner === this.state.member) this.#writeResults.push(result);
    else setTimeout(() => this.dispatch(result), Math.min(tookMs / 10, maxReadPauseMs));
  }

  #wake(atMs: number): void {
    clearTimeout(this.#timer);
    const delayMs = Math.min(Math.max(0, atMs - this.#env.nowMs), 2 ** 31 - 1);
    this.#timer = setTimeout(() => this.dispatch({ type: 'tick' }), delayMs);
  }
}

/** A clock that runs while this process does not compute. */
function nonCpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return performance.now() - (user + system) / 1000;
}

/** True for an owner's write to a register that this node guards, and for the storing of a vote. */
function isVoteInput(input: Input): boolean {
  if (input.type !== 'message') return input.type === 'acceptorPersisted';
  const { message, from } = input;
  return message.type === 'register' && message.ask.type === 'accept' && message.ask.owner === from;
}

/** True for gossip in a large cluster that this node only stores. Such gossip grows with the number of members. */
function isStoreOnlyGossip(state: NodeState, input: Input, effects: readonly Effect[]): boolean {
  if (input.type !== 'gossip' || state.stayConnectedTo === undefined) return false;
  return effects.every(({ type }) => type === 'storeLater' || type === 'wake');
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

function writeResultInput(type: 'offlineStored' | 'checkpointStored', stored: Result<void>): Input {
  return { type, ...(stored.ok ? {} : { failure: stored.error.message }) };
}
