/**
 * Closes the isolated pools on a host that cannot separate them from the other pools. The database keeps the obstacle, so that
 * a restart neither opens those pools nor interrupts a host that does separate them.
 */
import { isDeepStrictEqual } from 'node:util';
import { warningText } from '@hedgerow/core/internal/diagnostics';
import { type IsolationObstacle, storeIsolationObstacle } from './findings.ts';
import type { Host } from './host.ts';
import { isolationWarnings } from './status/warnings.ts';

/** Records why this host cannot write the rules between pools, or that it can. Plugins obey when this returns. */
export function setIsolationObstacle(host: Host, obstacle: IsolationObstacle | undefined): void {
  const { findings, log } = host;
  if (isDeepStrictEqual(obstacle, findings.isolationObstacle)) return;
  findings.setIsolationObstacle(obstacle);
  host.poolFiles.write();
  storeIsolationObstacle(host.state, log, obstacle);
  for (const each of isolationWarnings(host)) log.warn({ code: each.code }, warningText(each));
}
