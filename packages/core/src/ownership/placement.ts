// Inserts a newly active record into its pool's tree, and reports what changed.
//
// This finds every dispute. Without one, the records that contain an address form a chain, whose last record owns the
// address. A new record therefore forks the chain exactly if its predecessor is not that last record. An address that
// is already disputed stays so.
import { bitsOf, sizeOf } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import {
  addressWords,
  beats,
  bitAt,
  newLeaf,
  type Partition,
  type PieceNode,
  type RecordState,
} from './partition.ts';

export class Placement {
  /** The prefixes whose owner, record or dispute flag changed. */
  readonly changed: Prefix[] = [];
  /**
   * True if the inserted record takes addresses that its predecessor did not own undisputed. Those addresses may have
   * been granted twice.
   */
  suspicious = false;
  private readonly partition: Partition;
  private readonly record: RecordState;
  private readonly parent: RecordState | undefined;
  private readonly region: Prefix;
  private readonly addressWords: readonly number[];

  /**
   * Assigns `region`, which must be inside the prefix of the tree's root, to `record`. A root record has no `parent`.
   */
  constructor(record: RecordState, region: Prefix, parent: RecordState | undefined) {
    this.partition = record.partition;
    this.record = record;
    this.parent = parent;
    this.region = region;
    this.addressWords = addressWords(region);
    this.descend(this.partition.root, this.partition.base.length);
  }

  /** Walks down to the region's node, splitting leaves on the way and merging them on return. */
  private descend(node: PieceNode, length: number): void {
    if (length === this.region.length) {
      this.cover(node, this.region);
      return;
    }
    if (node.zero === undefined) split(node);
    const next = bitAt(this.addressWords, length) === 0 ? node.zero : node.one;
    this.descend(next as PieceNode, length + 1);
    join(node);
  }

  /** Applies the record to every leaf of a subtree inside the region. */
  private cover(node: PieceNode, prefix: Prefix): void {
    const { zero, one } = node;
    if (zero === undefined) {
      if (this.relabels(node)) this.relabel(node, prefix);
      return;
    }
    // Skip a subtree that is all disputed and outranks this record, because it cannot change. Without this shortcut, a
    // Byzantine member could make every node walk the whole tree.
    if (node.disputed && beats(node.weakest as RecordState, this.record)) {
      this.suspicious = true;
      return;
    }
    const { family, value } = prefix;
    const length = prefix.length + 1;
    const upper = value + (1n << BigInt(bitsOf(family) - length));
    this.cover(zero, { family, value, length });
    this.cover(one as PieceNode, { family, value: upper, length });
    join(node);
  }

  private relabels(leaf: PieceNode): boolean {
    if (leaf.disputed || leaf.top !== this.parent) this.suspicious = true;
    if (leaf.top === undefined || beats(this.record, leaf.top)) return true;
    return !leaf.disputed;
  }

  private relabel(leaf: PieceNode, prefix: Prefix): void {
    const old = leaf.top;
    leaf.disputed ||= old !== this.parent;
    this.changed.push(prefix);
    if (old !== undefined && !beats(this.record, old)) return;
    leaf.top = this.record;
    leaf.weakest = this.record;
    this.gains(this.record, sizeOf(prefix));
    if (old !== undefined) this.loses(old, sizeOf(prefix));
  }

  private gains(record: RecordState, size: bigint): void {
    const { shares } = this.partition;
    const { owner } = record;
    record.pieces += 1;
    owner.live.add(record);
    shares.set(owner, (shares.get(owner) ?? 0n) + size);
  }

  private loses(record: RecordState, size: bigint): void {
    const { shares } = this.partition;
    const { owner } = record;
    record.pieces -= 1;
    if (record.pieces === 0) owner.live.delete(record);
    const left = (shares.get(owner) ?? 0n) - size;
    if (left > 0n) shares.set(owner, left);
    else shares.delete(owner);
  }
}

/** Splits a leaf into two equal halves. */
function split(leaf: PieceNode): void {
  leaf.zero = newLeaf(leaf.top, leaf.disputed);
  leaf.one = newLeaf(leaf.top, leaf.disputed);
  if (leaf.top !== undefined) leaf.top.pieces += 1;
  leaf.top = undefined;
}

/** Recomputes an inner node's summary of its children, and merges them if they are equal leaves. */
function join(node: PieceNode): void {
  const zero = node.zero as PieceNode;
  const one = node.one as PieceNode;
  node.disputed = zero.disputed && one.disputed;
  node.weakest = weaker(zero.weakest, one.weakest);
  const leaves = zero.zero === undefined && one.zero === undefined;
  if (!leaves || zero.top !== one.top || zero.disputed !== one.disputed) return;
  node.top = zero.top;
  node.zero = undefined;
  node.one = undefined;
  if (node.top !== undefined) node.top.pieces -= 1;
}

function weaker(a: RecordState | undefined, b: RecordState | undefined): RecordState | undefined {
  if (a === undefined || b === undefined) return undefined;
  return beats(a, b) ? b : a;
}
