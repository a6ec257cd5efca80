// The pools of a cluster, each with its partition: those of the genesis, as their roots of lineage declare them, and those
// that records add. Records of a pool may come before the one that adds it.
import { bitsOf, covers, enclosingPrefix, prefixOf } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { RecordBody } from '../entries/types.ts';
import { compareText } from './equivocations.ts';
import { Partition } from './partition.ts';

export class Partitions {
  readonly #born: ReadonlyMap<string, Partition>;
  /** By family and name: an added pool has no base that all would agree on before it is known. */
  readonly #others = new Map<string, Partition>();
  #names: readonly string[];
  readonly #first: RecordBody | undefined;

  /** Throws when one pool has roots of both families: whoever checked the roots let it through. */
  constructor(roots: readonly RecordBody[]) {
    this.#born = partitionsOf(roots);
    this.#names = [...this.#born.keys()];
    this.#first = roots[0];
  }

  /** True for a prefix with the keystone in it, the first address of the first root: see `keystoneOf`. */
  hasKeystone(pool: string, prefix: Prefix): boolean {
    if (this.#first?.pool !== pool) return false;
    const { family, value } = prefixOf(this.#first.prefix);
    return covers(prefix, { family, value, length: bitsOf(family) });
  }

  /** Those that have roots, in order. */
  get names(): readonly string[] {
    return this.#names;
  }

  /** All that there are. */
  *values(): Generator<Partition, void> {
    yield* this.#born.values();
    yield* this.#others.values();
  }

  /** The partition that a prefix of this pool belongs to, whether or not anybody has heard of the pool. */
  of(pool: string, { family }: Prefix): Partition {
    const known = this.#born.get(pool) ?? this.#others.get(`${family} ${pool}`);
    if (known !== undefined) return known;
    const partition = new Partition(pool, { family, value: 0n, length: 0 });
    this.#others.set(`${family} ${pool}`, partition);
    return partition;
  }

  /** The partition around a prefix; undefined where the pool does not reach. */
  around(pool: string, prefix: Prefix): Partition | undefined {
    const partition = this.#born.get(pool) ?? this.#others.get(`${prefix.family} ${pool}`);
    return partition !== undefined && covers(partition.base, prefix) ? partition : undefined;
  }

  /** All of a pool. A second one is there only where two were added under one name, and only one of the two counts. */
  named(pool: string): readonly Partition[] {
    const born = this.#born.get(pool);
    if (born !== undefined) return [born];
    return [4, 6].flatMap((family) => this.#others.get(`${family} ${pool}`) ?? []);
  }

  /** The pool has one more root, because it grows. False where that cannot belong to a pool of the genesis. */
  grow(pool: string, root: Prefix): boolean {
    const born = this.#born.get(pool);
    if (born === undefined) return this.found(pool);
    if (born.base.family !== root.family) return false;
    born.widen(root);
    return true;
  }

  /** The pool has roots from now on. False for one of the genesis, which has its own. */
  found(pool: string): boolean {
    if (this.#born.has(pool)) return false;
    if (!this.#names.includes(pool)) this.#names = [...this.#names, pool].sort(compareText);
    return true;
  }
}

/** One empty partition for each pool named by a root, in order of names. */
function partitionsOf(roots: readonly RecordBody[]): ReadonlyMap<string, Partition> {
  const bases = new Map<string, Prefix>();
  for (const { pool, prefix } of roots) {
    const own = prefixOf(prefix);
    bases.set(pool, around(bases.get(pool) ?? own, own));
  }
  const names = [...bases].sort(([a], [b]) => compareText(a, b));
  return new Map(names.map(([pool, base]) => [pool, new Partition(pool, base)]));
}

/** The smallest prefix that covers both. */
function around(a: Prefix, b: Prefix): Prefix {
  if (a.family !== b.family) throw new Error('a pool has roots of both address families');
  let length = a.length;
  while (!covers(enclosingPrefix(a, length), b)) length -= 1;
  return enclosingPrefix(a, length);
}
