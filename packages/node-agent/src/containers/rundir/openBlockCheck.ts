/** Looks up open blocks in the run directory, which also works while the agent is down. */
import { existsSync } from 'node:fs';
import type { Prefix } from '@hedgerow/core/address';
import { blockPath, runPlace } from '@hedgerow/core/internal/claims';

/** Returns a function that checks whether a block is open on this boot. */
export function createOpenBlockCheck(
  runDir: string | undefined,
  bootId: string,
): (pool: string, block: Prefix) => boolean {
  const place = runDir === undefined ? undefined : runPlace(runDir, bootId);
  return (pool, block) =>
    place !== undefined && existsSync(blockPath(place, pool, 'blocks', block));
}
