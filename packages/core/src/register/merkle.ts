/**
 * A hash tree over a list of ids (RFC 6962 section 2.1: leaves and nodes are hashed under different
 * prefixes), so that one id can be shown to be in a list that is not shown.
 */
import { concat, fromHex, sha256Hex, utf8 } from '../crypto/bytes.ts';

const leafPrefix = Uint8Array.of(0);
const nodePrefix = Uint8Array.of(1);

/** The proof that a leaf is in a Merkle tree: the sibling's hash and side at each level, from the leaf to the root. */
export type MerklePath = readonly { readonly side: 'left' | 'right'; readonly hash: string }[];

function leafHash(id: string): string {
  return sha256Hex(concat(leafPrefix, utf8(id)));
}

function nodeHash(left: string, right: string): string {
  return sha256Hex(concat(nodePrefix, fromHex(left) as Uint8Array, fromHex(right) as Uint8Array));
}

/** Returns the Merkle root of the ids, as 64 hex digits. The root of an empty list is the hash of empty input. */
export function merkleRoot(ids: readonly string[]): string {
  return ids.length === 0 ? sha256Hex(new Uint8Array(0)) : treeOf(ids).hash;
}

/** The path of an id, or undefined when it is not in the list. The list must not change afterwards. */
export function merklePath(ids: readonly string[], id: string): MerklePath | undefined {
  const index = ids.indexOf(id);
  return index < 0 ? undefined : pathOf(treeCache.getOrInsertComputed(ids, treeOf), index);
}

/** A subtree with `size` leaves. */
interface Tree {
  readonly hash: string;
  readonly size: number;
  readonly halves?: readonly [Tree, Tree];
}

/**
 * Caches the Merkle tree of each list. An heir asks for the path of every id in a list, and hashing the list for each
 * would take quadratic time.
 */
const treeCache = new WeakMap<readonly string[], Tree>();

function treeOf(ids: readonly string[]): Tree {
  if (ids.length === 1) return { hash: leafHash(ids[0] as string), size: 1 };
  const middle = splitIndex(ids.length);
  const [left, right] = [treeOf(ids.slice(0, middle)), treeOf(ids.slice(middle))];
  return { hash: nodeHash(left.hash, right.hash), size: ids.length, halves: [left, right] };
}

function pathOf({ halves }: Tree, index: number): MerklePath {
  if (halves === undefined) return [];
  const [left, right] = halves;
  if (index < left.size) return [...pathOf(left, index), { side: 'right', hash: right.hash }];
  return [...pathOf(right, index - left.size), { side: 'left', hash: left.hash }];
}

/** The paths of all ids, in their order. */
export function merklePaths(ids: readonly string[]): readonly MerklePath[] {
  return ids.map((_, index) => pathOf(treeCache.getOrInsertComputed(ids, treeOf), index));
}

/** Does the path lead from this id to this root? */
export function isOnPath(root: string, id: string, path: MerklePath): boolean {
  let hash = leafHash(id);
  for (const { side, hash: other } of path) {
    hash = side === 'left' ? nodeHash(other, hash) : nodeHash(hash, other);
  }
  return hash === root;
}

/** The largest power of two below the length. */
function splitIndex(length: number): number {
  let size = 1;
  while (size * 2 < length) size *= 2;
  return size;
}
