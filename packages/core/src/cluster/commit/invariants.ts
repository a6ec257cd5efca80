/**
 * What is true of a node's estate before and after each change, checked in production too: a violation is our own bug,
 * and stopping is better than handing out an address twice.
 */
import { overlaps, prefixOf } from '../../address/index.ts';
import type { Estate } from '../../estate/index.ts';
import type { Refusal } from '../../result.ts';
import { blockKey, broken, estateOf, type NodeState } from '../state/index.ts';

/**
 * Throws when this node's estate is wrong as it is, or would be after a change. Which of the two it is says where to look:
 * wrong before, something broke it since the last write; wrong only after, this very change does.
 */
export function checkChange(state: NodeState, next: Estate): void {
  const before = problemOf(state, estateOf(state));
  if (before !== undefined) broken({ ...before, message: `before a change: ${before.message}` });
  const after = problemOf(state, next);
  if (after !== undefined) broken({ ...after, message: `after a change: ${after.message}` });
}

/** What is wrong with an estate, given the blocks in the run directory; undefined when nothing is. */
function problemOf(state: NodeState, estate: Estate): Refusal | undefined {
  if (estate.member !== state.member)
    return { code: 'S3', message: 'the estate of another member' };
  const committed = new Set<string>();
  let previous: Estate['holdings'][number] | undefined;
  for (const holding of estate.holdings) {
    const pool = state.pools.get(holding.pool);
    const prefix = prefixOf(holding.prefix);
    // One that was just added is not in the set yet, and one that lost against another never is: nothing opens there.
    if (pool === undefined) continue;
    // Likewise the addresses by which a pool has just grown. Plugins skip a block outside the prefix that they know.
    if (prefixOf(pool.prefix).family !== prefix.family) {
      return { code: 'S3', message: `${holding.prefix} is in no pool` };
    }
    if (prefix.length > pool.blockLength) {
      return { code: 'S3', message: `${holding.prefix} is less than a block` };
    }
    if (holding.use === 'committed') {
      if (prefix.length !== pool.blockLength) {
        return { code: 'S4', message: `${holding.prefix} is committed and not one block` };
      }
      committed.add(blockKey(holding.pool, holding.prefix));
    }
    if (previous?.pool === holding.pool && overlaps(prefixOf(previous.prefix), prefix)) {
      return { code: 'S3', message: `${previous.prefix} and ${holding.prefix} overlap` };
    }
    previous = holding;
  }
  for (const [key, { phase }] of state.blocks) {
    // Closed and lost blocks may be somebody else's, and take no new addresses. A found one is not judged yet.
    if (phase === 'closed' || phase === 'lost' || phase === 'found') continue;
    // A withdrawn one is gone from the run directory, and about to be released. A borrowed one is the holder's.
    if (phase === 'withdrawn' || phase === 'borrowed' || committed.has(key)) continue;
    return { code: 'S4', message: `${key} is in use and not committed` };
  }
  return undefined;
}
