/**
 * Samples the agent and records what changed, for the live map. Guarantees that sampling takes a small fraction of one
 * CPU, however large the cluster is: a costly sample delays the next one.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { MemberReport } from '../../contract/members.ts';
import type { RecoveryStatus, Status } from '../../contract/status.ts';
import { outageRoster, outageSteps, stepsIn } from '../../wording/outageSteps.ts';
import { advisedSteps } from '../../wording/removals.ts';
import type { AgentHandle } from '../handle.ts';
import { difference, History } from './history.ts';
import type { Change, Past, Snapshot } from './snapshot.ts';
import { mapTables, statusTables } from './takeSnapshot.ts';

/** The methods of an agent that the recorder uses. */
export type Watched = Pick<
  AgentHandle,
  'status' | 'map' | 'members' | 'planRemoval' | 'on' | 'off'
>;

/** How often to sample, and the fraction of one CPU that sampling may use. */
interface SamplingRate {
  readonly everyMs: number;
  /** The shorter interval after a change of ownership or membership. */
  readonly soonMs: number;
  readonly share: number;
}

const watched: SamplingRate = { everyMs: 1000, soonMs: 100, share: 0.01 };
/**
 * The sampling rate while no page is open. Recording continues so that a page that opens later can show the last hour.
 */
const alone: SamplingRate = { everyMs: 15_000, soonMs: 5000, share: 0.001 };

/** Records the agent's history by periodic samples, and passes each change to its readers. */
export class Recorder {
  readonly #agent: Watched;
  readonly #isKeyStored: () => boolean;
  readonly #history: History;
  readonly #readers = new Set<(change: Change) => void>();
  #isMapOld = false;
  #lastMs = 0;
  #costMs = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `isKeyStored` tells whether this host has the authority key, which decides the commands to advise. */
  constructor(agent: Watched, isKeyStored: () => boolean = () => false) {
    this.#isKeyStored = isKeyStored;
    this.#agent = agent;
    const start = { ...mapTables(agent.map()), ...this.#status() };
    this.#history = new History({ start, startMs: Date.now(), changes: [] });
    agent.on('ownership', this.#onOwnership);
    agent.on('members', this.#onMembers);
    this.#plan();
  }

  /** The members that were reachable in the last sample. */
  get reachableMembers(): readonly MemberId[] {
    const members = Object.entries(this.#history.now.members);
    return members.flatMap(([member, { health }]) => (health === 'heard' ? [member] : []));
  }

  /** Returns the history so far, and passes each later change to `reader` until `end` is called. */
  follow(reader: (change: Change) => void): { readonly past: Past; readonly end: () => void } {
    // Take a sample for the first reader. Sampling is infrequent without readers, so the last sample may be old.
    if (this.#readers.size === 0) this.#takeSample();
    this.#readers.add(reader);
    this.#plan();
    const { start, startMs, changes } = this.#history.past;
    const end = (): void => {
      this.#readers.delete(reader);
    };
    return { past: { start, startMs, changes: [...changes] }, end };
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#agent.off('ownership', this.#onOwnership);
    this.#agent.off('members', this.#onMembers);
  }

  readonly #onOwnership = (): void => {
    this.#isMapOld = true;
    this.#plan(true);
  };

  readonly #onMembers = (): void => this.#plan(true);

  /** Schedules the next sample, replacing any that was scheduled. */
  #plan(isSoon = false): void {
    const { everyMs, soonMs, share } = this.#readers.size > 0 ? watched : alone;
    const pauseMs = Math.max(isSoon ? soonMs : everyMs, this.#costMs / share);
    const dueMs = this.#lastMs + pauseMs - performance.now();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        this.#takeSample();
        this.#plan();
      },
      Math.max(dueMs, 0),
    ).unref();
  }

  #takeSample(): void {
    const before = process.cpuUsage();
    const { now } = this.#history;
    const map = this.#isMapOld
      ? mapTables(this.#agent.map())
      : { pools: now.pools, pieces: now.pieces };
    this.#isMapOld = false;
    const change = difference(now, { ...map, ...this.#status() });
    if (change !== undefined) {
      const atMs = Math.max(Date.now(), this.#history.past.changes.at(-1)?.atMs ?? 0);
      this.#history.add({ atMs, ...change });
      for (const read of this.#readers) read({ atMs, ...change });
    }
    this.#lastMs = performance.now();
    // Use CPU time, not elapsed time: on a busy machine a cheap sample takes long, and would leave the map stale for
    // half a minute.
    const { user, system } = process.cpuUsage(before);
    this.#costMs = (user + system) / 1000;
  }

  #status(): Omit<Snapshot, 'pools' | 'pieces'> {
    const status = this.#agent.status();
    const members = this.#agent.members();
    const recovery = stepsIn(process.env, this.#steps(status, members));
    return statusTables({ ...status, recovery }, members, Date.now());
  }

  /** The steps that `hedgerow status` would print. */
  #steps(status: Status, members: readonly MemberReport[]): readonly RecoveryStatus[] {
    const roster = outageRoster(status, members);
    if (roster === undefined) return status.recovery ?? [];
    const plan = this.#agent.planRemoval({ lost: roster.unreachable.map(({ member }) => member) });
    const removals = plan.ok ? advisedSteps(plan.value) : [];
    return outageSteps(roster, removals, { isKeyStored: this.#isKeyStored() });
  }
}
