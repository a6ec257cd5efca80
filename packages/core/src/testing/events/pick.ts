/** Resolves the arguments of events to nodes and pending grants, and looks up fault rates. */
import type { SignedRecord } from '../../entries/types.ts';
import type { FaultName, Faults, Machine, World } from '../contract/index.ts';

/** The rate that a run's faults give to a fault. */
export function rateOf(name: FaultName): (faults: Faults) => number {
  return (faults) => faults[name] ?? 0;
}

/** The node that a number selects. */
export function nodeAt(cluster: World, pick: number | undefined): Machine {
  return cluster.nodes[(pick ?? 0) % cluster.nodes.length] as Machine;
}

/** A grant that is still in its donor's outbox. */
export interface PendingGrant {
  readonly from: Machine;
  readonly to: Machine;
  readonly record: SignedRecord;
}

/** All grants that are not acknowledged yet. */
export function pendingGrants(cluster: World): readonly PendingGrant[] {
  return cluster.nodes.flatMap((from) =>
    from.disk.register.estate.outbox.flatMap(({ to, record }) =>
      cluster.nodesOf(to).map((receiver) => ({ from, to: receiver, record })),
    ),
  );
}

/** How many nodes fit into a bit mask that is a safe integer. */
const maxMaskNodes = 52;

/** Encodes node indexes as a bit mask. Throws unless each is between 0 and 51. */
export function encodeNodeMask(numbers: readonly number[]): number {
  const invalidIndex = numbers.find(
    (each) => !Number.isInteger(each) || each < 0 || each >= maxMaskNodes,
  );
  if (invalidIndex !== undefined)
    throw new Error(`${invalidIndex} is not the number of a node: 0 to 51`);
  return [...new Set(numbers)].reduce((sum, each) => sum + 2 ** each, 0);
}

/** True if the bit mask `mask` contains the node with this index. */
export function isInNodeMask(mask: number, index: number): boolean {
  return Math.floor(mask / 2 ** index) % 2 === 1;
}

/** Formats a bit mask of nodes as the list that `action` accepts, such as `[0,2]`. */
export function formatNodeMask(mask: number): string {
  const all = Array.from({ length: maxMaskNodes }, (_, index) => index);
  return `[${all.filter((index) => isInNodeMask(mask, index))}]`;
}
