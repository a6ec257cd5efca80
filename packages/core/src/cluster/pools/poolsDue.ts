/** Pools change by the word of an authority, which comes with the set: here a node begins to act on it. */
import { sliceOf, type Turn } from '../state/index.ts';

/**
 * Takes the pools as the set has them. Called in every step: the word comes from others, from this very node, or lay on the
 * disk, and it ends with the authority that gave it.
 */
export function poolsDue(turn: Turn): void {
  const { state, env } = turn;
  const { current } = env.replica.pools;
  if (current === state.pools) return;
  const changed = [...current.values()].filter(
    (pool) => JSON.stringify(pool) !== JSON.stringify(state.pools.get(pool.name)),
  );
  sliceOf(state, 'pools').pools = current;
  if (changed.length === 0) return;
  turn.effects.push({ type: 'event', event: { type: 'pools', pools: changed } });
  turn.happens(turn, { type: 'pools' });
}
