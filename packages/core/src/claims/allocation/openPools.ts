/** Reads pool definitions from the run directory. */
import { ok, type Result } from '../../result.ts';
import { poolFilePath, poolPath, type RunPlace } from '../layout/paths.ts';
import { listPools, maxPoolFileBytes, type OpenPool, parsePoolFile } from '../layout/poolFile.ts';
import type { AgentFile } from '../messages/agentFile.ts';
import { refuseNotStarted, startAgentAdvice } from '../messages/agentLiveness.ts';
import { fileProblem, type HostRefusal, ioProblem, refuseHost } from '../messages/host.ts';
import type { Files } from '../types.ts';

/**
 * Reads the named pools, and fails if one is missing. The code `not-started` means that the agent may still publish it.
 */
export function readPools(
  files: Files,
  place: RunPlace,
  names: readonly string[],
  agent: AgentFile | undefined,
): Result<readonly OpenPool[], HostRefusal> {
  const pools: OpenPool[] = [];
  for (const name of names) {
    const path = poolFilePath(place, name);
    const read = files.readText(path, maxPoolFileBytes);
    if (read === 'ENOENT' || read === 'ENOTDIR') return unknownPool(files, place, name, agent);
    if (typeof read === 'string') return ioProblem(`read ${path}`, read);
    const pool = parsePoolFile(read.text);
    if (!pool.ok) return fileProblem(pool.error);
    pools.push(pool.value);
  }
  return ok(pools);
}

/** One pool, or undefined if it cannot be read. */
export function readPool(files: Files, place: RunPlace, name: string): OpenPool | undefined {
  const read = readPools(files, place, [name], undefined);
  return read.ok ? read.value[0] : undefined;
}

/** The names of all pools that have a `pool.json`, without which nothing is allocated. */
export function openPoolNames(files: Files, place: RunPlace): readonly string[] {
  const poolNames = listPools(files, place);
  const known = typeof poolNames === 'string' ? [] : poolNames;
  return known.filter((pool) => files.lstat(poolFilePath(place, pool)) !== 'ENOENT');
}

/**
 * The refusal for a pool that the run directory lacks. If the agent has not been ready on this boot, it may still
 * publish the pool.
 */
function unknownPool(
  files: Files,
  place: RunPlace,
  name: string,
  agent: AgentFile | undefined,
): ReturnType<typeof refuseHost> {
  // An `agent.json` from an earlier boot is stale.
  if (agent !== undefined && `${place.root}/${agent.bootId}` !== place.boot)
    return refuseNotStarted();
  if (agent?.wasReady !== true) {
    const why = agent?.reasons.join('; ') || startAgentAdvice;
    return refuseHost('not-started', 'the agent has not been ready since it started', why);
  }
  const { isDurableOnly, reason = '' } = agent.pools[name] ?? {};
  if (isDurableOnly) return refuseHost('unknown-pool', `pool ${name} has durable=only`, reason);
  const isKnown =
    agent.pools[name] !== undefined || typeof files.lstat(poolPath(place, name)) !== 'string';
  if (isKnown) {
    const advice = `files were removed from ${place.root}: start the agent, which restores them, or wait a moment if it is running`;
    return refuseHost(
      'not-started',
      `the run directory no longer has the definition of pool ${name}`,
      advice,
    );
  }
  const poolNames = openPoolNames(files, place).join(', ') || 'none';
  return refuseHost(
    'unknown-pool',
    `there is no pool ${name}`,
    `pools of this cluster: ${poolNames}; \`hedgerow pool add\` adds one`,
  );
}
