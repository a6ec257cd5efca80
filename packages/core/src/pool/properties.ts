/** Applies and checks the properties of a pool. `table.ts` defines them. */
import { type Prefix, prefixOf, subtract } from '../address/index.ts';
import { poolProperties } from './table.ts';
import type { Pool, Properties } from './types.ts';

/** Each is a piece of a register. */
const maxPieces = 256;

/** The pool with these properties instead of its own. */
export function withProperties(pool: Pool, properties: Properties): Pool {
  const said = Object.entries({ ...pool, ...properties }).filter(([, value]) => value !== null);
  return Object.fromEntries(said) as unknown as Pool;
}

/** The first problem with a property of this pool, or undefined. `prefix`: the pool's, checked before. */
export function propertyProblem(pool: Pool, prefix: Prefix): string | undefined {
  for (const property of poolProperties) {
    const value = pool[property.field];
    const problem = value === undefined ? undefined : property.problem(value, prefix, pool);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** What is wrong with the exclusions of a pool that is about to be made. Of a later one nothing is cut out. */
export function piecesProblem(pool: Pool): string | undefined {
  const pieces = ownable(pool).length;
  if (pieces <= maxPieces) return undefined;
  return `exclude splits the pool into ${pieces} fragments, and the limit is ${maxPieces}; exclude adjacent prefixes`;
}

/** The pool as it is made, without the blocks that are excluded whole: nobody could use them, so nobody owns them. */
export function ownable({ prefix, blockLength, exclude = [] }: Pool): readonly Prefix[] {
  return subtract(
    prefixOf(prefix),
    exclude.map(prefixOf).filter(({ length }) => length <= blockLength),
  );
}
