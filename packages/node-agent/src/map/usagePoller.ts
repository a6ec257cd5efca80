/**
 * Polls other members for their block usage, for the live map. Guarantees that it sends no request while no page is
 * open, at most one per member in ten seconds, and at most two per second in total, however many pages are open.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AgentHandle } from '../api/handle.ts';
import type { PoolUse, ReportedUsage } from '../contract/status.ts';

const [pollIntervalMs, requestDelayMs] = [10_000, 500];
/** A member's last report is dropped after this many consecutive unanswered requests. */
const maxMissedPolls = 2;

type UsageListener = (report: ReportedUsage) => void;

/** The polling state of one member, with its last report. */
interface PollState {
  readonly polledAtMs: number;
  readonly missedPolls: number;
  /** The block usage that the member last reported. */
  readonly pools: readonly PoolUse[];
  readonly reportedAtMs: number;
}

/** Polls members for their block usage while a reader follows, and passes each reply to all readers. */
export class UsagePoller {
  readonly #agent: Pick<AgentHandle, 'askNode'>;
  readonly #reachableMembers: () => readonly MemberId[];
  readonly #listeners = new Set<UsageListener>();
  readonly #states = new Map<MemberId, PollState>();
  #isPolling = false;

  /** `reachable` returns the members that are reachable now. */
  constructor(agent: Pick<AgentHandle, 'askNode'>, reachable: () => readonly MemberId[]) {
    this.#agent = agent;
    this.#reachableMembers = reachable;
  }

  /** Passes the cached reports to `listener`, and then each new one. Returns the function that unsubscribes. */
  subscribe(listener: UsageListener): () => void {
    for (const [member, { pools, reportedAtMs }] of this.#states) {
      if (pools.length > 0) listener({ member, ageMs: performance.now() - reportedAtMs, pools });
    }
    this.#listeners.add(listener);
    void this.#pollLoop();
    return () => {
      this.#listeners.delete(listener);
    };
  }

  /** Polls members one at a time, as long as there is a reader. */
  async #pollLoop(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    while (this.#listeners.size > 0) {
      const member = this.#nextMember();
      if (member !== undefined) await this.#pollMember(member);
      await new Promise((resolve) => setTimeout(resolve, requestDelayMs).unref());
    }
    this.#states.clear();
    this.#isPolling = false;
  }

  /** The member that was polled longest ago, if it is due. Also drops the reports of unreachable members. */
  #nextMember(): MemberId | undefined {
    const reachable = new Set(this.#reachableMembers());
    for (const [member, { pools }] of this.#states) {
      if (reachable.has(member)) continue;
      this.#states.delete(member);
      if (pools.length > 0) this.#notify({ member, ageMs: 0, pools: [] });
    }
    let next: MemberId | undefined;
    let earliestMs = performance.now() - pollIntervalMs;
    for (const member of reachable) {
      const polledAtMs = this.#states.get(member)?.polledAtMs;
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
      this.#states.set(member, {
        polledAtMs,
        missedPolls: 0,
        pools,
        reportedAtMs: performance.now(),
      });
      return this.#notify({ member, ageMs: 0, pools });
    }
    const { missedPolls = 0, pools = [], reportedAtMs = 0 } = this.#states.get(member) ?? {};
    const isExpired = missedPolls + 1 >= maxMissedPolls;
    this.#states.set(member, {
      polledAtMs,
      missedPolls: missedPolls + 1,
      pools: isExpired ? [] : pools,
      reportedAtMs,
    });
    if (isExpired && pools.length > 0) this.#notify({ member, ageMs: 0, pools: [] });
  }

  #notify(report: ReportedUsage): void {
    for (const read of this.#listeners) read(report);
  }
}
