/** `--ipam-opt exclude=LIST`: addresses that one Docker network does not allocate. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Prefix, prefixOf } from '@hedgerow/core/address';
import {
  formatSpan,
  listItems,
  parseSpan,
  spanOf,
  spansOverlap,
} from '@hedgerow/core/internal/spans';
import type { OpenPoolInfo } from '../../allocator/index.ts';
import { type Said, textIn } from './said.ts';

/** The excluded ranges that touch `subnet`. Docker passes the same options for each subnet of a network, so items of other pools are skipped. */
export function excludedIn(
  options: Said,
  subnet: Prefix,
  pools: readonly OpenPoolInfo[],
): Result<readonly string[]> {
  const keys = Object.keys(options).filter((key) => /^exclu(de[sd]?|sions?)$/i.test(key));
  const excluded: string[] = [];
  for (const item of keys.flatMap((key) => listItems(textIn(options, key).trim()))) {
    const span = parseSpan(item);
    if (!span.ok) return refuse('bad-exclude', `--ipam-opt exclude: ${span.error.message}`);
    const touches = (prefix: Prefix): boolean => spansOverlap(span.value, spanOf(prefix));
    if (touches(subnet)) excluded.push(formatSpan(span.value));
    else if (!pools.some(({ prefix }) => touches(prefixOf(prefix))))
      return refuse('outside', `--ipam-opt exclude: ${item} is in no pool; correct or remove it`);
  }
  return ok(excluded);
}
