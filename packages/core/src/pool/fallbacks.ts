/** Groups the pools of a library call that names none, so that an added pool adds space instead of a further address. */
import { prefixOf } from '../address/index.ts';
import type { Pool } from './types.ts';

/**
 * Returns chains, each of which is a pool followed by its fallbacks. Each of `foundingPools` starts a chain. An added pool
 * ends the first chain of its family, or starts one if there is none. `pools` must list the added ones last.
 */
export function chainPools<Each extends Pick<Pool, 'name' | 'prefix'>>(
  pools: readonly Each[],
  foundingPools: readonly Pick<Pool, 'name'>[],
): readonly (readonly Each[])[] {
  const chains: Each[][] = [];
  for (const pool of pools) {
    const { family } = prefixOf(pool.prefix);
    const isOfFamily = ({ prefix }: Each): boolean => prefixOf(prefix).family === family;
    const chain = chains.find((each) => each.some(isOfFamily));
    const isAdded = !foundingPools.some(({ name }) => name === pool.name);
    if (isAdded && chain !== undefined) chain.push(pool);
    else chains.push([pool]);
  }
  return chains;
}
