/** What machines, registers and faults tell the world, which writes it down and asks the checkers about it. */
import type { Alarm, Input } from '../../cluster/contract/index.ts';
import type { Estate } from '../../estate/types.ts';
import type { TakenCheckpoint } from './checkpoints.ts';

/** What machines report to the simulation. `Node` is the type of its machines. */
export interface News<Node> {
  /** Adds a line to the history of a traced run. `text` is called only if the run is traced. */
  say(text: () => string): void;
  /** Counts an injected fault. */
  injected(fault: string): void;
  /** Records a violation, which ends the run unless it is tolerated. For checks outside a `Checker`. */
  violated(invariant: string, message: string): void;
  /** @internal A documented limit showed: it is counted, and excuses nothing else. */
  excuse(invariant: string, what: string): void;
  /** @internal An agent was killed at this point, and its last write was for this message or input. */
  crashed(point: string, cause: string): void;
  /** @internal A node is about to carry an input of this type through. */
  stepping(node: Node, what: string): void;
  /** @internal It has carried the input through. */
  stepped(node: Node, input: Input): void;
  /** @internal A container got an address. */
  claimed(node: Node, address: number, name?: string): void;
  /** @internal An address is on no container of this node any more. */
  freed(node: Node, address: number): void;
  /** @internal A plugin answered, or looked again at what a container has. */
  answered(node: Node, container: string, addresses: readonly number[]): void;
  /** @internal The estate that counts for a node's member changed. */
  registered(node: Node, before: Estate | undefined, after: Estate): void;
  /** @internal A write became durable. */
  stored(node: Node): void;
  /** @internal A node switched to a checkpoint. */
  tookCheckpoint?(node: Node, taken: TakenCheckpoint): void;
  /** @internal A node raised an alarm. */
  alarmed(node: Node, alarm: Alarm): void;
}
