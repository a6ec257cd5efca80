/** Changes to an existing pool, as people write them on a command line. */
import { prefixOf } from '../address/index.ts';
import { ok, type Result } from '../result.ts';
import { badPool, type PoolRefusal } from './pool.ts';
import { propertyProblem, withProperties } from './properties.ts';
import { parseSettings, splitSettings } from './settings.ts';
import { poolProperties } from './table.ts';
import type { Pool, Properties } from './types.ts';
import { watermarksProblem } from './watermarks.ts';

/** Keys of the properties that can change. `cooldown` is accepted as another name of `rest`. */
export const propertyKeys: readonly string[] = poolProperties.map(({ key }) => key);

/** Blocks that nodes own, and networks that containers see, follow from these. */
export const fixedKeys: readonly string[] = ['name', 'prefix', 'block', 'subnet'];

/**
 * Parses changes to this pool, each written as in `parsePoolSpec`. `exclude=` replaces all exclusions; `exclude+=CIDR` and
 * `exclude-=CIDR` edit the current ones. `KEY=default` unsets a property.
 */
export function parseProperties(
  pool: Pool,
  texts: readonly string[],
): Result<Properties, PoolRefusal> {
  const typed = splitSettings(texts);
  const fixed = typed.find(({ key }) => fixedKeys.includes(key.toLowerCase()));
  if (fixed !== undefined) {
    const instead =
      fixed.key.toLowerCase() === 'prefix'
        ? `to widen it, run "hedgerow pool grow ${pool.name} CIDR"`
        : 'add another pool instead';
    return badPool(
      pool.name,
      `${fixed.key} cannot change, because allocated blocks and running containers depend on it; ${instead}`,
    );
  }
  const parsed = parseSettings(typed, poolProperties, pool);
  if (!parsed.ok) return badPool(pool.name, parsed.error.message);
  const properties = parsed.value as Properties;
  const next = withProperties(pool, properties);
  const problem = propertyProblem(next, prefixOf(pool.prefix)) ?? watermarksProblem(next);
  return problem === undefined ? ok(properties) : badPool(pool.name, problem);
}
