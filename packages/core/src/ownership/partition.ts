// The current owners of one pool, as a binary tree over address bits whose leaves point to records.
//
// Invariants: a node has two children or none. The leaves are disjoint, and together cover `base`. Sibling leaves
// differ in their record or dispute flag. So the tree depends only on the ownership map, and not on its history.
import { bitsOf, covers, enclosingPrefix } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { RecordId, RecordKind } from '../entries/types.ts';
import { appendItem } from '../shortLists.ts';
import type { ClaimList } from './claimList.ts';

/** A node of a pool's ownership tree. A leaf has no children; `record` is the record that owns it, if any does. */
export interface PieceNode {
  lowerChild: PieceNode | undefined;
  upperChild: PieceNode | undefined;
  record: RecordState | undefined;
  /** True if this leaf is disputed or, for an inner node, if all leaves below it are. */
  disputed: boolean;
  /** The lowest-ranked record (see `outranks`) among the leaves below. Undefined if any of them has no owner. */
  lowestRanked: RecordState | undefined;
}

/** A leaf and its prefix. */
export interface Piece {
  readonly node: PieceNode;
  readonly prefix: Prefix;
}

export class OwnershipTree {
  readonly pool: string;
  /** The prefix of the tree's root. It covers all the pool's root records. */
  base: Prefix;
  root: PieceNode = newLeaf(undefined, false);
  /** The number of addresses of each owner. Owners without addresses are absent. */
  readonly shares: Map<Owner, bigint> = new Map();

  constructor(pool: string, base: Prefix) {
    this.pool = pool;
    this.base = base;
  }

  /** Resets the pool to having no owners. */
  clear(): void {
    this.root = newLeaf(undefined, false);
    this.shares.clear();
  }

  /**
   * Widens the tree's root until it covers this prefix, which must be of the same family. The new addresses have no
   * owner yet.
   */
  widen(prefix: Prefix): void {
    while (!covers(this.base, prefix)) {
      const wider = enclosingPrefix(this.base, this.base.length - 1);
      const [old, empty] = [this.root, newLeaf(undefined, false)];
      const [lowerChild, upperChild] =
        wider.value === this.base.value ? [old, empty] : [empty, old];
      const isEmpty = old.lowerChild === undefined && old.record === undefined;
      if (!isEmpty) this.root = { ...newLeaf(undefined, false), lowerChild, upperChild };
      this.base = wider;
    }
  }

  /** The piece that contains all of this prefix, which must be inside the prefix of the tree's root. */
  pieceContaining(prefix: Prefix): Piece | undefined {
    const { node, length } = this.findNode(prefix);
    if (node.record === undefined) return undefined;
    return { node, prefix: enclosingPrefix(prefix, length) };
  }

  /** The owner of the piece that contains all of this prefix. */
  ownerOf(prefix: Prefix): MemberId | undefined {
    return this.findNode(prefix).node.record?.owner.member;
  }

  /**
   * Yields the pieces that overlap this prefix, in address order. The prefix must be inside that of the tree's root.
   */
  *piecesWithin(prefix: Prefix): Generator<Piece, void> {
    const { node, length: depth } = this.findNode(prefix);
    const bits = bitsOf(prefix.family);
    const stack: Piece[] = [{ node, prefix: enclosingPrefix(prefix, depth) }];
    for (let piece = stack.pop(); piece !== undefined; piece = stack.pop()) {
      const { lowerChild, upperChild } = piece.node;
      if (lowerChild === undefined) {
        if (piece.node.record !== undefined) yield piece;
        continue;
      }
      const { family, value } = piece.prefix;
      const length = piece.prefix.length + 1;
      const upperHalfStart = value + (1n << BigInt(bits - length));
      stack.push({
        node: upperChild as PieceNode,
        prefix: { family, value: upperHalfStart, length },
      });
      stack.push({ node: lowerChild, prefix: { family, value, length } });
    }
  }

  /** True if no piece in the prefix is disputed and, if `record` is given, all of them belong to that record. */
  isUndisputed(prefix: Prefix, record: RecordState | undefined): boolean {
    for (const { node } of this.piecesWithin(prefix)) {
      if (node.disputed || (record !== undefined && node.record !== record)) return false;
    }
    return true;
  }

