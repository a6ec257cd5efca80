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
  let due = minStepsBetweenChecks;
  return {
    invariant: 'S6',
    says: 'joining sets is a union, in any order, any number of times',
    stepped(node) {
      const { nodes, steps } = node.cluster;
      if (steps < due) return undefined;
      const other = nodes[(steps >> 4) % nodes.length] as Machine;
      const entries = (node.replica?.size ?? 0) + (other.replica?.size ?? 0);
      due = steps + Math.max(minStepsBetweenChecks, stepsPerEntry * entries);
      return brokenLaw(node, other);
    },
    settled({ nodes }) {
      // Check each shared replica only once.
      for (const node of new Map(nodes.map((each) => [each.replica?.view, each])).values()) {
        const holes = node.replica && holesIn(updatesOf(node.cluster, node.replica));
        if (holes !== undefined) return `${node.name} ${holes}`;
      }
      const [first, ...others] = nodes;
      const last = others.at(-1);
      return first && last && brokenLaw(first, last);
    },
  };
}

function brokenLaw(node: Machine, other: Machine): string | undefined {
  const { cluster } = node;
  if (node.replica === undefined || other.replica === undefined) return undefined;
  // Skip replicas with different checkpoints. Their logs begin at different positions, so their union is not defined.
  if (node.replica.checkpoint?.id !== other.replica.checkpoint?.id) return undefined;
  const one = updatesOf(cluster, node.replica);
  const two = updatesOf(cluster, other.replica);
  const holes = holesIn(one);
  if (holes !== undefined) return `${node.name} ${holes}`;
  if (!one.isWhole || !two.isWhole) return undefined;
  if (differs(one.copy, node.replica)) {
    return `the entries of ${node.name} form a different set when they are merged`;
  }
  return unlikeUnion(one, two, `${node.name} and ${other.name}`);
}

/** Merges two copies of the replicated set into each other, and reports a result that is not their union. */
function unlikeUnion(one: Poured, two: Poured, whose: string): string | undefined {
  const union = new Set([...one.copy.ids(), ...two.copy.ids()]);
  // Skip the check if two entries have the same log position, as after a rollback. A replica keeps the first entry that
  // it gets there, and anti-entropy fetches the other by its id, so this merge cannot yield the union.
  const isTaken = pour(two.updates, one.copy) || pour(one.updates, two.copy);
  if (isTaken) return undefined;
  if (differs(one.copy, two.copy)) return `the sets of ${whose} differ by the order of joining`;
  if (one.copy.size !== union.size) {
    return `the sets of ${whose} have ${union.size} entries, joined ${one.copy.size}`;
  }
  const hash = one.copy.hash();
  for (let again = 0; again < 2; again += 1) {
    pour(one.updates, one.copy);
    pour(two.updates, one.copy);
  }
  return hash === one.copy.hash() ? undefined : `joining the sets of ${whose} again changes them`;
}

interface Poured {
  readonly updates: readonly Update[];
  /** A new replica that has received only `updates`. */
  readonly copy: Replica;
  readonly isWhole: boolean;
  /** The positions at which the logs begin, after the checkpoint. */
  readonly cut: Vector;
}

/** A replica's entries, as the updates that it would send to a joining node. */
function updatesOf(cluster: World, from: Replica): Poured {
  const [anybody] = cluster.nodes;
  const copy = cluster.replicas.empty(
    (anybody as Machine).signer,
    'checker',
    from.checkpoint?.bytes,
  );
  const cut = copy.vector();
  const updates: Update[] = [];
  while (updates.length < maxUpdates) {
    const update = from.diff(copy.vector());
    if (update === undefined) return { updates, copy, cut, isWhole: true };
    updates.push(update);
    if (copy.receive(update).update === undefined) break;
  }
  return { updates, copy, cut, isWhole: false };
}

/** Applies the updates. True if a different entry already occupied one of their log positions. */
function pour(updates: readonly Update[], into: Replica): boolean {
  let isTaken = false;
  for (const update of updates) {
    if (into.receive(update).refused?.code === 'taken') isTaken = true;
  }
  return isTaken;
}

function differs(one: Replica, other: Replica): boolean {
  return (
    one.hash() !== other.hash() ||
    !equalBytes(one.view.canonicalBytes(), other.view.canonicalBytes())
  );
}

/** Checks that each publisher's log positions are consecutive, which lets a node detect a missing entry. */
function holesIn({ updates, cut }: Poured): string | undefined {
  if (cut instanceof Uint8Array) return undefined;
  const next = new Map(cut.next);
  for (const update of updates) {
    if (update instanceof Uint8Array) return undefined;
    for (const { client, clock } of update.places) {
      const due = next.get(client) ?? 0;
      if (clock !== due) return `has entry ${clock} of a publisher where ${due} belongs`;
      next.set(client, due + 1);
    }
  }
  return undefined;
}
