/** A leaving heir passes on the blocks that other members pin, because their hold-down may never end. */
import { prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { usableEstate } from '../blocks/index.ts';
import { blockKey, type Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';

/** Queues the grants of pinned blocks, which stay in hold-down. Call it only while no change of the estate is pending. */
export function grantPinnedBlocks(
  turn: Turn,
  recipientsOf: (pool: string) => readonly MemberId[],
): void {
  const { state } = turn;
  if (state.pinnedHoldDowns.size === 0) return;
  for (const { pool, prefix } of usableEstate(turn, 'transfer').holdings) {
    if (!state.pinnedHoldDowns.has(blockKey(pool, prefix))) continue;
    const [to] = recipientsOf(pool).toSorted();
    if (to === undefined) continue;
    const { length } = prefixOf(prefix);
    queueIntent(turn, { kind: 'grant', to, pool, length, minLeft: 0, prefix, rest: true });
  }
}
