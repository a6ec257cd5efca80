/**
 * Lets a program choose this node's offline blocks. They are the ranges of `openRanges`.
 *
 * Guarantee: a chosen block stays an offline block until the program drops it, whatever its usage and the pool's
 * properties. See docs/explanation/protocol/ranges.md.
 */
import { enclosingPrefix, formatPrefix, mergePrefixes, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { withheldSpans } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import type { Pool } from '../../pool/types.ts';
import { prefixesOf } from '../../spans/spans.ts';
import type { Env, Input, Piece } from '../contract/index.ts';
import {
  type BlockPhase,
  blockKey,
  listsBlock,
  type NodeState,
  sliceOf,
  type Turn,
  unusablePrefixes,
} from '../state/index.ts';
import { hasUsableAddress } from './blockRequests.ts';
import { pinnedBlocksOf } from './offlineUse.ts';

/** Replaces the program's choice. A node that started without `chosenBlocks` ignores it. */
export function onOfflineBlocksChosen(
  { state }: Turn,
  { blocks, isEstablished }: Extract<Input, { type: 'chosen' }>,
): void {
  const { offline } = sliceOf(state, 'supply');
  if (offline?.chosen === undefined) return;
  offline.chosen = blocks;
  offline.awaitsChoice = false;
  offline.isEstablished = isEstablished;
}

/**
 * The blocks of a pool that the program cannot add to its choice, as merged prefixes: those that it has, and those with
 * an address that the pool keeps from allocation. The program's own allocator would not know of such an address.
 */
export function unchoosableBlocks(state: NodeState, pool: Pool): readonly Cidr[] {
  const poolLayout = bookPool(pool);
  const chosen = (state.offline?.chosen ?? []).filter((block) => block.pool === pool.name);
  const prefixes = [
    ...chosen.map(({ prefix }) => prefixOf(prefix)),
    ...(poolLayout.excluded ?? []),
    ...withheldSpans(poolLayout).flatMap(prefixesOf),
    ...unusablePrefixes(state, pool.name),
  ];
  return mergePrefixes(
    prefixes.map((each) => enclosingPrefix(each, Math.min(each.length, pool.blockLength))),
  ).map(formatPrefix);
}

/** An open block of the pool that the program can add to its choice now, if there is one. */
export function findChoosableBlock(state: NodeState, pool: Pool): Piece | undefined {
  const unchosen = [...state.blocks.values()].filter(
    (each) =>
      each.pool === pool.name && each.phase === 'open' && !listsBlock(state.offline?.chosen, each),
  );
  if (unchosen.length === 0) return undefined;
  const ineligible = unchoosableBlocks(state, pool).map(prefixOf);
  const block = unchosen.find(({ prefix }) => hasUsableAddress(pool, prefix, ineligible));
  return block && { pool: block.pool, prefix: block.prefix };
}

const servingPhases: ReadonlySet<BlockPhase | undefined> = new Set([
  'found',
  'opening',
  'late',
  'open',
] as const);

/** The chosen blocks that the program may use: they are pinned, and this start has opened them. */
export function usableChosenBlocks(state: NodeState, env: Pick<Env, 'replica'>): readonly Piece[] {
  const pinned = pinnedBlocksOf(state, env);
  const isServing = ({ pool, prefix }: Piece): boolean =>
    servingPhases.has(state.blocks.get(blockKey(pool, prefix))?.phase);
  // Return the same list if possible, so that callers can reuse what they have derived from it.
  return pinned.every(isServing) ? pinned : pinned.filter(isServing);
}
