/** The checkers' own test for the zones of a pool. It does not use the reducer's, which could be wrong. */
import type { Machine } from '../contract/index.ts';

/** True if the running node knows that the pool does not serve its zone. */
export function isOutsideZone({ state }: Machine, pool: string): boolean {
  if (state === undefined) return false;
  return state.pools.get(pool)?.zone?.includes(state.startZone) === false;
}
