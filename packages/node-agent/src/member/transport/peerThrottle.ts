/**
 * Throttles each peer by the CPU time and the number of syncs that its messages cost, so that a busy peer leaves room for
 * the others. Time spent waiting for this node's disk or scheduler is not the peer's doing, and is not charged.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { diskSyncTimes } from '../../support/timings.ts';

/** Running totals of this process. */
export interface UsageMeters {
  nowMs(): number;
  cpuMs(): number;
  syncs(): number;
}

const processMeters: UsageMeters = {
  nowMs: () => performance.now(),
  cpuMs() {
    // Node before 22.19 measures only the whole process, which includes the threads of an embedding program.
    const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage();
    return (user + system) / 1000;
  },
  syncs: () => diskSyncTimes.count,
};

/** The fraction of a core that one peer's messages may take in the long run. */
const maxCpuSharePerPeer = 0.2;
/** How many syncs one peer's messages may cause per second in the long run. */
const maxDiskSyncsPerSecond = 100;
/** A peer may use the allowance of this period at once. That is 10 s of CPU, about a full sync of a large cluster. */
const burstWindowMs = 50_000;
/** The shortest pause that throttles a peer. Shorter pauses are postponed until they add up to this time. */
const minWaitMs = 20;

/** The budget of one peer. */
export interface PeerBudget {
  /** How many milliseconds the peer's next message must wait. */
  waitMs(): number;
  /** Runs work, and charges its cost to the peer. */
  charge(work: () => void): void;
}

/** The times at which a peer's allowances will have covered what it has used. */
interface PeerUsageDebt {
  readonly cpuUntilMs: number;
  readonly syncsUntilMs: number;
}

/** The budgets of all peers. A new stream or connection does not renew a budget. */
export class PeerThrottle {
  readonly #meters: UsageMeters;
  readonly #debts = new Map<MemberId, PeerUsageDebt>();

  constructor(meters: UsageMeters = processMeters) {
    this.#meters = meters;
  }

  /** Returns the budget for a new stream of the peer, and drops all debts that are paid. */
  budgetFor(peer: MemberId): PeerBudget {
    for (const each of this.#debts.keys()) if (this.#owedMs(each) <= 0) this.#debts.delete(each);
    return {
      waitMs: () => {
        const waitMs = this.#owedMs(peer) - burstWindowMs;
        return waitMs < minWaitMs ? 0 : waitMs;
      },
      charge: (work) => this.#charge(peer, work),
    };
  }

  #owedMs(peer: MemberId): number {
    const { cpuUntilMs = 0, syncsUntilMs = 0 } = this.#debts.get(peer) ?? {};
    return Math.max(cpuUntilMs, syncsUntilMs) - this.#meters.nowMs();
  }

  #charge(peer: MemberId, work: () => void): void {
    const meters = this.#meters;
    const [nowMs, cpuMs, syncs] = [meters.nowMs(), meters.cpuMs(), meters.syncs()];
    work();
    const cpuCostMs = (meters.cpuMs() - cpuMs) / maxCpuSharePerPeer;
    const syncCostMs = ((meters.syncs() - syncs) / maxDiskSyncsPerSecond) * 1000;
    const { cpuUntilMs = 0, syncsUntilMs = 0 } = this.#debts.get(peer) ?? {};
    this.#debts.set(peer, {
      cpuUntilMs: Math.max(nowMs, cpuUntilMs) + cpuCostMs,
      syncsUntilMs: Math.max(nowMs, syncsUntilMs) + syncCostMs,
    });
  }
}
