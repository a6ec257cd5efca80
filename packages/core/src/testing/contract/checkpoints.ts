/** What a simulated cluster records of its checkpoints. */

/** A checkpoint that a node has switched to. */
export interface TakenCheckpoint {
  /** 1 for the cluster's first checkpoint. */
  readonly generation: number;
  /** The hash of its base. */
  readonly id: string;
  /** True if the node recomputed the base from its own logs. False if it downloaded it. */
  readonly isChecked: boolean;
}

/** The checkpoints of one run. */
export interface CheckpointLog {
  /** The generation of every checkpoint that an honest node has taken, by id. */
  readonly generations: Map<string, number>;
  /** The ids of false bases that liars have made. */
  readonly forged: Set<string>;
  /** Members in whose name false proposals or votes were sent. */
  readonly liars: Set<string>;
  /** How often a node took a checkpoint that it had recomputed. */
  recomputed: number;
  /** How often a node took a checkpoint that it had downloaded. */
  downloaded: number;
  /** How often the operator ran `checkpoint take`. */
  confirmed: number;
}
