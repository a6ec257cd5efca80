/** Where pools meet networks of this host. */
import type { Pool } from '@hedgerow/core/pool';

/** None where nobody can tell. */
export async function hostWarnings(
  pools: readonly Pool[],
  areMigrating = false,
): Promise<readonly string[]> {
  const { hostRoutes, neighbourhood, overlapWarnings } = await import('../routes/index.ts');
  try {
    const migrating = areMigrating ? pools.map(({ name }) => name) : [];
    return overlapWarnings(pools, await neighbourhood(), await hostRoutes(), migrating);
  } catch {
    return [];
  }
}
