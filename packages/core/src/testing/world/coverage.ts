/** Counts the faults that a run injected, and its crashes by cause of the write, crash point and nearby fault. */

/** A crash is counted together with each fault that was injected up to this many milliseconds before it. */
const recentFaultWindowMs = 60_000;

/** Counts the faults and crashes of one or many runs. */
export class Coverage {
  /** How often each fault was injected. */
  readonly faults: Map<string, number> = new Map();
  /** Crash counts, keyed by `cause of the write|crash point|recent other fault`. */
  readonly crashes: Map<string, number> = new Map();
  private readonly lastInjectedMs = new Map<string, number>();

  /** Counts a fault injected at this virtual time. */
  struck(fault: string, nowMs: number): void {
    add(this.faults, fault);
    this.lastInjectedMs.set(fault, nowMs);
  }

  /** Counts a crash, and each fault injected in the minute before it. */
  crashed(point: string, cause: string, nowMs: number): void {
    add(this.crashes, `${cause}|${point}|`);
    for (const [fault, atMs] of this.lastInjectedMs) {
      if (nowMs - atMs <= recentFaultWindowMs && fault !== point)
        add(this.crashes, `${cause}|${point}|${fault}`);
    }
  }

  /** Adds the counts of another run. */
  merge(other: Coverage): void {
    for (const [key, count] of other.faults) add(this.faults, key, count);
    for (const [key, count] of other.crashes) add(this.crashes, key, count);
  }
}

function add(counts: Map<string, number>, key: string, count = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}
