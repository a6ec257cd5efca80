/** The host's directories, pools and routes. */

import { existsSync, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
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
} from '@hedgerow/core/claims';
import { usableBlocksOf } from '@hedgerow/core/internal/allocation';
import type { FencedPool } from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/pool';
import {
  hostRoutes,
  isBlockBridge,
  isPodBridge,
  neighbourhood,
  orphanedRouteWarnings,
  overlapWarnings,
  tableOf,
  withDriverBridges,
} from '../../host/network/index.ts';
import {
  nodeFiles,
  openBlockCheck,
  readBootId,
  readUptimeSeconds,
  rootProblem,
} from '../../rundir/index.ts';
import { namesIn } from '../../support/files.ts';
import type { DirectoryFacts, Facts } from './facts.ts';

/** Inspects a directory of the agent. `findProblem` finds further problems, and runs only if the current user owns it. */
export function aboutDirectory(
  path: string,
  findProblem: () => string | undefined,
): DirectoryFacts {
  const isThere = existsSync(path);
  if (!isThere) return { isThere, disk: diskOf(path) };
  const [owner, user] = [statSync(path).uid, process.geteuid?.() ?? 0];
  const problem =
    owner === user
      ? findProblem()
      : `${path} belongs to user ${owner}, and this is user ${user}: run this as that user`;
  return { isThere, disk: diskOf(path), ...(problem === undefined ? {} : { problem }) };
}

function diskOf(path: string): NonNullable<DirectoryFacts['disk']> {
  let there = path;
  while (!existsSync(there)) there = dirname(there);
  const { bavail, blocks, bsize, files, ffree } = statfsSync(there);
  // A total of 0 means no limit, as on file systems that create inodes on demand.
  const unlimited = Number.MAX_SAFE_INTEGER;
  return {
    ...(blocks === 0
      ? { freeBytes: unlimited }
      : { freeBytes: bavail * bsize, totalBytes: blocks * bsize }),
    ...(files === 0 ? { freeFiles: unlimited } : { freeFiles: ffree, totalFiles: files }),
  };
}

/** What is wrong with the run directory, beside its owner. */
export function runProblem(run: string): string | undefined {
  const problem = rootProblem(nodeFiles, run);
  if (problem !== undefined) return `the run directory ${run} ${problem}`;
  const place = runPlace(run, readBootId());
  if (place === undefined || !existsSync(place.boot)) return undefined;
  const error = tryWriting(nodeFiles, place);
  return error === undefined ? undefined : unwritableText(error);
}

/** The pools in the run directory of this boot. They remain while the agent is down. */
export function poolsIn(run: string): readonly FencedPool[] {
  const place = runPlace(run, readBootId());
  const names = place === undefined ? 'ENOENT' : listPools(nodeFiles, place);
  if (place === undefined || typeof names === 'string') return [];
  return names.flatMap((name) => {
    const read = nodeFiles.readText(poolFilePath(place, name), maxPoolFileBytes);
    if (typeof read === 'string' || !parsePoolFile(read.text).ok) return [];
    return [JSON.parse(read.text) as FencedPool];
  });
}

/** True if the plugin would refuse an ADD because the agent has not confirmed its blocks. */
export function isUnconfirmed(run: string): boolean {
  const agent = readAgentFile(nodeFiles, run);
  if (typeof agent === 'string' || !agent.ok) return false;
  return !usableBlocksOf({ bootId: readBootId, uptimeSeconds: readUptimeSeconds }, agent.value).ok;
}

/** True if the run directory has an open block of this boot, from which the plugin may allocate. */
export function canAllocate(run: string): boolean {
  const place = runPlace(run, readBootId());
  if (place === undefined || isUnconfirmed(run)) return false;
  return poolsIn(run).some(({ name }) => namesIn(areaPath(place, name, 'blocks')).length > 0);
}

/** Overlaps of the pools with this host's networks. Empty if those cannot be listed. */
export async function overlapsOf(
  pools: readonly FencedPool[],
  stateDir: string,
  run: string,
): Promise<Facts['overlaps']> {
  try {
    const near = await neighbourhood();
    const isOpen = openBlockCheck(run, readBootId());
    const networks = withDriverBridges(near.networks, stateDir).filter(
      (one) => !pools.some((pool) => isPodBridge(one, pool) || isBlockBridge(one, pool, isOpen)),
    );
    const migrating = pools.flatMap(({ name, fenced }) => (fenced === undefined ? [] : [name]));
    const overlaps = overlapWarnings(pools, { ...near, networks }, await hostRoutes(), migrating);
    // Warn of other clusters' routes only if the pools are known. Otherwise this cluster's own routes would be
    // reported.
    return pools.length === 0 ? overlaps : [...overlaps, ...(await orphanedRouteWarnings(pools))];
  } catch {
    return [];
  }
}

/** Counts the routes into these pools that Hedgerow agents have installed on this host. */
export async function routesHere(pools: readonly Pool[]): Promise<Facts['routes']> {
  try {
    return { count: (await tableOf(() => pools).list()).length };
  } catch (error) {
    return { count: 0, problem: (error as Error).message };
  }
}
