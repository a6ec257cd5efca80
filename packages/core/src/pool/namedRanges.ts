/** The ranges that a host's configuration names, and how they change that host's view of a pool. */
import { covers, prefixOf } from '../address/index.ts';
import type { Cidr } from '../address/types.ts';
import { must } from '../result.ts';
import { formatSpan, parseSpan, spanOf, withoutSpans } from '../spans/spans.ts';
import { hasHostRanges } from './pool.ts';
import type { Pool } from './types.ts';

type PoolLayout = Pick<Pool, 'prefix' | 'blockLength' | 'subnet' | 'range' | 'static'>;

/** Those of `named` that are blocks of this pool. None if the pool gives hosts no ranges. */
export function namedRangesIn(pool: PoolLayout, named: readonly Cidr[] = []): readonly Cidr[] {
  if (named.length === 0 || !hasHostRanges(pool)) return [];
  return named.filter((each) => {
    const range = prefixOf(each);
    return range.length === pool.blockLength && covers(prefixOf(pool.prefix), range);
  });
}

/**
 * The pool as it applies on a host that names these ranges. A `static` area keeps whole blocks from other hosts, so the
 * host that names such a block allocates from it automatically. A static part of a block stays static.
 */
export function withNamedRanges<P extends PoolLayout>(
  pool: P,
  named: readonly Cidr[] | undefined,
): P {
  if (pool.static === undefined) return pool;
  const statics = pool.static.map((item) => must(parseSpan(item)));
  const claimed = namedRangesIn(pool, named)
    .map((range) => spanOf(prefixOf(range)))
    .filter((range) => withoutSpans([range], statics).length === 0);
  if (claimed.length === 0) return pool;
  const { static: _, ...rest } = pool;
  const remaining = withoutSpans(statics, claimed).map(formatSpan);
  return {
    ...(rest as P),
    ...(remaining.length > 0 && { static: remaining }),
    ...(pool.range && { range: [...pool.range, ...claimed.map(formatSpan)] }),
  };
}
