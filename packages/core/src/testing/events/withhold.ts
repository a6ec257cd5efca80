/** Other machines appear on addresses of a pool, and the agent of one node withholds those addresses. */
import { enclosingPrefix, formatPrefix, mergePrefixes, prefixOf } from '../../address/index.ts';
import type { FaultEvent } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/**
 * A node withholds between one address and four blocks, at the start of a holding, until the next such event or
 * restart.
 */
export const withholdEvent: FaultEvent = defineFault(
  'withhold',
  (cluster, [pick, holdingPick = 0, extraBits = 0, keepsEarlier = 0]) => {
    const node = nodeAt(cluster, pick);
    const holdings = node.state?.register.value.estate.holdings ?? [];
    const holding = holdings[holdingPick % holdings.length];
    const pool = holding && node.state?.pools.get(holding.pool);
    if (holding === undefined || pool === undefined) return undefined;
    const holdingPrefix = prefixOf(holding.prefix);
    const length = Math.max(holdingPrefix.length, pool.blockLength - 2 + extraBits);
    const foreignPrefix = enclosingPrefix(
      holdingPrefix,
      Math.min(length, holdingPrefix.family === 4 ? 32 : 128),
    );
    const earlierWithheld = keepsEarlier === 1 ? (node.state?.withheld?.get(pool.name) ?? []) : [];
    const prefixes = mergePrefixes([...earlierWithheld, foreignPrefix]).map(formatPrefix);
    node.take({ type: 'withheld', pool: pool.name, prefixes });
    return `${node.name} finds other machines on ${prefixes.join(', ')}`;
  },
);
