/** The interface of invariant checkers. */
import type { Alarm, Input } from '../../cluster/contract/index.ts';
import type { Estate } from '../../estate/types.ts';
import type { Machine, TakenCheckpoint, World } from './world.ts';

/**
 * Checks one invariant during a run. Each hook is called as its event occurs, and returns a description of the violation or
 * undefined. Hooks must be fast and free of side effects.
 */
export interface Checker {
  /** A number from the table of invariants, such as `S1`, or a name of your own. */
  readonly invariant: string;
  /** The invariant in one sentence. */
  readonly says: string;
  /** A container got an address. `name`: its sticky name. */
  claimed?(node: Machine, address: number, name?: string): string | undefined;
  /** No container of this node holds the address any more. */
  freed?(node: Machine, address: number): void;
  /** A plugin returned addresses, or rechecked those of a container. */
  answered?(node: Machine, container: string, addresses: readonly number[]): string | undefined;
  /** The member's estate changed, by a write to its own store or to a quorum of its guardians. */
  register?(node: Machine, before: Estate | undefined, after: Estate): string | undefined;
  /** A write of a register or of entries became durable. */
  stored?(node: Machine): string | undefined;
  /** A node processed an input. */
  stepped?(node: Machine, input: Input): string | undefined;
  /** A node's agent is being killed. It still has its state. */
  killed?(node: Machine): void;
  /** A node raised an alarm. */
  alarm?(node: Machine, alarm: Alarm): string | undefined;
  /** A node switched to a checkpoint. `stepped` has been called for that step. */
  checkpoint?(node: Machine, taken: TakenCheckpoint): string | undefined;
  /** Called at the end of the run, when faults have stopped and the cluster has had time to recover. */
  settled?(cluster: World): string | undefined;
}
