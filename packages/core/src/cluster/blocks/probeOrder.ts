/** The space that containers wait for, which the hold-down probe takes first. It affects only the order of probes. */
import { prefixOf } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Piece } from '../contract/index.ts';
import { type NodeState, sliceOf, type Turn } from '../state/index.ts';

/** The most requests of other nodes that are remembered. */
const maxRequestedBlocks = 64;

/** Remembers that a container on another node has requested an address of this block. */
export function noteRequestedInHoldDown({ state }: Turn, block: Piece): void {
  const slice = sliceOf(state, 'blocks');
  const others = (slice.requestedInHoldDown ?? []).filter(
    ({ pool, prefix }) => pool !== block.pool || prefix !== block.prefix,
  );
  slice.requestedInHoldDown = [block, ...others].slice(0, maxRequestedBlocks);
}

/**
 * The parts of a pool that containers wait for, most specific first: the blocks of requested addresses, then the ranges
 * to which waiting containers on this node are restricted.
 */
export function prefixesToProbeFirst(state: NodeState, pool: Pool): readonly Prefix[] {
  const { requests, requestedInHoldDown = [], searches } = state;
  const localBlocks = [...requests.values()].map(({ pool, block }) => ({ pool, prefix: block }));
  const blocks = [...localBlocks, ...requestedInHoldDown].filter((each) => each.pool === pool.name);
  const ranges = [...searches.values()]
    .filter((search) => search.pool === pool.name && search.excluded.length > 0)
    .flatMap(({ excluded }) => usableBlocks(bookPool(pool), excluded.map(prefixOf)));
  return [...blocks.map(({ prefix }) => prefixOf(prefix)), ...ranges];
}
