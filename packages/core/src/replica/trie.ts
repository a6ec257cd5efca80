// A persistent Merkle trie over entry ids. Its content determines its shape and so its hash, regardless of the order of
// arrival. An addition copies one path, so older tries stay valid and copies share their nodes. Ids are hashes, so a
// path has about log16(n) nodes.
//
// An incremental multiset hash would be no better. A sum of hashes modulo 2^256 is broken by Wagner's generalized
// birthday attack (CRYPTO 2002), and members can grind ids. LtHash resists that (Lewi et al., "Securing Update
// Propagation with Homomorphic Hashing", IACR ePrint 2019/227), but expands each id to 2 KiB, which takes 64 SHA-256
// compressions. One path here costs the same, a batch of additions far less, and a collision of the root is a collision
// of SHA-256.
import { type Digest, sha256Bytes, toHex } from '../crypto/index.ts';

const fanOut = 16;
const idLength = 32;
const headerBytes = 4;
/** Scratch buffer for the hash input of one branch. */
const hashInputBuffer = new Uint8Array(headerBytes + fanOut * idLength);

/** A value in the trie, which serves as its own leaf node. `id` is 64 lower-case hex digits. */
interface Leaf {
  readonly id: string;
}

interface Branch<V extends Leaf> {
  /** One child for each value of an id's next hex digit. */
  readonly children: readonly (V | Branch<V> | undefined)[];
  /**
   * The branch's hash, cached on first use. It is a string with one character per byte, which takes a quarter of an
   * array's memory.
   */
  hash: string | undefined;
}

type Node<V extends Leaf> = V | Branch<V>;

/** The root of a trie. */
export type Trie<V extends Leaf> = Branch<V>;

/** A trie without entries. */
export function emptyTrie<V extends Leaf>(): Trie<V> {
  return branch(new Array(fanOut).fill(undefined));
}

/** The value under this id, or undefined. */
export function trieGet<V extends Leaf>(trie: Trie<V>, id: string): V | undefined {
  let node: Node<V> | undefined = trie;
  for (let depth = 0; node !== undefined; depth += 1) {
    if (isLeaf(node)) return node.id === id ? node : undefined;
    node = node.children[digitAt(id, depth)];
  }
  return undefined;
}

/** The trie with this value added, whose id must not be in it. */
export function trieAdd<V extends Leaf>(trie: Trie<V>, value: V): Trie<V> {
  return addBelow(trie, 0, value);
}

/** Yields the values whose ids begin with `prefix`, sorted by id. The rest of the trie is not visited. */
export function* trieEntries<V extends Leaf>(trie: Trie<V>, prefix: string = ''): Generator<V> {
  const node = nodeUnder(trie, prefix);
  if (node !== undefined) yield* entriesOf(node);
}

/**
 * A hash of only the ids that begin with `prefix`: '' for none, the id itself for one, and otherwise 64 hex digits.
 * Comparing these locates the differences between two tries.
 */
export function trieSliceHash<V extends Leaf>(
  trie: Trie<V>,
  prefix: string,
  digest: Digest = sha256Bytes,
): string {
  const node = nodeUnder(trie, prefix);
  if (node === undefined) return '';
  return isLeaf(node) ? node.id : toHex(trieHash(node, digest));
}

/**
 * The trie's 32-byte hash. Each branch hashes a bitmap of its children, a bitmap of those that are leaves, and each
 * child's id or hash. Only new branches are hashed. A simulation may pass another digest, but the same for all tries.
 */
export function trieHash<V extends Leaf>(trie: Trie<V>, digest: Digest = sha256Bytes): Uint8Array {
  return Uint8Array.from(hashOf(trie, digest), (character) => character.charCodeAt(0));
}

function hashOf<V extends Leaf>(trie: Trie<V>, digest: Digest): string {
  if (trie.hash !== undefined) return trie.hash;
  const { children } = trie;
  for (const child of children) {
    if (child !== undefined && !isLeaf(child)) hashOf(child, digest);
  }
  let childBitmap = 0;
  let leafBitmap = 0;
  let length = headerBytes;
  for (let digit = 0; digit < fanOut; digit += 1) {
    const child = children[digit];
    if (child === undefined) continue;
    childBitmap |= 1 << digit;
    if (isLeaf(child)) {
      leafBitmap |= 1 << digit;
      writeId(child.id, length);
    } else writeHash(hashOf(child, digest), length);
    length += idLength;
  }
  hashInputBuffer[0] = childBitmap >> 8;
  hashInputBuffer[1] = childBitmap & 0xff;
  hashInputBuffer[2] = leafBitmap >> 8;
  hashInputBuffer[3] = leafBitmap & 0xff;
  trie.hash = String.fromCharCode(...digest(hashInputBuffer.subarray(0, length)));
  return trie.hash;
}

function* entriesOf<V extends Leaf>(node: Node<V>): Generator<V> {
  if (isLeaf(node)) yield node;
  else for (const child of node.children) if (child !== undefined) yield* entriesOf(child);
}

function nodeUnder<V extends Leaf>(trie: Trie<V>, prefix: string): Node<V> | undefined {
  let node: Node<V> | undefined = trie;
  for (let depth = 0; node !== undefined && depth < prefix.length; depth += 1) {
    if (isLeaf(node)) return node.id.startsWith(prefix) ? node : undefined;
    node = node.children[digitAt(prefix, depth)];
  }
  return node;
}

function addBelow<V extends Leaf>(node: Branch<V>, depth: number, leaf: V): Branch<V> {
  const digit = digitAt(leaf.id, depth);
  const child = node.children[digit];
  const children = node.children.slice();
  if (child === undefined) children[digit] = leaf;
  else if (isLeaf(child)) children[digit] = splitLeaves(depth + 1, child, leaf);
  else children[digit] = addBelow(child, depth + 1, leaf);
  return branch(children);
}

/** Builds the smallest subtree that separates two different ids. */
function splitLeaves<V extends Leaf>(depth: number, one: V, other: V): Branch<V> {
  if (one.id === other.id) throw new Error(`entry ${one.id} is in the trie already`);
  return addBelow(addBelow(emptyTrie<V>(), depth, one), depth, other);
}

function branch<V extends Leaf>(children: readonly (Node<V> | undefined)[]): Branch<V> {
  return { children, hash: undefined };
}

function isLeaf<V extends Leaf>(node: Node<V>): node is V {
  return 'id' in node;
}

/** The value of the id's hex digit at `depth`. The character is not validated. */
function digitAt(id: string, depth: number): number {
  const code = id.charCodeAt(depth);
  return code < 58 ? code - 48 : code - 87;
}

/** Writes a branch's hash into the scratch buffer, at offset `at`. */
function writeHash(hash: string, at: number): void {
  for (let byte = 0; byte < idLength; byte += 1) hashInputBuffer[at + byte] = hash.charCodeAt(byte);
}

/** Decodes a hexadecimal entry id into the scratch buffer, at offset `at`. */
function writeId(id: string, at: number): void {
  let invalidBits = id.length ^ (2 * idLength);
  for (let byte = 0; byte < idLength; byte += 1) {
    const high = digitAt(id, 2 * byte);
    const low = digitAt(id, 2 * byte + 1);
    invalidBits |= (high | low) & ~15;
    hashInputBuffer[at + byte] = (high << 4) | low;
  }
  if (invalidBits !== 0) throw new Error(`not an entry id: ${id}`);
}
