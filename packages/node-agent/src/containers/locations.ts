/** Where the run directory keeps an address, and for how long after its release. */

import type { Address } from '@hedgerow/core/address';
import { blockOf, bookPool, defaultRestMs } from '@hedgerow/core/internal/book';
import { defaultRunDir, type RunPlace, runPlace } from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AgentOptions } from '../contract/agent.ts';
import type { Host } from './host.ts';
import type { AddressInBlock } from './rundir/index.ts';

/** The paths of this boot's part of the run directory. */
export function runLocation({ options, bootId }: Pick<Host, 'options' | 'bootId'>): RunPlace {
  const place = runPlace(options.runDir ?? defaultRunDir, bootId);
  if (place === undefined) throw new Error('the agent runs without a boot id');
  return place;
}

/** The cooldown: the pool's if it sets one, otherwise the agent's. Milliseconds. */
export function effectiveCooldownMs(options: AgentOptions, pool?: Pool): number {
  return pool?.restMs ?? options.restMs ?? defaultRestMs;
}

/** Where the run directory keeps an address of the pool. */
export function addressLocation(pool: Pool, address: Address): AddressInBlock {
  return { pool: pool.name, block: blockOf(bookPool(pool), address), address };
}
