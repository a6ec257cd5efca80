/** Address ranges, for the Docker driver, which must not load the pool table and its schemas. */

export { formatSpan, listItems, parseSpan, spanOf, spansOverlap } from '../address/spans.ts';
