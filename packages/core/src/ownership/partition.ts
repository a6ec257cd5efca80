// Who owns what of one pool now: records, and a binary tree over the bits of addresses. Invariants: a node has two
// children or none; leaves are disjoint and together the base; two sibling leaves differ in record or
// dispute, so the tree is a function of the ownership map alone, whatever led to it.
import { bitsOf, covers, enclosingPrefix } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { RecordId, RecordKind } from '../entries/types.ts';
import { appended } from '../shortLists.ts';
import type { ClaimList } from './claimList.ts';

/** A node of the tree. A leaf has no children; `top` is the record that owns it, if any does. */
export interface PieceNode {
  zero: PieceNode | undefined;
  one: PieceNode | undefined;
  top: RecordState | undefined;
  /** Of a leaf: under dispute. Of an inner node: all leaves below are. */
  disputed: boolean;
  /** The record that all other owners of leaves below beat. Undefined when a leaf has no owner. */
  weakest: RecordState | undefined;
}

/** A leaf and its place. */
export interface Piece {
  readonly node: PieceNode;
  readonly prefix: Prefix;
}

export class Partition {
  readonly pool: string;
  /** The smallest prefix around all roots of lineage. */
  base: Prefix;
  root: PieceNode = newLeaf(undefined, false);
  /** Addresses of each owner. None is 0. */
  readonly shares: Map<Owner, bigint> = new Map();

  constructor(pool: string, base: Prefix) {
    this.pool = pool;
    this.base = base;
  }

  /** Nobody owns anything. */
  clear(): void {
    this.root = newLeaf(undefined, false);
    this.shares.clear();
  }

  /** Widens the base until it covers this prefix, which must be of its family. The new addresses have no owner yet. */
  widen(prefix: Prefix): void {
    while (!covers(this.base, prefix)) {
      const wider = enclosingPrefix(this.base, this.base.length - 1);
      const [old, empty] = [this.root, newLeaf(undefined, false)];
      const [zero, one] = wider.value === this.base.value ? [old, empty] : [empty, old];
      const isEmpty = old.zero === undefined && old.top === undefined;
      if (!isEmpty) this.root = { ...newLeaf(undefined, false), zero, one };
      this.base = wider;
    }
  }

  /** The piece that contains all of this prefix, which must be inside the base. */
  pieceAround(prefix: Prefix): Piece | undefined {
    const { node, length } = this.towards(prefix);
    if (node.top === undefined) return undefined;
    return { node, prefix: enclosingPrefix(prefix, length) };
  }

  /** The owner of that piece. */
  ownerOf(prefix: Prefix): MemberId | undefined {
    return this.towards(prefix).node.top?.owner.member;
  }

  /** The pieces that share addresses with this prefix, which must be inside the base, in address order. */
  *piecesWithin(prefix: Prefix): Generator<Piece, void> {
    const { node, length: depth } = this.towards(prefix);
    const bits = bitsOf(prefix.family);
    const open: Piece[] = [{ node, prefix: enclosingPrefix(prefix, depth) }];
    for (let piece = open.pop(); piece !== undefined; piece = open.pop()) {
      const { zero, one } = piece.node;
      if (zero === undefined) {
        if (piece.node.top !== undefined) yield piece;
        continue;
      }
      const { family, value } = piece.prefix;
      const length = piece.prefix.length + 1;
      const upper = value + (1n << BigInt(bits - length));
      open.push({ node: one as PieceNode, prefix: { family, value: upper, length } });
      open.push({ node: zero, prefix: { family, value, length } });
    }
  }

  /** True when nothing inside is disputed, and, if an owner record is given, all of it is that record's. */
  isUndisputed(prefix: Prefix, top: RecordState | undefined): boolean {
    for (const { node } of this.piecesWithin(prefix)) {
      if (node.disputed || (top !== undefined && node.top !== top)) return false;
    }
    return true;
  }

  /** The node of this prefix, or the leaf around it, and the length of its own prefix. */
  private towards(prefix: Prefix): { node: PieceNode; length: number } {
    const words = wordsOf(prefix);
    let node = this.root;
    let length = this.base.length;
    while (node.zero !== undefined && length < prefix.length) {
      node = (bitAt(words, length) === 0 ? node.zero : node.one) as PieceNode;
      length += 1;
    }
    return { node, length };
  }
}

export function newLeaf(top: RecordState | undefined, disputed: boolean): PieceNode {
  return { zero: undefined, one: undefined, top, disputed, weakest: top };
}

/** A member as an owner. One object per member and view, so owners compare by reference. */
export interface Owner {
  readonly member: MemberId;
  /** Records of this owner that own at least one piece. */
  readonly live: Set<RecordState>;
}

/** Shared by all empty lists: most records have no followers. */
export const none: readonly never[] = [];

export class RecordState {
  readonly id: RecordId;
  readonly partition: Partition;
  readonly prefix: Prefix;
  readonly version: number;
  readonly owner: Owner;
  readonly kind: RecordKind;
  standing: 'pending' | 'active' | 'void' = 'pending';
  /** Those that are known. All of them once `missing` is 0. */
  predecessors: readonly RecordState[] = none;
  /** Known records that name this one as predecessor. */
  followers: readonly RecordState[] = none;
  /** How many predecessors are unknown. */
  missing = 0;
  /** How many predecessors are not active, unknown ones included. */
  inactive = 0;
  /** Who signed this body, or whose guardians vouch for it, while that may still matter. */
  writers: readonly MemberId[] = none;
  /** True once the rules that only bodies can break were checked and kept. */
  lawful = false;
  /** In force by its lineage, and not by a ruling. */
  fallen = false;
  /** How many pieces of the partition this record owns now. */
  pieces = 0;
  /** Of a record of a checkpoint's base, which has no predecessors: the parts of its prefix that it owned there. */
  declare owns?: readonly Prefix[];
  /** Which record claims what of this one; only kept once two of them overlapped. */
  claims: ClaimList<RecordState> | undefined = undefined;

  constructor(
    id: RecordId,
    partition: Partition,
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

/** True when `a` beats `b` where both are in force: higher version, then, under dispute, smaller id. */
export function beats(a: RecordState, b: RecordState): boolean {
  return a.version > b.version || (a.version === b.version && a.id < b.id);
}

/** One record names another one that is known now. */
export function follow(state: RecordState, predecessor: RecordState): void {
  state.predecessors = appended(state.predecessors, predecessor);
  predecessor.followers = appended(predecessor.followers, state);
}

/** What waited for this record knows it now. */
export function lead(waiters: readonly RecordState[], predecessor: RecordState): void {
  for (const waiter of waiters) {
    follow(waiter, predecessor);
    waiter.missing -= 1;
  }
}

/** The value as 32-bit words, high word first: cheaper to take bits from than a bigint. */
export function wordsOf(prefix: Prefix): readonly number[] {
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

/** The bit at this place, the highest being 0. */
export function bitAt(words: readonly number[], place: number): number {
  return ((words[place >>> 5] as number) >>> (31 - (place & 31))) & 1;
}
