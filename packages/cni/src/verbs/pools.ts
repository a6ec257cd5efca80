/** The pools that a configuration names, as the run directory has them. */
import {
  type AgentFile,
  type OpenPool,
  type RunPlace,
  readPools as readOpenPools,
} from '@hedgerow/core/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import type { PoolChoice } from '../contract/podPools.ts';
import type { Port } from '../port.ts';
import { inCni } from '../runDirectory.ts';

/**
 * Reads the chosen pools, and fails if one is missing. `whileStarting` is the error code to use if the agent is
 * starting, and may still write the missing pool's file.
 */
export function readPools(
  port: Port,
  place: RunPlace,
  choice: PoolChoice,
  agent: AgentFile | undefined,
  whileStarting: 'tryAgain' | 'notAvailable' = 'tryAgain',
): CniResult<readonly OpenPool[]> {
  const pools = readOpenPools(port.files, place, choice.pools, agent);
  if (pools.ok || pools.error.code !== 'unknown-pool')
    return inCni(pools, { 'not-started': whileStarting });
  const { message, advice } = pools.error;
  const who = choice.pod === undefined ? '' : `pod ${choice.pod}: `;
  return cniError('config', who + message, `${advice}; correct ${choice.by} or add the pool`);
}
