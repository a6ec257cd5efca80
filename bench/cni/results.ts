// What a run measures, as plain data. Times are milliseconds.

/** The name of this build in the tables. */
export const thisBuildLabel = 'Hedgerow';
/** This build on a node whose open blocks suffice for a burst. */
export const noWaitLabel = 'Hedgerow, no wait';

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
  readonly failed: number;
  /** Calls that still ran at the time limit. */
  readonly unfinished: number;
  /** Replies with an address that another reply of the round had. */
  readonly duplicates: number;
}

/** ADDs that had to wait for a block. */
interface NewBlock {
  readonly allocator: string;
  readonly nodes: number;
  readonly ms: readonly number[];
}

/** Calls while the allocator's daemon is down, in words. */
export interface Outage {
  readonly allocator: string;
  readonly down: string;
  readonly add: string;
  readonly del: string;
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
  readonly command: string;
  readonly machine: string;
  readonly versions: readonly string[];
  readonly extent: RunSize;
  /** The name of the compared release in the tables. */
  readonly release: string;
  readonly executableKb: number;
  readonly latencies: Latency[];
  readonly bursts: Bursts[];
  readonly newBlocks: NewBlock[];
  readonly outages: Outage[];
}

/** By nearest rank. */
export function percentile(all: readonly number[], percent: number): number {
  const sorted = all.toSorted((a, b) => a - b);
  return sorted[Math.ceil((sorted.length * percent) / 100) - 1] ?? Number.NaN;
}

/** Three significant digits, and two below 1. */
export function formatFigure(value: number): string {
  if (Number.isNaN(value)) return '–';
  const decimals = value < 10 ? 2 : Number(value < 100);
  const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
  return value.toLocaleString('en-US', digits);
}

/** As in "10,000". */
export function formatCount(value: number): string {
  return value.toLocaleString('en-US');
}
