// Shows who owns which part of the pool, as each node has learned it from gossip.

import { formatPrefix, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import { singleLineMap } from '../../packages/node-agent/src/cli/text/mapText.ts';
import type { MapReport } from '../../packages/node-agent/src/contract/status.ts';
import { until } from '../../tests/support/until.ts';
import type { Node } from './cluster.ts';
import { colour, printLine } from './say.ts';

/** A node's view of the pool: for each block, the letter of its owner. */
export async function viewOf({ agent }: Node): Promise<string> {
  const report = await agent.ask<MapReport>('/v1/map');
  return report.pools.map((pool) => singleLineMap(report, pool, { colour })).join('');
}

/** Waits until these nodes have one view, in which each of them owns a range, and returns it. */
export function commonView(nodes: readonly Node[]): Promise<string> {
  return until('the nodes have the same view', async () => {
    const [first = '', ...others] = await Promise.all(nodes.map(viewOf));
    const hasAll = nodes.every(({ place }) => first.includes(place.name.charAt(0).toUpperCase()));
    return hasAll && others.every((view) => view === first) && first;
  });
}

/** Prints a view, aligned with the others. */
export function showView(label: string, view: string): void {
  printLine(`${label.padEnd(15)} ${view}`);
}

/** Prints the ranges that a node owns. */
export async function showRanges({ agent, place }: Node): Promise<void> {
  const holdings = (await agent.status()).pools.flatMap((pool) => pool.holdings);
  const ranges = mergePrefixes(holdings.map(({ prefix }) => prefixOf(prefix)));
  printLine(`${place.name} owns ${ranges.map(formatPrefix).join(', ')}`);
}
