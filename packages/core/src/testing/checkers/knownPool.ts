/** The pool of an address as one node knows it. */
import { covers, prefixOf } from '../../address/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Machine } from '../contract/index.ts';

/** `Space.poolOf` knows only the first pools, and calls what they grow into `spare`. */
export function knownPool(
  { replica, cluster: { space } }: Machine,
  address: number,
): Pool | undefined {
  const pools = replica?.pools.current;
  const first = pools?.get(space.poolOf(address >> 8));
  if (first !== undefined || pools === undefined) return first;
  const block = prefixOf(space.prefixOf(address >> 8));
  return [...pools.values()].find(({ prefix }) => covers(prefixOf(prefix), block));
}
