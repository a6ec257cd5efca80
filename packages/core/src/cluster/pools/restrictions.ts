/**
 * The restrictions of pools that this node obeys before a majority has confirmed them. They only withhold addresses, so the node
 * behaves like one that has learned of a change before the others.
 */
import { formatPrefix, mergePrefixes, prefixOf } from '../../address/index.ts';
import type { PoolsByName } from '../../membership/index.ts';
import type { Pool } from '../../pool/types.ts';
import { must } from '../../result.ts';
import { formatSpan, parseSpan, prefixesOf, withoutSpans } from '../../spans/index.ts';
import type { Env, PoolRestriction } from '../contract/index.ts';

/** The last result for each set of restrictions. The reducer detects a change of the pools by their identity. */
const cache = new WeakMap<
  object,
  { readonly published: PoolsByName; readonly obeyed: PoolsByName }
>();

/** The current pools with this node's own restrictions. Returns the same object until either changes. */
export function obeyedPools({
  replica,
  restrictions,
}: Pick<Env, 'replica' | 'restrictions'>): PoolsByName {
  const published = replica.pools.current;
  if (restrictions === undefined || restrictions.size === 0) return published;
  const cached = cache.get(restrictions);
  if (cached?.published === published) return cached.obeyed;
  const obeyed = new Map(published);
  for (const [name, pool] of published) {
    const restriction = restrictions.get(name);
    if (restriction !== undefined) obeyed.set(name, restrict(pool, restriction));
  }
  cache.set(restrictions, { published, obeyed });
  return obeyed;
}

function restrict(pool: Pool, restriction: PoolRestriction): Pool {
  const spansOf = (items: readonly string[] = []) => items.map((item) => must(parseSpan(item)));
  const excluded = spansOf(restriction.exclude).flatMap(prefixesOf);
  const statics = withoutSpans(spansOf(restriction.static), spansOf(pool.static));
  return {
    ...pool,
    ...(excluded.length > 0 && {
      exclude: mergePrefixes([...(pool.exclude ?? []).map(prefixOf), ...excluded]).map(
        formatPrefix,
      ),
    }),
    ...(statics.length > 0 && { static: [...(pool.static ?? []), ...statics.map(formatSpan)] }),
    ...(restriction.disabled && { disabled: true }),
  };
}
