/** What is to happen in a run, and what came of it. */
import type { Faults, NetFault } from './faults.ts';

/** One thing that is done to the cluster at a time. Whole numbers only, so that it is easy to store. */
export interface Action {
  /** Virtual time, milliseconds. */
  readonly atMs: number;
  /** Name of the fault event. */
  readonly name: string;
  /** @deprecated Use `name`. The scripts that `simulate` and `shrink` return have both. */
  readonly deed?: string;
  /** What its `play` gets: each event gives its own meaning to the numbers. */
  readonly args: readonly number[];
}

/** Everything that a run depends on. Equal scripts give equal histories. */
export interface Script {
  /** A whole number: all chance follows from it. */
  readonly seed: number;
  /** How many there are at the start, 1 or more. */
  readonly nodes: number;
  /** How long things happen to the cluster, milliseconds of virtual time; healing comes after. */
  readonly lastsMs: number;
  /** By chance, at these rates, and what is scripted besides; or exactly what is listed. */
  readonly events:
    | {
        /** Rates by name. */
        readonly faults: Faults;
        /** What is done besides, in order of time: `action` makes them. Default: nothing. */
        readonly actions?: readonly Action[];
        /**
         * What happens on a normal day, by name, times a node and hour: `{ add: 60, del: 60 }`. What it does not name does
         * not happen. Default: each at a rate that the seed draws.
         */
        readonly workload?: Readonly<Record<string, number>>;
      }
    | {
        /** What is done, in order of time. */
        readonly actions: readonly Action[];
        /** What goes wrong with single messages. */
        readonly net: readonly NetFault[];
        /** Share of writes that fail, by the chance of each node, from 0 to 1. */
        readonly writeErrors: number;
      };
}

/** How a cluster stood when its time of quiet began. */
export interface Quiet {
  /** Messages sent until then. */
  readonly sent: number;
  /** Steps until then. */
  readonly steps: number;
  /** Virtual time, milliseconds. */
  readonly sinceMs: number;
}

/** A promise was broken. */
export interface Violation {
  /** Number of the invariant, as in docs/explanation/guarantees.md. */
  readonly invariant: string;
  /** What is wrong, with the history of what broke it. */
  readonly message: string;
  /** Virtual time, milliseconds. */
  readonly atMs: number;
}
