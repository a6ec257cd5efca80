/** The calls of an import to the agent. They read the pools and their migrations, and change the fence. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { covers, formatPrefix, overlaps, type Prefix, prefixOf } from '@hedgerow/core/address';
import { type RunPlace, runPlace } from '@hedgerow/core/internal/claims';
import { callAgent } from '../../api/index.ts';
import { readBootId } from '../../containers/rundir/index.ts';
import type { MigrationReport, MigrationStep } from '../../contract/migrations.ts';
import type { PoolReport } from '../../contract/pools.ts';
import type { ImportSite, PoolRange } from './types.ts';

/** The cluster as this node's agent knows it. */
export interface ClusterState {
  readonly pools: readonly PoolReport[];
  readonly migrations: readonly MigrationReport[];
  /** The number of members. */
  readonly members: number;
}

/** Asks the agent for the pools, their migrations and the member count. Codes: those of `callAgent`. */
export async function readCluster({ runDir }: ImportSite): Promise<Result<ClusterState>> {
  const pools = await callAgent(runDir, 'GET /v1/pools');
  if (!pools.ok) return pools;
  const migrations = await callAgent(runDir, 'GET /v1/migrations');
  if (!migrations.ok) return migrations;
  const all = await callAgent(runDir, 'GET /v1/members');
  if (!all.ok) return all;
  const members = all.value.filter(({ isGone }) => !isGone).length;
  return ok({ pools: pools.value, migrations: migrations.value, members });
}

/** Returns the location of the current boot's files in the run directory. Code: `io`. */
export function currentRunPaths({ runDir }: ImportSite): Result<RunPlace> {
  const runPaths = runPlace(runDir, readBootId());
  return runPaths
    ? ok(runPaths)
    : refuse('io', 'Cannot read the boot id of this machine: mount /proc.');
}

/** Has the agent run the migration steps in order, and stops at the first refusal. Each step can be repeated. */
export async function migrate(
  { runDir }: ImportSite,
  steps: readonly MigrationStep[],
): Promise<Result<void>> {
  for (const step of steps) {
    const result = await callAgent(runDir, 'POST /v1/migrations', step);
    if (!result.ok) return result;
  }
  return ok(undefined);
}

/** The latest migration of a pool, if it ever had one. */
export function migrationOf(cluster: ClusterState, pool: string): MigrationReport | undefined {
  return cluster.migrations.find((migration) => migration.pool === pool);
}

/** This node's stage in the open migration of a pool; undefined while none is open. */
export function ownMigrationStage(
  cluster: ClusterState,
  pool: string,
): MigrationReport['members'][number]['stage'] | undefined {
  const migration = migrationOf(cluster, pool);
  return migration?.state === 'open' ? migration.members[0]?.stage : undefined;
}

/** The addresses that stay fenced because they are in use on this node. */
export function locallyHeldAddresses({ migrations }: ClusterState): ReadonlySet<string> {
  return new Set(migrations.flatMap(({ members }) => members[0]?.held ?? []));
}

/** The parts of `space` that lie in pools, by pool. */
export function rangesByPool(
  { pools }: ClusterState,
  space: readonly Prefix[],
): readonly PoolRange[] {
  return pools.flatMap(({ name, prefix }) => {
    const poolPrefix = prefixOf(prefix);
    const range = space
      .filter((part) => overlaps(poolPrefix, part))
      .map((part) => formatPrefix(covers(poolPrefix, part) ? part : poolPrefix));
    return range.length === 0 ? [] : [{ pool: name, range }];
  });
}
