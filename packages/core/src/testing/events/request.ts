/** A container that requests one address. */
import { formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import { blockKey } from '../../cluster/state/index.ts';
import type { Machine } from '../contract/index.ts';

/** The plugin's wait, and the time between two of its requests. Milliseconds. */
const waitMs = 5_000;
const againMs = 200;

/** Repeats the request until the address's block is open on the node, or the wait is over. It claims nothing. */
export function waitForAddress(node: Machine, name: string, requested: Cidr): void {
  const { cluster } = node;
  const untilMs = cluster.nowMs + waitMs;
  const ask = (): void => {
    const pool = node.state?.pools.get(name);
    if (pool === undefined || cluster.nowMs >= untilMs) return;
    const block = formatPrefix(blockOf(bookPool(pool), prefixOf(requested)));
    if (node.state?.blocks.get(blockKey(name, block))?.phase === 'open') return;
    node.take({ type: 'wanted', pool: name, requested });
    cluster.after(againMs, ask);
  };
  ask();
}
