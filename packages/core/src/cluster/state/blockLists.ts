/**
 * Looks up blocks in lists, and combines lists. Every step does so with the lists of offline blocks, which have up to 128 entries.
 *
 * Guarantee: the same lists yield the same result object, so a step in which no list was replaced walks none.
 */
import type { Piece } from '../contract/index.ts';

/** The pool of each prefix. Lists are immutable, so each is indexed once. */
const indexes = new WeakMap<readonly Piece[], ReadonlyMap<string, string>>();

function indexOf(blocks: readonly Piece[]): ReadonlyMap<string, string> {
  return new Map(blocks.map(({ pool, prefix }) => [prefix, pool]));
}

/** True if there is a list, and it has this block. */
export function listsBlock(blocks: readonly Piece[] | undefined, { pool, prefix }: Piece): boolean {
  return blocks !== undefined && indexes.getOrInsertComputed(blocks, indexOf).get(prefix) === pool;
}

type Blocks = readonly Piece[];

const noBlocks: Blocks = [];

/** Caches `combine` for as long as both lists exist. A missing list counts as empty. */
function cachedByLists(
  combine: (blocks: Blocks, others: Blocks) => Blocks,
): (blocks: Blocks | undefined, others: Blocks | undefined) => Blocks {
  const results = new WeakMap<Blocks, WeakMap<Blocks, Blocks>>();
  return (blocks = noBlocks, others = noBlocks) => {
    const byOthers = results.getOrInsertComputed(blocks, () => new WeakMap());
    return byOthers.getOrInsertComputed(others, () => {
      const combined = combine(blocks, others);
      if (combined.length === 0) return noBlocks;
      return combined.length === blocks.length ? blocks : combined;
    });
  };
}

type ListOperation = ReturnType<typeof cachedByLists>;

/** The blocks of the first list that the second has too. */
export const blocksAmong: ListOperation = cachedByLists((blocks, others) =>
  blocks.filter((block) => listsBlock(others, block)),
);

/** The blocks of the first list that the second lacks. */
export const blocksWithout: ListOperation = cachedByLists((blocks, others) =>
  blocks.filter((block) => !listsBlock(others, block)),
);

/** The first list, followed by the blocks that only the second has. */
export const blocksWith: ListOperation = cachedByLists((blocks, others) => [
  ...blocks,
  ...blocksWithout(others, blocks),
]);
