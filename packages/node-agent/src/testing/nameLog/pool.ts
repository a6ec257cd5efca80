/** The main mix's pool with `durable=only`. */
import type { Pool } from '@hedgerow/core/internal/pool';

/** It has fewer addresses than there are devices, so it fills up, and a lost name soon causes a duplicate. */
export const devicePool: Pool = {
  name: 'devices',
  prefix: '10.200.0.0/29',
  blockLength: 30,
  subnet: 'pool',
  durable: 'only',
};

/** The names that the workload allocates. */
export const deviceNames: readonly string[] = Array.from({ length: 8 }, (_, at) => `device${at}`);
