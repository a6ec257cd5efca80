/** The view of a machine within this module, which may change fields that other modules only read. */
import type { ClusterEvent } from '../../cluster/contract/index.ts';
import type { Replica, Update } from '../../replica/types.ts';
import type { Disk, Machine, Memory } from '../contract/index.ts';

/** How a `forget` ended. */
export type ForgetOutcome = Extract<ClusterEvent, { readonly type: 'forgotten' }>;

/** Carries the replica across restarts of one machine's agent. Unrelated to the handover of a VM's address. */
export interface Handover extends Memory {
  /**
   * A write became durable, and with it all that `replica` contains. `updates`: how many stored updates that covers.
   */
  committed(replica: Replica, updates: number): void;
  /** Called when the agent's process ends without losing any stored update. */
  ended(replica: Replica): void;
  /** Called when the agent's process ends and the disk loses these updates. */
  lost(replica: Replica, disk: Disk, updates: readonly Update[]): void;
  /** Returns the replica for the agent's next start. */
  open(disk: Disk): Replica;
}

/** The parts of a machine that the code that executes effects may use. */
export interface MachineInternals extends Machine {
  readonly memory: Handover;
  /** The type of input that caused the pending write, for the coverage table. */
  readonly cause: string;
  /** The results of the `forget` commands on this node. */
  readonly forgotten: ForgetOutcome[];
  /** Schedules a tick at this time on the node's own clock, replacing any earlier timer. */
  wakeAt(localMs: number): void;
}
