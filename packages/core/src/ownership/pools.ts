// The ownership tree of each pool, for both the pools of the genesis and those added later. A pool's records may arrive
// before the record that adds the pool.
import { bitsOf, covers, enclosingPrefix, prefixOf } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { RecordBody } from '../entries/types.ts';
import { compareText } from './equivocations.ts';
import { OwnershipTree } from './partition.ts';

export class OwnershipTrees {
  readonly #genesisPools: ReadonlyMap<string, OwnershipTree>;
  /**
   * The ownership trees of pools that are not in the genesis, by address family and name. Each tree spans all addresses
   * of its family, because the pool's prefix may not be known yet.
   */
  readonly #addedPools = new Map<string, OwnershipTree>();
  #names: readonly string[];
  readonly #firstRoot: RecordBody | undefined;

  /** Throws if one pool has root records of both address families. Callers validate that beforehand. */
  constructor(roots: readonly RecordBody[]) {
    this.#genesisPools = treesOfRoots(roots);
    this.#names = [...this.#genesisPools.keys()];
    this.#firstRoot = roots[0];
  }

  /**
   * True if the prefix contains the keystone, which is the first address of the first root record: see `keystoneOf`.
   */
  hasKeystone(pool: string, prefix: Prefix): boolean {
    if (this.#firstRoot?.pool !== pool) return false;
    const { family, value } = prefixOf(this.#firstRoot.prefix);
    return covers(prefix, { family, value, length: bitsOf(family) });
  }

  /** The sorted names of the pools that have root records. */
  get names(): readonly string[] {
    return this.#names;
  }

  /** All trees, including those of pools that are not added yet. */
  *values(): Generator<OwnershipTree, void> {
    yield* this.#genesisPools.values();
    yield* this.#addedPools.values();
  }

  /** The ownership tree for a prefix of this pool. Creates one if the pool is unknown. */
  ensure(pool: string, { family }: Prefix): OwnershipTree {
    const existingTree = this.#genesisPools.get(pool) ?? this.#addedPools.get(`${family} ${pool}`);
    if (existingTree !== undefined) return existingTree;
    const newTree = new OwnershipTree(pool, { family, value: 0n, length: 0 });
    this.#addedPools.set(`${family} ${pool}`, newTree);
    return newTree;
  }

  /** The pool's tree that covers this prefix, if any. */
  covering(pool: string, prefix: Prefix): OwnershipTree | undefined {
    const partition =
      this.#genesisPools.get(pool) ?? this.#addedPools.get(`${prefix.family} ${pool}`);
    return partition !== undefined && covers(partition.base, prefix) ? partition : undefined;
  }

  /**
   * The trees of a pool. There are two only if the name was used in both address families; only one pool is then valid.
   */
  byName(pool: string): readonly OwnershipTree[] {
    const genesisPool = this.#genesisPools.get(pool);
    if (genesisPool !== undefined) return [genesisPool];
    return [4, 6].flatMap((family) => this.#addedPools.get(`${family} ${pool}`) ?? []);
  }

  /** Makes room for a new root record of a growing pool. False if a pool of the genesis has the other address family. */
  grow(pool: string, root: Prefix): boolean {
    const genesisPool = this.#genesisPools.get(pool);
    if (genesisPool === undefined) return this.addPool(pool);
    if (genesisPool.base.family !== root.family) return false;
    genesisPool.widen(root);
    return true;
  }

  /** Lists an added pool in `names`. False if the genesis already has a pool of that name. */
  addPool(pool: string): boolean {
    if (this.#genesisPools.has(pool)) return false;
    if (!this.#names.includes(pool)) this.#names = [...this.#names, pool].sort(compareText);
    return true;
  }
}

/** Creates an empty ownership tree for each pool that has a root record, ordered by pool name. */
function treesOfRoots(roots: readonly RecordBody[]): ReadonlyMap<string, OwnershipTree> {
  const rootPrefixByPool = new Map<string, Prefix>();
  for (const { pool, prefix } of roots) {
    const rootPrefix = prefixOf(prefix);
    rootPrefixByPool.set(
      pool,
      commonSupernet(rootPrefixByPool.get(pool) ?? rootPrefix, rootPrefix),
    );
  }
  const sortedPoolPrefixes = [...rootPrefixByPool].sort(([a], [b]) => compareText(a, b));
  return new Map(sortedPoolPrefixes.map(([pool, base]) => [pool, new OwnershipTree(pool, base)]));
}

/** The smallest prefix that covers both. */
function commonSupernet(a: Prefix, b: Prefix): Prefix {
  if (a.family !== b.family) throw new Error('a pool has roots of both address families');
  let length = a.length;
  while (!covers(enclosingPrefix(a, length), b)) length -= 1;
  return enclosingPrefix(a, length);
}
