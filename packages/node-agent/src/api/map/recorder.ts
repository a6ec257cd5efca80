/**
 * Looks at the agent and writes down what changed, for the live map. Guarantees that all its looks together take a small part
 * of one processor, however large the cluster is: after a look that took long the next one waits longer.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { AgentHandle } from '../handle.ts';
import { difference, History } from './history.ts';
import type { Change, Past, Snapshot } from './snapshot.ts';
import { mapTables, statusTables } from './takeSnapshot.ts';

/** What of an agent is looked at. */
export type Watched = Pick<AgentHandle, 'status' | 'map' | 'members' | 'on' | 'off'>;

/** How often to look, and which part of a processor that may take. */
interface Pace {
  readonly everyMs: number;
  /** After a change of who owns what or who is a member. */
  readonly soonMs: number;
  readonly share: number;
}

const watched: Pace = { everyMs: 1000, soonMs: 100, share: 0.01 };
/** So that the last hour is there when somebody comes. */
const alone: Pace = { everyMs: 15_000, soonMs: 5000, share: 0.001 };

/** See the head of this file. */
export class Recorder {
  readonly #agent: Watched;
  readonly #history: History;
  readonly #readers = new Set<(change: Change) => void>();
  #isMapOld = false;
  #lastMs = 0;
  #costMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(agent: Watched) {
    this.#agent = agent;
    const start = { ...mapTables(agent.map()), ...this.#status() };
    this.#history = new History({ start, startMs: Date.now(), changes: [] });
    agent.on('ownership', this.#onOwnership);
    agent.on('members', this.#onMembers);
    this.#plan();
  }

  /** Members that the agent heard when it was looked at last. */
  get heard(): readonly MemberId[] {
    const members = Object.entries(this.#history.now.members);
    return members.flatMap(([member, { health }]) => (health === 'heard' ? [member] : []));
  }

  /** The last hour as it is known now, and from then on each change, until the function that is returned is called. */
  follow(reader: (change: Change) => void): { readonly past: Past; readonly end: () => void } {
    // Nobody watched until now: what there is may be old.
    if (this.#readers.size === 0) this.#look();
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

  /** The next look, in place of one that was planned for later. */
  #plan(isSoon = false): void {
    const { everyMs, soonMs, share } = this.#readers.size > 0 ? watched : alone;
    const pauseMs = Math.max(isSoon ? soonMs : everyMs, this.#costMs / share);
    const dueMs = this.#lastMs + pauseMs - performance.now();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        this.#look();
        this.#plan();
      },
      Math.max(dueMs, 0),
    ).unref();
  }

  #look(): void {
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
    // Not by the clock: on a busy machine a look takes long that costs little, and the map would be old for half a minute.
    const { user, system } = process.cpuUsage(before);
    this.#costMs = (user + system) / 1000;
  }

  #status(): Omit<Snapshot, 'pools' | 'pieces'> {
    return statusTables(this.#agent.status(), this.#agent.members(), Date.now());
  }
}
