/** The table of pool properties, for the agent: its help texts, reports and schemas derive from it. */

export {
  countSpans,
  formatSpan,
  inSpans,
  parseSpan,
  prefixesOf,
  type Span,
  spanOf,
  spansOverlap,
  withoutSpans,
} from '../address/spans.ts';
export { countAllocatable } from '../book/allocatable.ts';
export {
  autoAllocatableSpans,
  rangeWarnings,
  usableBlocks,
  withheldSpans,
} from '../book/automatic.ts';
export { formatPoolFile } from '../claims/layout/poolFile.ts';
export { addedPrefixes } from '../entries/poolAddition.ts';
export { Pools } from '../membership/pools.ts';
export { autoBlockLength, largeBlockLength } from '../pool/blockSize.ts';
export { hasLargeBlocks, refuseDurableOnlyMigration } from '../pool/pool.ts';
export { fixedKeys, specifiesBlockLength } from '../pool/poolSpec.ts';
export { withOwnedExclusions } from '../pool/properties.ts';
export {
  checkListLengths,
  findSetting,
  poolSettings,
  settingsHelp,
  splitSettings,
} from '../pool/settings.ts';
export { type PoolProperty, poolProperties, propertySchemas } from '../pool/table.ts';
