/** Reads the blocks and addresses in a run directory of release 0.1.0, and converts it to the current format. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix, prefixOf } from '@hedgerow/core/address';
import { defaultRestMs } from '@hedgerow/core/internal/book';
import {
  agentPath,
  areaPath,
  blockState,
  convertLayout1,
  layoutVersion,
  listEntries,
  parseBlockName,
  poolFilePath,
  type RunPlace,
  readLayoutVersion,
} from '@hedgerow/core/internal/claims';
import * as z from 'zod';
import { nodeFiles, rootProblem } from '../../containers/rundir/index.ts';
import type { NodeExport, PoolPrefix } from './nodeExport.ts';
import type { OldState } from './oldDatabase.ts';

/** The blocks and addresses that release 0.1.0 left in the run directory of this boot. */
export interface OldClaims {
  /** Blocks that are open, and closing ones with live addresses. */
  readonly blocks: readonly PoolPrefix[];
  readonly addresses: number;
}

const agentShape = z.object({
  member: z.string(),
  name: z.string(),
  bootId: z.string(),
  uptimeSeconds: z.number(),
  wasReady: z.boolean(),
  forgetRestMs: z.number(),
});
const poolFileShape = z.object({ restMs: z.number() });

/**
 * Reads the blocks and addresses in a run directory of release 0.1.0. Refuses a directory that does not show all live
 * addresses of this node. Code: `run-directory`.
 */
export function readOldClaims(
  runPaths: RunPlace,
  { stored, published }: OldState,
): Result<OldClaims> {
  const lostBlock = published.find(({ pool, prefix }) => {
    const state = blockState(nodeFiles, runPaths, pool, prefixOf(prefix));
    return state !== 'open' && state !== 'draining';
  });
  if (lostBlock !== undefined) {
    const why = `lacks the block ${lostBlock.prefix}, which the agent opened on this boot, so its live addresses are unknown`;
    return refuseUnusable(
      runPaths,
      why,
      'If it was removed, stop all containers and reboot the host.',
    );
  }
  if (!hasBootDirectory(runPaths)) return ok({ blocks: [], addresses: 0 });
  const problem = rootProblem(nodeFiles, runPaths.root);
  if (problem !== undefined)
    return refuse('run-directory', `The run directory ${runPaths.root} ${problem}`);
  const owner = readJson(agentPath(runPaths.root), agentShape)?.member;
  if (owner !== stored.member) {
    const why =
      owner === undefined ? 'has no readable agent.json' : `belongs to the member ${owner}`;
    return refuseUnusable(runPaths, why, 'An agent of 623671a rewrites that file when it starts.');
  }
  const entries = [...listEntries(nodeFiles, runPaths)].filter(({ claim }) => claim !== '');
  const blocks = entries.map(({ pool, block }) => ({ pool, prefix: formatPrefix(block) }));
  for (const { name: pool } of stored.pools) {
    const names = nodeFiles.readdir(areaPath(runPaths, pool, 'blocks'));
    if (typeof names === 'string')
      return refuseUnusable(runPaths, `cannot list the pool ${pool} (${names})`, '');
    for (const block of names.flatMap((name) => parseBlockName(name) ?? []))
      blocks.push({ pool, prefix: formatPrefix(block) });
  }
  const foreign = blocks.find(({ pool }) => !stored.pools.some(({ name }) => name === pool));
  if (foreign === undefined) return ok({ blocks, addresses: entries.length });
  const why = `has live addresses in ${foreign.prefix} of the pool ${foreign.pool}, which this cluster does not have`;
  return refuseUnusable(runPaths, why, 'Otherwise stop the containers that have them.');
}

/**
 * Converts the run directory, so that the current plugin allocates there and that of release 0.1.0 refuses. It may be
 * repeated. Code: `run-directory`.
 */
export function convertRunDirectory(runPaths: RunPlace, { pools }: NodeExport): Result<void> {
  const agent = readJson(agentPath(runPaths.root), agentShape);
  const isDone = readLayoutVersion(nodeFiles, runPaths.root) === layoutVersion;
  if (!hasBootDirectory(runPaths) || agent === undefined || isDone) return ok(undefined);
  const withCooldown = pools.map((pool) => {
    const file = readJson(poolFilePath(runPaths, pool.name), poolFileShape);
    return { pool, restMs: file?.restMs ?? defaultRestMs };
  });
  const error = convertLayout1(nodeFiles, runPaths, withCooldown, {
    ...agent,
    // Count from the old agent's last heartbeat, so that allocation stops when the old plugin would have stopped.
    confirmedSeconds: agent.uptimeSeconds,
    ready: false,
    reasons: ['this host is being imported from 623671a: finish with `hedgerow import 623671a`'],
    pools: {},
  });
  if (error === undefined) return ok(undefined);
  return refuse(
    'run-directory',
    `Cannot write to the run directory ${runPaths.boot}: ${error}. Repair that and run the command again.`,
  );
}

/** True if the run directory of this boot exists, which shows that an agent has run since the machine started. */
function hasBootDirectory(runPaths: RunPlace): boolean {
  return nodeFiles.lstat(runPaths.boot) !== 'ENOENT';
}

function readJson<T>(path: string, shape: z.ZodType<T>): T | undefined {
  const read = nodeFiles.readText(path, 65_536);
  try {
    return typeof read === 'string' ? undefined : shape.parse(JSON.parse(read.text));
  } catch {
    return undefined;
  }
}

function refuseUnusable({ root }: RunPlace, why: string, extraAdvice: string): Result<never> {
  const advice = `Specify the run directory of this host with --run. ${extraAdvice}`.trim();
  return refuse(
    'run-directory',
    `The run directory ${root} ${why}. Nothing was changed. ${advice}`,
  );
}
