/**
 * Checks that merging replicated sets yields exactly their union, in any order and however often it is repeated (S6).
 */
import { equalBytes } from '../../crypto/index.ts';
import type { Replica, Update, Vector } from '../../replica/types.ts';
import type { Checker, Machine, World } from '../contract/index.ts';

/**
 * The fewest simulation steps between two checks. The interval grows with the number of entries, so that checking takes
 * a constant share of a run's time.
 */
const minStepsBetweenChecks = 16_384;
const stepsPerEntry = 256;
/** The most updates that a sample copies from one replica. */
const maxUpdates = 64;

/** Merges copies of two nodes' sets now and then, both ways round, and once more at the end. */
export function unionLaws(): Checker {
  let nextCheckStep = minStepsBetweenChecks;
  return {
    invariant: 'S6',
    says: 'joining sets is a union, in any order, any number of times',
    stepped(node) {
      const { nodes, steps } = node.cluster;
      if (steps < nextCheckStep) return undefined;
      const other = nodes[(steps >> 4) % nodes.length] as Machine;
      const entries = (node.replica?.size ?? 0) + (other.replica?.size ?? 0);
      nextCheckStep = steps + Math.max(minStepsBetweenChecks, stepsPerEntry * entries);
      return checkUnionLaws(node, other);
    },
    settled({ nodes }) {
      // Check each shared replica only once.
      for (const node of new Map(nodes.map((each) => [each.replica?.view, each])).values()) {
        const gapProblem = node.replica && findLogGap(copyReplica(node.cluster, node.replica));
        if (gapProblem !== undefined) return `${node.name} ${gapProblem}`;
      }
      const [first, ...others] = nodes;
      const last = others.at(-1);
      return first && last && checkUnionLaws(first, last);
    },
  };
}

function checkUnionLaws(node: Machine, other: Machine): string | undefined {
  const { cluster } = node;
  if (node.replica === undefined || other.replica === undefined) return undefined;
  // Skip replicas with different checkpoints. Their logs begin at different positions, so their union is not defined.
  if (node.replica.checkpoint?.id !== other.replica.checkpoint?.id) return undefined;
  const one = copyReplica(cluster, node.replica);
  const two = copyReplica(cluster, other.replica);
  const gapProblem = findLogGap(one);
  if (gapProblem !== undefined) return `${node.name} ${gapProblem}`;
  if (!one.isComplete || !two.isComplete) return undefined;
  if (replicasDiffer(one.copy, node.replica)) {
    return `the entries of ${node.name} form a different set when they are merged`;
  }
  return checkMergeIsUnion(one, two, `${node.name} and ${other.name}`);
}

/** Merges two copies of the replicated set into each other, and reports a result that is not their union. */
function checkMergeIsUnion(
  one: ReplicaCopy,
  two: ReplicaCopy,
  nodeNames: string,
): string | undefined {
  const union = new Set([...one.copy.ids(), ...two.copy.ids()]);
  // Skip the check if two entries have the same log position, as after a rollback. A replica keeps the first entry that
  // it gets there, and anti-entropy fetches the other by its id, so this merge cannot yield the union.
  const hasPositionConflict =
    applyUpdates(two.updates, one.copy) || applyUpdates(one.updates, two.copy);
  if (hasPositionConflict) return undefined;
  if (replicasDiffer(one.copy, two.copy))
    return `the sets of ${nodeNames} differ by the order of joining`;
  if (one.copy.size !== union.size) {
    return `the sets of ${nodeNames} have ${union.size} entries, joined ${one.copy.size}`;
  }
  const hash = one.copy.hash();
  for (let repetition = 0; repetition < 2; repetition += 1) {
    applyUpdates(one.updates, one.copy);
    applyUpdates(two.updates, one.copy);
  }
  return hash === one.copy.hash()
    ? undefined
    : `joining the sets of ${nodeNames} again changes them`;
}

interface ReplicaCopy {
  readonly updates: readonly Update[];
  /** A new replica that has received only `updates`. */
  readonly copy: Replica;
  readonly isComplete: boolean;
  /** The positions at which the logs begin, after the checkpoint. */
  readonly startVector: Vector;
}

/** A replica's entries, as the updates that it would send to a joining node. */
function copyReplica(cluster: World, from: Replica): ReplicaCopy {
  const [anyNode] = cluster.nodes;
  const copy = cluster.replicas.empty(
    (anyNode as Machine).signer,
    'checker',
    from.checkpoint?.bytes,
  );
  const startVector = copy.vector();
  const updates: Update[] = [];
  while (updates.length < maxUpdates) {
    const update = from.diff(copy.vector());
    if (update === undefined) return { updates, copy, startVector, isComplete: true };
    updates.push(update);
    if (copy.receive(update).update === undefined) break;
  }
  return { updates, copy, startVector, isComplete: false };
}

/** Applies the updates. True if a different entry already occupied one of their log positions. */
function applyUpdates(updates: readonly Update[], into: Replica): boolean {
  let hasPositionConflict = false;
  for (const update of updates) {
    if (into.receive(update).refused?.code === 'taken') hasPositionConflict = true;
  }
  return hasPositionConflict;
}

function replicasDiffer(one: Replica, other: Replica): boolean {
  return (
    one.hash() !== other.hash() ||
    !equalBytes(one.view.canonicalBytes(), other.view.canonicalBytes())
  );
}

/** Checks that each publisher's log positions are consecutive, which lets a node detect a missing entry. */
function findLogGap({ updates, startVector }: ReplicaCopy): string | undefined {
  if (startVector instanceof Uint8Array) return undefined;
  const nextClocks = new Map(startVector.next);
  for (const update of updates) {
    if (update instanceof Uint8Array) return undefined;
    for (const { client, clock } of update.places) {
      const expectedClock = nextClocks.get(client) ?? 0;
      if (clock !== expectedClock)
        return `has entry ${clock} of a publisher where ${expectedClock} belongs`;
      nextClocks.set(client, expectedClock + 1);
    }
  }
  return undefined;
}
