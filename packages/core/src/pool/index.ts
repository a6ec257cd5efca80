/**
 * Pools: their properties, validation and syntax.
 * @module
 */

export { autoBlockLength } from './blockSize.ts';
export { durationText, parseDuration } from './duration.ts';
export { namedRangesIn, withNamedRanges } from './namedRanges.ts';
export {
  checkPools,
  hasHostRanges,
  hasLargeBlocks,
  type PoolRefusal,
  poolWarnings,
  refuseDurableOnlyMigration,
} from './pool.ts';
export {
  fixedKeys,
  parseNewPools,
  parsePoolSpec,
  parseProperties,
  parseRangePool,
  propertyKeys,
  specifiesBlockLength,
} from './poolSpec.ts';
export { ownable, withOwnedExclusions, withProperties } from './properties.ts';
export {
  checkListLengths,
  findSetting,
  poolSettings,
  settingsHelp,
  splitSettings,
} from './settings.ts';
export type { PoolProperty } from './table.ts';
export { poolProperties } from './table.ts';
export type { Pool, Properties, PropertyName } from './types.ts';
export { defaultWatermarks, highestWatermarks } from './watermarks.ts';
export { servesZone } from './zones.ts';
