// What a run measures, as plain data. Times are milliseconds.

/** The name of this build in the tables. */
export const thisBuildLabel = 'Hedgerow';

/** Single calls of one allocator. */
export interface Latency {
  readonly allocator: string;
  readonly allocated: number;
  /** The times of the calls that succeeded. */
  readonly add: readonly number[];
  readonly del: readonly number[];
  readonly failed: number;
}

/** All rounds of one allocator and one size of burst. */
export interface Bursts {
  readonly allocator: string;
  readonly size: number;
  /** For each round, the times of the ADDs that succeeded. */
  readonly rounds: readonly (readonly number[])[];
}

/** ADDs that had to wait for a block. */
interface NewBlock {
  readonly nodes: number;
  readonly ms: readonly number[];
}

/** How much a run measures. */
export interface RunSize {
  readonly allocated: readonly number[];
  /** How many turns the allocators take at each number of allocated addresses. */
  readonly turns: number;
  /** ADDs and DELs of one turn, and the time after which a turn begins no further ADD. */
  readonly callsPerTurn: number;
  readonly turnLimitMs: number;
  readonly bursts: readonly number[];
  readonly rounds: number;
  /** A burst is repeated only while its rounds have taken less than this. */
  readonly repeatLimitMs: number;
  readonly burstLimitMs: number;
  readonly newBlocks: number;
  readonly outageLimitMs: number;
}

/** A whole run. */
export interface Results {
  readonly versions: string[];
  readonly extent: RunSize;
  readonly latencies: Latency[];
  readonly bursts: Bursts[];
  readonly newBlocks: NewBlock[];
  /** A sentence for each allocator that has a daemon. */
  readonly outages: string[];
}
