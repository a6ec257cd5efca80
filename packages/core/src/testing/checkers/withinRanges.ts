/** S14: automatic allocation obeys a pool's ranges and static area, and stops in a disabled pool. */
import { parseAddress } from '../../address/index.ts';
import { inSpans, parseSpan } from '../../address/spans.ts';
import { must } from '../../result.ts';
import type { Checker } from '../contract/index.ts';
import { isSecondPod } from './handedOver.ts';
import { knownPool } from './knownPool.ts';

/** Looks at each address when a container gets it. It reads the pool as written, and does not use the code that selects addresses. */
export function withinRanges(): Checker {
  return {
    invariant: 'S14',
    says: 'no node allocates automatically where it knows the pool to be disabled, static or outside its ranges',
    claimed(node, address, name) {
      if (isSecondPod(node, address, name)) return undefined;
      const pool = knownPool(node, address);
      if (pool === undefined || (pool.range ?? pool.static ?? pool.disabled) === undefined)
        return undefined;
      const text = node.cluster.space.textOf(address);
      const isIn = (items: readonly string[] = []): boolean =>
        inSpans(
          items.map((item) => must(parseSpan(item))),
          must(parseAddress(text)),
        );
      const known = `${node.name} allocates ${text}, although it knows that`;
      if (pool.disabled === true) return `${known} ${pool.name} is disabled`;
      if (isIn(pool.static)) return `${known} it is in the static area of ${pool.name}`;
      if (pool.range === undefined || isIn(pool.range)) return undefined;
      return `${known} ${pool.name} has only ${pool.range.join(', ')}`;
    },
  };
}
