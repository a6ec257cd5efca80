/** Where pools meet networks of this host. */
import type { Pool } from '@hedgerow/core/pool';

/** A check that cannot run is a warning too. */
export async function hostWarnings(
  pools: readonly Pool[],
  areMigrating = false,
): Promise<readonly string[]> {
  const { hostRoutes, neighbourhood, overlapWarnings } = await import('../host/routes/index.ts');
  try {
    const migrating = areMigrating ? pools.map(({ name }) => name) : [];
    return overlapWarnings(pools, await neighbourhood(), await hostRoutes(), migrating);
  } catch (error) {
    return [
      `cannot check whether the pools overlap networks of this host: ${(error as Error).message}`,
    ];
  }
}
