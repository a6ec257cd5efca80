/** The host's run directory, pools and routes. */

import { existsSync } from 'node:fs';
import {
  areaPath,
  listPools,
  maxPoolFileBytes,
  parsePoolFile,
  poolFilePath,
  readAgentFile,
  runPlace,
  tryWriting,
  unwritableText,
  usableBlocksOf,
} from '@hedgerow/core/internal/claims';
import type { FencedPool } from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Facts } from '../../cli/doctor/facts.ts';
import { listDirectory } from '../../support/files.ts';
import { poolRouteTable } from '../../support/routeTable.ts';
import { withDriverBridges } from '../networks/bridges.ts';
import { readLocalNetwork } from '../networks/localNetwork.ts';
import { hostRoutes } from '../networks/networks.ts';
import { orphanedRouteWarnings } from '../networks/orphanedRoutes.ts';
import { foreignNetworks, overlapWarnings } from '../networks/overlaps.ts';
import {
  createOpenBlockCheck,
  nodeFiles,
  readBootId,
  readUptimeSeconds,
  rootProblem,
} from '../rundir/index.ts';

/** What is wrong with the run directory, beside its owner. */
export function runDirProblem(run: string): string | undefined {
  const problem = rootProblem(nodeFiles, run);
  if (problem !== undefined) return `the run directory ${run} ${problem}`;
  const runPaths = runPlace(run, readBootId());
  if (runPaths === undefined || !existsSync(runPaths.boot)) return undefined;
  const error = tryWriting(nodeFiles, runPaths);
  return error === undefined ? undefined : unwritableText(error);
}

/** The pools in the run directory of this boot. They remain while the agent is down. */
export function readRunDirPools(run: string): readonly FencedPool[] {
  const runPaths = runPlace(run, readBootId());
  const names = runPaths === undefined ? 'ENOENT' : listPools(nodeFiles, runPaths);
  if (runPaths === undefined || typeof names === 'string') return [];
  return names.flatMap((name) => {
    const read = nodeFiles.readText(poolFilePath(runPaths, name), maxPoolFileBytes);
    if (typeof read === 'string' || !parsePoolFile(read.text).ok) return [];
    return [JSON.parse(read.text) as FencedPool];
  });
}

/** True if the plugin would refuse an ADD because the agent has not confirmed its blocks. */
export function areBlocksUnconfirmed(run: string): boolean {
  const agent = readAgentFile(nodeFiles, run);
  if (typeof agent === 'string' || !agent.ok) return false;
  return !usableBlocksOf({ bootId: readBootId, uptimeSeconds: readUptimeSeconds }, agent.value).ok;
}

/** True if the run directory has an open block of this boot, from which the plugin may allocate. */
export function canAllocate(run: string): boolean {
  const runPaths = runPlace(run, readBootId());
  if (runPaths === undefined || areBlocksUnconfirmed(run)) return false;
  return readRunDirPools(run).some(
    ({ name }) => listDirectory(areaPath(runPaths, name, 'blocks')).length > 0,
  );
}

/** Overlaps of the pools with this host's networks. Empty if those cannot be listed. */
export async function hostOverlapWarnings(
  pools: readonly FencedPool[],
  stateDir: string,
  run: string,
): Promise<Facts['overlaps']> {
  try {
    const hostNetworks = await readLocalNetwork();
    const isOpen = createOpenBlockCheck(run, readBootId());
    const networks = foreignNetworks(
      withDriverBridges(hostNetworks.networks, stateDir),
      pools,
      isOpen,
    );
    const migrating = pools.flatMap(({ name, fenced }) => (fenced === undefined ? [] : [name]));
    const overlaps = overlapWarnings(
      pools,
      { ...hostNetworks, networks },
      await hostRoutes(),
      migrating,
    );
    // Warn of other clusters' routes only if the pools are known. Otherwise this cluster's own routes would be
    // reported.
    return pools.length === 0 ? overlaps : [...overlaps, ...(await orphanedRouteWarnings(pools))];
  } catch {
    return [];
  }
}

/** Counts the routes into these pools that Hedgerow agents have installed on this host. */
export async function countLocalRoutes(pools: readonly Pool[]): Promise<Facts['routes']> {
  try {
    return { count: (await poolRouteTable(() => pools).list()).length };
  } catch (error) {
    return { count: 0, problem: (error as Error).message };
  }
}
