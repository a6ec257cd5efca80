/** Where the run directory keeps an address. */

import type { Address } from '@hedgerow/core/address';
import { blockOf, bookPool } from '@hedgerow/core/internal/book';
import { defaultRunDir, type RunPlace, runPlace } from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Host } from './host.ts';
import type { AddressInBlock } from './rundir/index.ts';

/** The paths of this boot's part of the run directory. */
export function runLocation({ options, bootId }: Pick<Host, 'options' | 'bootId'>): RunPlace {
  const place = runPlace(options.runDir ?? defaultRunDir, bootId);
  if (place === undefined) throw new Error('the agent runs without a boot id');
  return place;
}

/** Where the run directory keeps an address of the pool. */
export function addressLocation(pool: Pool, address: Address): AddressInBlock {
  return { pool: pool.name, block: blockOf(bookPool(pool), address), address };
}
