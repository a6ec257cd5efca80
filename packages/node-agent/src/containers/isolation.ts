/**
 * Closes the isolated pools on a host that cannot separate them from the other pools. The database keeps the obstacle, so that
 * a restart neither opens those pools nor interrupts a host that does separate them.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import { isUnisolated } from '../member/status/unavailable.ts';
import { type IsolationObstacle, storeIsolationObstacle } from './findings.ts';
import type { Host } from './host.ts';

/** Records why this host cannot write the rules between pools, or that it can. Plugins obey when this returns. */
export function setIsolationObstacle(host: Host, obstacle: IsolationObstacle | undefined): void {
  const { findings, log } = host;
  if (isDeepStrictEqual(obstacle, findings.isolationObstacle)) return;
  findings.setIsolationObstacle(obstacle);
  host.poolFiles.write();
  storeIsolationObstacle(host.state, log, obstacle);
  for (const each of isolationWarnings(host)) log.warn({ code: each.code }, warningText(each));
}

/** One warning for each pool that this host keeps closed. */
export function isolationWarnings({ pools, findings }: Host): readonly Condition[] {
  const { isolationObstacle: obstacle } = findings;
  return pools
    .filter((pool) => isUnisolated(pool, findings))
    .map(({ name: pool }) =>
      obstacle?.cause === 'no-rules'
        ? warning('unisolated', 'no-rules', { pool, detail: obstacle.detail })
        : warning('unisolated', 'unmanaged', { pool }),
    );
}
