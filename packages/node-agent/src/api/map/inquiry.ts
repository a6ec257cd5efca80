/**
 * Polls other members for their block usage, for the live map. Guarantees that it sends no request while no page is
 * open, at most one per member in ten seconds, and at most two per second in total, however many pages are open.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { PoolUse, ReportedUsage } from '../../contract/status.ts';
import type { AgentHandle } from '../handle.ts';

const [everyMs, pauseMs] = [10_000, 500];
/** A member's last report is dropped after this many consecutive unanswered requests. */
const maxMissed = 2;

type Reader = (report: ReportedUsage) => void;

/** The polling state of one member, with its last report. */
interface Known {
  readonly polledAtMs: number;
  readonly missed: number;
  /** The block usage that the member last reported. */
  readonly pools: readonly PoolUse[];
  readonly reportedAtMs: number;
}

/** Polls members for their block usage while a reader follows, and passes each reply to all readers. */
export class Inquiry {
  readonly #agent: Pick<AgentHandle, 'askNode'>;
  readonly #reachableMembers: () => readonly MemberId[];
  readonly #readers = new Set<Reader>();
  readonly #known = new Map<MemberId, Known>();
  #isPolling = false;

  /** `reachable` returns the members that are reachable now. */
  constructor(agent: Pick<AgentHandle, 'askNode'>, reachable: () => readonly MemberId[]) {
    this.#agent = agent;
    this.#reachableMembers = reachable;
  }

  /** Passes the cached reports to `reader`, and then each new one. Returns the function that unsubscribes. */
  follow(reader: Reader): () => void {
    for (const [member, { pools, reportedAtMs }] of this.#known) {
      if (pools.length > 0) reader({ member, ageMs: performance.now() - reportedAtMs, pools });
    }
    this.#readers.add(reader);
    void this.#pollLoop();
    return () => {
      this.#readers.delete(reader);
    };
  }

  /** Polls members one at a time, as long as there is a reader. */
  async #pollLoop(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    while (this.#readers.size > 0) {
      const member = this.#next();
      if (member !== undefined) await this.#pollMember(member);
      await new Promise((resolve) => setTimeout(resolve, pauseMs).unref());
    }
    this.#known.clear();
    this.#isPolling = false;
  }

  /** The member that was polled longest ago, if it is due. Also drops the reports of unreachable members. */
  #next(): MemberId | undefined {
    const reachable = new Set(this.#reachableMembers());
    for (const [member, { pools }] of this.#known) {
      if (reachable.has(member)) continue;
      this.#known.delete(member);
      if (pools.length > 0) this.#notify({ member, ageMs: 0, pools: [] });
    }
    let next: MemberId | undefined;
    let earliestMs = performance.now() - everyMs;
    for (const member of reachable) {
      const polledAtMs = this.#known.get(member)?.polledAtMs;
      if (polledAtMs === undefined) return member;
      if (polledAtMs > earliestMs) continue;
      [next, earliestMs] = [member, polledAtMs];
    }
    return next;
  }

  async #pollMember(member: MemberId): Promise<void> {
    const polledAtMs = performance.now();
    const answer = await this.#agent.askNode(member);
    if (answer !== undefined) {
      const { pools } = answer;
      this.#known.set(member, { polledAtMs, missed: 0, pools, reportedAtMs: performance.now() });
      return this.#notify({ member, ageMs: 0, pools });
    }
    const { missed = 0, pools = [], reportedAtMs = 0 } = this.#known.get(member) ?? {};
    const isOver = missed + 1 >= maxMissed;
    this.#known.set(member, {
      polledAtMs,
      missed: missed + 1,
      pools: isOver ? [] : pools,
      reportedAtMs,
    });
    if (isOver && pools.length > 0) this.#notify({ member, ageMs: 0, pools: [] });
  }

  #notify(report: ReportedUsage): void {
    for (const read of this.#readers) read(report);
  }
}
