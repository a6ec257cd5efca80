// Breakages of pools that grow.
import { type Mutant, mutant, shownIn } from './types.ts';

const growth = 'membership/pools.ts';

export const growing: readonly Mutant[] = [
  mutant(
    'growOverOthers',
    'a pool grows without a look at the other pools',
    growth,
    '  return checkPools(pools.map((each) => (each === now ? grown : each)));',
    '  return { ok: true, value: pools.map((each) => (each === now ? grown : each)) };',
  ),
  mutant(
    'growFromEarlier',
    'a growth is carried out although the pool has grown since it was requested',
    growth,
    'now?.prefix !== grows ||',
    'now === undefined ||',
  ),
  mutant(
    'growOwnsAll',
    'a growth gives the whole wider prefix a new owner',
    'entries/addition.ts',
    'subtract(prefixOf(pool.prefix), [prefixOf(grows)])',
    'subtract(prefixOf(pool.prefix), [])',
  ),
  mutant(
    'growFreesEnds',
    'a grown pool allocates its former network and broadcast addresses',
    growth,
    '  if (kept.length === 0) return pinned;',
    '  if (kept.length >= 0) return pinned;',
  ),
  mutant(
    'growMovesGateway',
    'the default gateway moves when a pool grows downwards',
    growth,
    'router === undefined ? pool :',
    'router !== undefined ? pool :',
  ),
].map((each) => shownIn('grownApart', each));
