/** Ranges of addresses that need not be prefixes, such as those of a pool's `range`. */

export type { Span } from './spans.ts';
export {
  countSpans,
  formatSpan,
  inSpans,
  parseSpan,
  prefixesOf,
  spanOf,
  spansOverlap,
  splitList,
  withoutSpans,
} from './spans.ts';
