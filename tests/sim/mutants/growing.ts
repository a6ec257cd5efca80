// Breakages of pools that grow.
import { type Mutant, mutant, withSituation } from './types.ts';

const growthFile = 'membership/pools.ts';

export const growthMutants: readonly Mutant[] = [
  mutant(
    'growOverOthers',
    'a pool grows without a look at the other pools',
    growthFile,
    '  return checkRemainingPools(pools.map((each) => (each === current ? grownPool : each)));',
    '  return { ok: true, value: pools.map((each) => (each === current ? grownPool : each)) };',
  ),
  mutant(
    'growFromEarlier',
    'a growth is carried out although the pool has grown since it was requested',
    growthFile,
    'current?.prefix !== grows ||',
    'current === undefined ||',
  ),
  mutant(
    'growOwnsAll',
    'a growth gives the whole wider prefix a new owner',
    'entries/poolAddition.ts',
    'subtract(prefixOf(pool.prefix), [prefixOf(grows)])',
    'subtract(prefixOf(pool.prefix), [])',
  ),
  mutant(
    'growFreesEnds',
    'a grown pool allocates its former network and broadcast addresses',
    growthFile,
    '  if (stillReserved.length === 0) return withGateway;',
    '  if (stillReserved.length >= 0) return withGateway;',
  ),
  mutant(
    'growMovesGateway',
    'the default gateway moves when a pool grows downwards',
    growthFile,
    'router === undefined ? pool :',
    'router !== undefined ? pool :',
  ),
].map((each) => withSituation('poolGrownInPartition', each));
