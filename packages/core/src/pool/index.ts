/**
 * Pools: their properties, validation and syntax.
 * @module
 */

export { autoBlockLength } from './blockSize.ts';
export { durationText, parseDuration } from './duration.ts';
export { isRemnant } from './epochs.ts';
export { chainPools } from './fallbacks.ts';
export { namedRangesIn, withNamedRanges } from './namedRanges.ts';
export {
  checkPools,
  hasHostRanges,
  poolWarnings,
  refuseDurableOnlyMigration,
} from './pool.ts';
export {
  fixedKeys,
  parseNewPools,
  parsePoolSpec,
  parseProperties,
  parseRangePool,
  specifiesBlockLength,
} from './poolSpec.ts';
export { ownable, withOwnedExclusions, withProperties } from './properties.ts';
export {
  checkListLengths,
  findSetting,
  poolSettings,
  splitSettings,
} from './settings.ts';
export type { PoolProperty } from './table.ts';
export { poolProperties } from './table.ts';
export type { Pool, Properties, PropertyName } from './types.ts';
export { highestWatermarks } from './watermarks.ts';
export { servesZone } from './zones.ts';
