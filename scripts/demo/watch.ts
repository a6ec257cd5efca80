// Prints how blocks spread, a line whenever the map of a node changed.

import { setTimeout as sleep } from 'node:timers/promises';
import { mapLine } from '../../packages/node-agent/src/cli/text/mapText.ts';
import type { MapReport } from '../../packages/node-agent/src/contract/status.ts';
import type { Node } from './cluster.ts';
import { colour, line } from './say.ts';

const calmMs = 600;
/** A machine that is busy with other things takes its time. */
const patienceMs = 120_000;

/** Watches until so many members own parts and the map has been the same for a while. */
export async function watchMap(node: Node, pool: string, owners: number): Promise<void> {
  const started = performance.now();
  let shown = '';
  let changedAt = started;
  for (;;) {
    const report = await node.agent.ask<MapReport>(`/v1/map?pool=${pool}`);
    const now = performance.now();
    const [found] = report.pools;
    const cells = found === undefined ? '' : mapLine(report, found, { colour });
    if (cells !== shown) {
      line(`+${((now - started) / 1000).toFixed(2)} s  ${cells}`);
      shown = cells;
      changedAt = now;
    }
    if (found?.shares.length === owners && now - changedAt > calmMs) return;
    if (now - started > patienceMs) throw new Error('the blocks did not spread within two minutes');
    await sleep(20);
  }
}
