/** The checkers' own test for the zones of a pool. It does not use the reducer's, which could be wrong. */
import type { Machine } from '../contract/index.ts';

/** True if the running node knows that the pool does not serve its zone. A pool that is being removed serves none. */
export function isOutsideZone({ state }: Machine, pool: string): boolean {
  if (state === undefined) return false;
  const { zone, isEnding = false } = state.pools.get(pool) ?? {};
  return isEnding || zone?.includes(state.startZone) === false;
}
