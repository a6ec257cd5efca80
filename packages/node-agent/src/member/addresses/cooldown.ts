/** How long a released address stays unused. */
import { defaultRestMs } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AgentOptions } from '../../contract/agent.ts';

/** The cooldown: the pool's if it sets one, otherwise the agent's. Milliseconds. */
export function effectiveCooldownMs(options: AgentOptions, pool?: Pool): number {
  return pool?.restMs ?? options.restMs ?? defaultRestMs;
}
