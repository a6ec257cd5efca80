/** Who watches a run for broken promises. */
import type { Alarm, Input } from '../../cluster/contract/index.ts';
import type { Estate } from '../../estate/types.ts';
import type { Machine, World } from './world.ts';

/**
 * Watches a run for one promise. Each hook is called when the fact is new, and answers with what is
 * wrong, in words, or with undefined. Hooks must be cheap, and must change nothing.
 */
export interface Checker {
  /** `S1` to `S10`, `L1` to `L4`, or a name of your own. */
  readonly invariant: string;
  /** The promise in one sentence. */
  readonly says: string;
  /** A container got an address. */
  claimed?(node: Machine, address: number): string | undefined;
  /** An address is on no container of this node any more. */
  freed?(node: Machine, address: number): void;
  /** A plugin answered, or looked again at what a container has. */
  answered?(node: Machine, container: string, addresses: readonly number[]): string | undefined;
  /** What the node's member owns changed: its store wrote it, or a quorum of its guardians did. */
  register?(node: Machine, before: Estate | undefined, after: Estate): string | undefined;
  /** A write became durable, of a register or of entries. */
  stored?(node: Machine): string | undefined;
  /** A node carried an input through. */
  stepped?(node: Machine, input: Input): string | undefined;
  /** A node raised an alarm. */
  alarm?(node: Machine, alarm: Alarm): string | undefined;
  /** Faults have stopped and the cluster had time to settle. */
  settled?(cluster: World): string | undefined;
}
