/**
 * Tracks the removed pools whose routes may still be in the kernel.
 *
 * Guarantee: once a round has cleaned a removed pool's prefix, the agent leaves that prefix alone, also after a restart.
 * Another cluster on this host may use it by then.
 */
import type { Host } from '../../containers/host.ts';
import type { Outcome } from '../reconcile.ts';
import type { KernelState } from '../state.ts';

type Dependencies = Pick<Host, 'env' | 'state'>;

/** The note that counts the removals, from the first on, whose routes are gone. */
const noteName = 'cleaned pools';

/** Adds the prefixes of the removed pools that no round has cleaned yet. */
export function withRemovedPools(state: KernelState, node: Dependencies): KernelState {
  const { removals } = node.env.replica.pools;
  const uncleaned = removals.length === 0 ? [] : removals.slice(cleanedCount(node));
  if (uncleaned.length === 0) return state;
  return { ...state, removedPools: uncleaned.map(({ prefix }) => prefix) };
}

/** Records a round that has cleaned its removed pools. If the note cannot be stored, the next round tries again. */
export function recordCleanedPools(
  node: Dependencies,
  { removedPools = [], blackholes }: KernelState,
  { failures, refusedRoutes }: Outcome,
): void {
  if (removedPools.length === 0 || blackholes === undefined) return;
  if (
    refusedRoutes.length > 0 ||
    failures.routes !== undefined ||
    failures.blackholes !== undefined
  )
    return;
  node.state.store.putNotes({ [noteName]: String(cleanedCount(node) + removedPools.length) });
}

function cleanedCount({ state }: Dependencies): number {
  const note = state.store.note(noteName);
  return note.ok ? Number(note.value ?? 0) : 0;
}
