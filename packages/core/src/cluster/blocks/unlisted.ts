/**
 * Compares the run directory with the register, as a defence against bugs and against other programs that change the
 * directory.
 *
 * Guarantee: a block that is reported open closes in the same step, unless the register lists it as committed and the
 * node is not releasing it. A report that only predates a request to close raises no alarm.
 */
import { alarm } from '../../diagnostics/index.ts';
import type { BlockUsage } from '../contract/index.ts';
import { type BlockPhase, blockKey, estateOf, raiseAlarm, type Turn } from '../state/index.ts';
import { closeBlock } from './close.ts';
import { committedKeys, recordFoundBlocks } from './unowned.ts';

/** In these phases the node has already told the run directory to close the block. */
const closingPhases: ReadonlySet<BlockPhase | undefined> = new Set(['closed', 'lost', 'borrowed']);

/** Closes each open block that the register does not list. Its alarm stands until the block is withdrawn. */
export function closeUnlistedBlocks(turn: Turn, usages: readonly BlockUsage[]): void {
  const { state } = turn;
  // Skip the check until this start has booted, because the stored estate may be out of date. `closeUnownedBlocks` checks the blocks
  // once the register has been read.
  if (!state.booted) return;
  const committed = committedKeys(estateOf(state));
  for (const usage of usages) {
    const { pool, prefix, isOpen } = usage;
    const key = blockKey(pool, prefix);
    const phase = state.blocks.get(key)?.phase;
    if (!isOpen || closingPhases.has(phase)) continue;
    if (committed.has(key) && phase !== 'withdrawn') continue;
    recordFoundBlocks(turn, [usage]);
    closeBlock(turn, 'foreign', pool, prefix);
    raiseAlarm(turn, key, alarm('strays', 'block-unlisted', { pool, prefix }));
  }
}
