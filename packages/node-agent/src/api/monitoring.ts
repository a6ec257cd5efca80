/** Serves the health checks together with the metrics. */
import { ok, type Result } from '@hedgerow/core';
import type { Agent } from '../contract/agent.ts';
import type { Log } from '../contract/log.ts';
import { version } from '../support/version.ts';
import { startHealth } from './health.ts';
import { createMetrics } from './metrics.ts';
import type { ApiServer } from './server.ts';

/** Listens on `host:port`, and collects metrics until the server is closed. Code: `http`. */
export async function startMonitoring(
  endpoint: string,
  agent: Agent,
  log?: Log,
): Promise<Result<ApiServer>> {
  const metrics = createMetrics(agent, version);
  let hasFailed = false;
  agent.on('failed', () => {
    hasFailed = true;
  });
  const health = await startHealth(endpoint, agent, metrics, () => hasFailed, log);
  if (!health.ok) {
    metrics.stop();
    return health;
  }
  return ok({
    close() {
      metrics.stop();
      return health.value.close();
    },
  });
}
