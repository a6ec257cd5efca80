/** What events point at: nodes by number, grants that are on their way, and the rates of faults. */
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

/** A grant that stands in an outbox. */
export interface GrantUnderWay {
  readonly from: Machine;
  readonly to: Machine;
  readonly record: SignedRecord;
}

/** All grants that are not acknowledged yet. */
export function grantsUnderWay(cluster: World): readonly GrantUnderWay[] {
  return cluster.nodes.flatMap((from) =>
    from.disk.register.estate.outbox.flatMap(({ to, record }) =>
      cluster.nodesOf(to).map((receiver) => ({ from, to: receiver, record })),
    ),
  );
}
