/** Applies and checks the properties of a pool. `table.ts` defines them. */
import { formatPrefix, type Prefix, prefixOf, subtract } from '../address/index.ts';
import { autoBlockLength, largeBlockLength } from './blockSize.ts';
import { poolProperties } from './table.ts';
import type { Pool, Properties, PropertyName } from './types.ts';
import { watermarksProblem } from './watermarks.ts';

/** Maximum prefixes into which exclusions may split a new pool. Each becomes a holding in a register. */
const maxFragments = 256;

/** The pool with these properties instead of its own. */
export function withProperties(pool: Pool, properties: Properties): Pool {
  const entries = Object.entries({ ...pool, ...properties }).filter(([, value]) => value !== null);
  return Object.fromEntries(entries) as unknown as Pool;
}

/** The properties that concern blocks or containers, which a `durable=only` pool does not have. */
const containerProperties: ReadonlySet<PropertyName> = new Set([
  'zone',
  'isolated',
  'restMs',
  'stickyMs',
  'quota',
  'lowFree',
  'highFree',
  'reserveBlocks',
]);

/** Explains why a `durable=only` pool cannot have this setting. */
export function containersOnlyMessage(setting: string): string {
  return `${setting} does not apply with durable=only, because such a pool has no blocks and no containers, and reuses a released address last; omit it`;
}

/** The first problem with a property of this pool, or undefined. `prefix` is the pool's validated prefix. */
export function propertyProblem(pool: Pool, prefix: Prefix): string | undefined {
  for (const property of poolProperties) {
    const value = pool[property.field];
    if (value === undefined) continue;
    if (pool.durable && containerProperties.has(property.field))
      return containersOnlyMessage(property.key);
    const problem = property.problem(value, prefix, pool);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** The first conflict between two properties of this pool, or undefined. */
export function propertyConflictProblem(pool: Pool): string | undefined {
  if (pool.isolated && pool.routes === 'none')
    return 'isolated=true cannot work with routes=none, because the hosts do not route the traffic of such a pool; omit one of them, and separate LANs on their router';
  return watermarksProblem(pool);
}

/** Reports exclusions that split a new pool into too many prefixes. Exclusions added later do not split ownership. */
export function fragmentationProblem(pool: Pool): string | undefined {
  const pieces = ownable(pool).length;
  if (pieces <= maxFragments) return undefined;
  return `exclude splits the pool into ${pieces} fragments, and the limit is ${maxFragments}; exclude adjacent prefixes`;
}

/**
 * Returns the prefixes of a new pool that get an owner. Wholly excluded blocks get none, because no node could use
 * them. If the pool has ranges or `ownsExcluded`, an exclusion smaller than `largeBlockLength` (normally /26 or /122)
 * still gets an owner. So do the addresses outside the ranges.
 */
export function ownable(pool: Pool): readonly Prefix[] {
  const { prefix, blockLength, exclude = [] } = pool;
  const ownsSmallExclusions = pool.ownsExcluded === true || pool.range !== undefined;
  const maxLength = ownsSmallExclusions
    ? Math.min(blockLength, largeBlockLength(pool))
    : blockLength;
  return subtract(
    prefixOf(prefix),
    exclude.map(prefixOf).filter(({ length }) => length <= maxLength),
  );
}

/**
 * Sets `ownsExcluded` on a new pool if its automatic block size would leave excluded blocks without an owner. Without
 * an owner, no node could use those blocks after their exclusion is lifted.
 */
export function withOwnedExclusions(pool: Pool): Pool {
  if (pool.exclude === undefined || pool.blockLength !== autoBlockLength(pool)) return pool;
  const withFlag: Pool = { ...pool, ownsExcluded: true };
  const ownableText = (each: Pool): string => ownable(each).map(formatPrefix).join();
  return ownableText(withFlag) === ownableText(pool) ? pool : withFlag;
}
