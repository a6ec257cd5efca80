/**
 * Samples the agent and records what changed, for the live map. Guarantees that sampling takes a small fraction of one
 * CPU, however large the cluster is: a costly sample delays the next one.
 */
import { isDeepStrictEqual } from 'node:util';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AgentHandle } from '../api/handle.ts';
import type { MemberReport } from '../contract/members.ts';
import type { RecoveryStatus, Status } from '../contract/status.ts';
import { adaptStepsToEnv, outageMembersOf, outageSteps } from '../member/wording/outageSteps.ts';
import { advisedSteps } from '../member/wording/removals.ts';
import { diffSnapshots, History } from './history.ts';
import type { Change, HistoryData, Snapshot } from './snapshot.ts';
import { type MapTables, mapTables, statusTables } from './takeSnapshot.ts';

/** The methods of an agent that the recorder uses. */
export type RecordedAgent = Pick<
  AgentHandle,
  'status' | 'map' | 'pools' | 'members' | 'planRemoval' | 'on' | 'off'
>;

/** How often to sample, and the fraction of one CPU that sampling may use. */
interface SamplingRate {
  readonly intervalMs: number;
  /** The shorter interval after a change of ownership or membership. */
  readonly afterChangeMs: number;
  readonly cpuShare: number;
}

const activeRate: SamplingRate = { intervalMs: 1000, afterChangeMs: 100, cpuShare: 0.01 };
/**
 * The sampling rate while no page is open. Recording continues so that a page that opens later can show the last hour.
 */
const idleRate: SamplingRate = { intervalMs: 15_000, afterChangeMs: 5000, cpuShare: 0.001 };

/** Records the agent's history by periodic samples, and passes each change to its readers. */
export class HistoryRecorder {
  readonly #agent: RecordedAgent;
  readonly #isKeyStored: () => boolean;
  readonly #history: History;
  readonly #listeners = new Set<(change: Change) => void>();
  #isMapStale = false;
  #migrations: Status['migrations'];
  #lastSampleAtMs = 0;
  #sampleCpuMs = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `isKeyStored` tells whether this host has the authority key, which decides the commands to advise. */
  constructor(agent: RecordedAgent, isKeyStored: () => boolean = () => false) {
    this.#isKeyStored = isKeyStored;
    this.#agent = agent;
    const initialSnapshot = { ...this.#map(), ...this.#status(agent.status()) };
    this.#history = new History({ start: initialSnapshot, startMs: Date.now(), changes: [] });
    agent.on('ownership', this.#onChange);
    agent.on('members', this.#onChange);
    agent.on('pools', this.#onChange);
    this.#scheduleSample();
  }

  /** The members that were reachable in the last sample. */
  get reachableMembers(): readonly MemberId[] {
    const members = Object.entries(this.#history.now.members);
    return members.flatMap(([member, { health }]) => (health === 'heard' ? [member] : []));
  }

  /** Returns the history so far, and passes each later change to `listener` until `end` is called. */
  subscribe(listener: (change: Change) => void): {
    readonly past: HistoryData;
    readonly end: () => void;
  } {
    // Take a sample for the first reader. Sampling is infrequent without readers, so the last sample may be old.
    if (this.#listeners.size === 0) this.#takeSample();
    this.#listeners.add(listener);
    this.#scheduleSample();
    const { start, startMs, changes } = this.#history.past;
    const end = (): void => {
      this.#listeners.delete(listener);
    };
    return { past: { start, startMs, changes: [...changes] }, end };
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#agent.off('ownership', this.#onChange);
    this.#agent.off('members', this.#onChange);
    this.#agent.off('pools', this.#onChange);
  }

  readonly #onChange = (): void => {
    this.#isMapStale = true;
    this.#scheduleSample(true);
  };

  /** Schedules the next sample, replacing any that was scheduled. */
  #scheduleSample(isAfterChange = false): void {
    const { intervalMs, afterChangeMs, cpuShare } =
      this.#listeners.size > 0 ? activeRate : idleRate;
    const pauseMs = Math.max(
      isAfterChange ? afterChangeMs : intervalMs,
      this.#sampleCpuMs / cpuShare,
    );
    const dueMs = this.#lastSampleAtMs + pauseMs - performance.now();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        this.#takeSample();
        this.#scheduleSample();
      },
      Math.max(dueMs, 0),
    ).unref();
  }

  #takeSample(): void {
    const before = process.cpuUsage();
    const { now } = this.#history;
    const status = this.#agent.status();
    const next = { ...now, ...this.#status(status) };
    // The ranges of peers are their pins, and a migration fences blocks. No event reports a change of those.
    const isMapStale =
      this.#isMapStale ||
      !isDeepStrictEqual(next.pins, now.pins) ||
      !isDeepStrictEqual(status.migrations, this.#migrations);
    this.#migrations = status.migrations;
    this.#isMapStale = false;
    const change = diffSnapshots(now, { ...next, ...(isMapStale && this.#map()) });
    if (change !== undefined) {
      const atMs = Math.max(Date.now(), this.#history.past.changes.at(-1)?.atMs ?? 0);
      this.#history.add({ atMs, ...change });
      for (const read of this.#listeners) read({ atMs, ...change });
    }
    this.#lastSampleAtMs = performance.now();
    // Use CPU time, not elapsed time: on a busy machine a cheap sample takes long, and would leave the map stale for
    // half a minute.
    const { user, system } = process.cpuUsage(before);
    this.#sampleCpuMs = (user + system) / 1000;
  }

  #map(): MapTables {
    return mapTables(this.#agent.map(), this.#agent.pools());
  }

  #status(status: Status): Omit<Snapshot, keyof MapTables> {
    const members = this.#agent.members();
    const recovery = adaptStepsToEnv(process.env, this.#recoverySteps(status, members), status);
    return statusTables({ ...status, recovery }, members, Date.now());
  }

  /** The steps that `hedgerow status` would print. */
  #recoverySteps(status: Status, members: readonly MemberReport[]): readonly RecoveryStatus[] {
    const outageMembers = outageMembersOf(status, members);
    if (outageMembers === undefined) return status.recovery ?? [];
    const plan = this.#agent.planRemoval({
      lost: outageMembers.unreachable.map(({ member }) => member),
    });
    const removals = plan.ok ? advisedSteps(plan.value) : [];
    return outageSteps(outageMembers, removals, { isKeyStored: this.#isKeyStored() });
  }
}
