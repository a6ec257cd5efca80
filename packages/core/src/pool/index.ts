/**
 * Pools: their properties, validation and syntax.
 * @module
 */
export { durationText, parseDuration } from './duration.ts';
export { checkPools, type PoolRefusal, poolWarnings } from './pool.ts';
export { parsePoolSpec, parseProperties, propertyKeys } from './poolSpec.ts';
export { ownable, withProperties } from './properties.ts';
export type { Pool, Properties, PropertyName } from './types.ts';
export { defaultWatermarks, highestWatermarks } from './watermarks.ts';