  /** Finds the tree node of this prefix, or else the leaf that contains it. Also returns that node's prefix length. */
  private findNode(prefix: Prefix): { node: PieceNode; length: number } {
    const words = addressWords(prefix);
    let node = this.root;
    let length = this.base.length;
    while (node.lowerChild !== undefined && length < prefix.length) {
      node = (bitAt(words, length) === 0 ? node.lowerChild : node.upperChild) as PieceNode;
      length += 1;
    }
    return { node, length };
  }
}

export function newLeaf(record: RecordState | undefined, disputed: boolean): PieceNode {
  return { lowerChild: undefined, upperChild: undefined, record, disputed, lowestRanked: record };
}

/** A member as an owner. One object per member and view, so owners compare by reference. */
export interface Owner {
  readonly member: MemberId;
  /** Records of this owner that own at least one piece. */
  readonly liveRecords: Set<RecordState>;
}

/** All empty lists share this array, because most records have no successors. */
export const emptyList: readonly never[] = [];

export class RecordState {
  readonly id: RecordId;
  readonly partition: OwnershipTree;
  readonly prefix: Prefix;
  readonly version: number;
  readonly owner: Owner;
  readonly kind: RecordKind;
  status: 'pending' | 'active' | 'void' = 'pending';
  /** The known predecessors. The list is complete once `missingCount` is 0. */
  predecessors: readonly RecordState[] = emptyList;
  /** Known records that name this one as predecessor. */
  successors: readonly RecordState[] = emptyList;
  /** How many predecessors are unknown. */
  missingCount = 0;
  /** How many predecessors are not active, unknown ones included. */
  inactiveCount = 0;
  /** The members that signed this record, or whose guardians voted for it. Cleared once it is no longer pending. */
  writers: readonly MemberId[] = emptyList;
  /** True once the record is known to be consistent with its predecessors, so that this check runs only once. */
  isValidated = false;
  /** True if the record is otherwise valid, but a dispute resolution overruled it. */
  isOverruled = false;
  /** How many pieces of the partition this record owns now. */
  pieceCount = 0;
  /** Only for a record from a checkpoint's base: the parts of its prefix that it still owned at the checkpoint. */
  declare owns?: readonly Prefix[];
  /** The addresses that each successor takes from this record. Built only once two of them may overlap. */
  claims: ClaimList<RecordState> | undefined = undefined;

  constructor(
    id: RecordId,
    partition: OwnershipTree,
    prefix: Prefix,
    version: number,
    owner: Owner,
    kind: RecordKind,
  ) {
    this.id = id;
    this.partition = partition;
    this.prefix = prefix;
    this.version = version;
    this.owner = owner;
    this.kind = kind;
  }
}

/** True if `a` outranks `b` where both cover an address: by higher version or, in a dispute, by smaller id. */
export function outranks(a: RecordState, b: RecordState): boolean {
  return a.version > b.version || (a.version === b.version && a.id < b.id);
}

/** Links a record and one of its predecessors in both directions. */
export function linkPredecessor(state: RecordState, predecessor: RecordState): void {
  state.predecessors = appendItem(state.predecessors, predecessor);
  predecessor.successors = appendItem(predecessor.successors, state);
}

/** Links a newly arrived predecessor to the records that waited for it. */
export function linkWaitingSuccessors(
  waiters: readonly RecordState[],
  predecessor: RecordState,
): void {
  for (const waiter of waiters) {
    linkPredecessor(waiter, predecessor);
    waiter.missingCount -= 1;
  }
}

/** Splits the prefix's address into 32-bit words, the highest first. Reading bits from a bigint would be slower. */
export function addressWords(prefix: Prefix): readonly number[] {
  const { family, value } = prefix;
  if (family === 4) return [Number(value)];
  const high = value >> 64n;
  return [
    Number(high >> 32n),
    Number(high & 0xffff_ffffn),
    Number((value >> 32n) & 0xffff_ffffn),
    Number(value & 0xffff_ffffn),
  ];
}

/** The bit at index `index`, where 0 is the most significant. */
export function bitAt(words: readonly number[], index: number): number {
  return ((words[index >>> 5] as number) >>> (31 - (index & 31))) & 1;
}
