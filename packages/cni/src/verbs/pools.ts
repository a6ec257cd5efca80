/** The pools that a configuration names, as the run directory has them. */
import {
  type AgentFile,
  type OpenPool,
  type RunPlace,
  readPools as readOpenPools,
} from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import type { PoolChoice } from '../contract/podPools.ts';
import type { Port } from '../port.ts';
import { toCniResult } from '../runDirectory.ts';

/**
 * Reads the chosen pools, and fails if one is missing. `startupCode` is the error code to use if the agent is
 * starting, and may still write the missing pool's file.
 */
export function readPools(
  port: Port,
  place: RunPlace,
  choice: PoolChoice,
  agent: AgentFile | undefined,
  startupCode: 'tryAgain' | 'notAvailable' = 'tryAgain',
): CniResult<readonly OpenPool[]> {
  const pools = readOpenPools(port.files, place, choice.pools, agent);
  if (pools.ok || pools.error.code !== 'unknown-pool')
    return toCniResult(pools, { 'not-started': startupCode });
  const { message, advice } = pools.error;
  const podLabel = choice.pod === undefined ? '' : `pod ${choice.pod}: `;
  return cniError(
    'config',
    podLabel + message,
    `${advice}; correct ${choice.setting} or add the pool`,
  );
}
