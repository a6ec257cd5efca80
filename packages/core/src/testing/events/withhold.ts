/** Other machines appear on addresses of a pool, and the agent of one node withholds those addresses. */
import { enclosingPrefix, formatPrefix, mergePrefixes, prefixOf } from '../../address/index.ts';
import type { FaultEvent } from '../contract/index.ts';
import { fault } from './define.ts';
import { nodeAt } from './pick.ts';

/**
 * A node withholds between one address and four blocks, at the start of a holding, until the next such event or
 * restart.
 */
export const withhold: FaultEvent = fault(
  'withhold',
  (cluster, [pick, which = 0, longer = 0, adds = 0]) => {
    const node = nodeAt(cluster, pick);
    const holdings = node.state?.register.value.estate.holdings ?? [];
    const holding = holdings[which % holdings.length];
    const pool = holding && node.state?.pools.get(holding.pool);
    if (holding === undefined || pool === undefined) return undefined;
    const whole = prefixOf(holding.prefix);
    const length = Math.max(whole.length, pool.blockLength - 2 + longer);
    const used = enclosingPrefix(whole, Math.min(length, whole.family === 4 ? 32 : 128));
    const before = adds === 1 ? (node.state?.withheld?.get(pool.name) ?? []) : [];
    const prefixes = mergePrefixes([...before, used]).map(formatPrefix);
    node.take({ type: 'withheld', pool: pool.name, prefixes });
    return `${node.name} finds other machines on ${prefixes.join(', ')}`;
  },
);
