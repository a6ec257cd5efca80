/** The table of pool properties, for the agent: its help texts, reports and schemas derive from it. */

export {
  countSpans,
  formatSpan,
  inSpans,
  parseSpan,
  prefixesOf,
  type Span,
  spanOf,
  withoutSpans,
} from '../address/spans.ts';
export { automaticIn, usableBlocks } from '../book/automatic.ts';
export { fittedBlockLength, largeBlockLength } from '../pool/blockSize.ts';
export { fixedKeys } from '../pool/propertySpec.ts';
export { findSetting, poolSettings, settingsHelp, splitSettings } from '../pool/settings.ts';
export { type PoolProperty, poolProperties, propertySchemas } from '../pool/table.ts';
