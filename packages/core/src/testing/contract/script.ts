/** The types of a run's script and of its results. */
import type { Faults, NetFault } from './faults.ts';

/** One scheduled event. Its numbers are all integers, so that it is easy to store. */
export interface Action {
  /** Virtual time, milliseconds. */
  readonly atMs: number;
  /** Name of the fault event. */
  readonly name: string;
  /** The arguments for the event's `play`. Each event defines their meaning. */
  readonly args: readonly number[];
}

/** Everything that a run depends on. Equal scripts give equal histories. */
export interface Script {
  /** An integer that determines all random choices. */
  readonly seed: number;
  /** The initial number of nodes, at least 1. */
  readonly nodes: number;
  /** How long events occur, in virtual milliseconds. The cluster heals afterwards. */
  readonly lastsMs: number;
  /** True if the actions were drawn at random, so that `check` accepts those that find no target. */
  readonly isDrawn?: boolean;
  /** Either random events at given rates, plus any scripted actions, or an exact list. */
  readonly events:
    | {
        /** The rate of each fault, by its name. */
        readonly faults: Faults;
        /** Additional actions in order of time, created with `action`. Default: none. */
        readonly actions?: readonly Action[];
        /**
         * The normal workload, in events per node and hour: `{ add: 60, del: 60 }`. Omitted events do not occur. Default: rates
         * drawn from the seed.
         */
        readonly workload?: Readonly<Record<string, number>>;
      }
    | {
        /** The scheduled events, in order of time. */
        readonly actions: readonly Action[];
        /** The network faults of single messages. */
        readonly net: readonly NetFault[];
        /** The probability that a write fails, from 0 to 1. Each node draws from its own random stream. */
        readonly writeErrors: number;
      };
}

/** The cluster's counters at the start of the final quiet period. */
export interface Quiet {
  /** The number of messages sent before the quiet period. */
  readonly sent: number;
  /** The number of inputs processed before the quiet period. */
  readonly steps: number;
  /** When the quiet period began, in virtual milliseconds. */
  readonly sinceMs: number;
}

/** A violation of an invariant. */
export interface Violation {
  /** Number of the invariant, as in docs/explanation/safety.md. */
  readonly invariant: string;
  /** Describes the violation, with the events that led to it. */
  readonly message: string;
  /** Virtual time, milliseconds. */
  readonly atMs: number;
  /** The documented limit that explains the violation, if any. The option `tolerated` accepts this name. */
  readonly limit?: string;
}
