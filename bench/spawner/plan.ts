// What bench/cni/caller.ts asks of the spawner, and what the spawner replies.

/** A plugin, and the file that holds its network configuration. */
export interface Program {
  readonly path: string;
  readonly input: string;
}

/** One call at a time: for each container, each verb with each program. The order of the programs alternates. */
export interface Sequence {
  readonly kind: 'sequence';
  readonly verbs: readonly string[];
  /** The calls end at the first failure. */
  readonly stopsAtFailure?: boolean;
}

/** One call of the first program for each container. All processes start, and then their input ends at the same moment. */
export interface Burst {
  readonly kind: 'burst';
  readonly verb: string;
}

/** The calls to make. */
export type Job = (Sequence | Burst) & {
  readonly programs: readonly Program[];
  /** Containers are named by this and a number. */
  readonly prefix: string;
  readonly count: number;
  /** After this time a sequence begins no further container, and a burst kills the calls that still run. */
  readonly limitMs: number;
};

/** A job and its surroundings. */
export type Plan = Job & {
  /** The value of `CNI_NETNS`. */
  readonly netns: string;
  /** A directory for the output of the calls. */
  readonly outputs: string;
};

/** One call. The spawner prints a line of JSON for each. */
export interface Call {
  /** The index of the program. */
  readonly program: number;
  readonly verb: string;
  readonly ms: number;
  /** The wait status, or null if the call was killed at the time limit. */
  readonly status: number | null;
  readonly output: string;
}
