/** Address ranges, for the plugin and the Docker driver, which must not load the pool table and its schemas. */

export {
  formatSpan,
  parseSpan,
  prefixesOf,
  type Span,
  spanOf,
  spansOverlap,
  splitList,
} from '../address/spans.ts';
