/**
 * The rest of a freed address: a directory whose mtime says when it was freed, and beside it a link that says by
 * whom. Best effort, against peers that still have the old neighbour in their tables; safety never depends on it. So
 * an address that rests is the last to be given, not one that is not given, and none rests for who had it.
 */
import type { Address } from '../../address/types.ts';
import { isResting } from '../../book/index.ts';
import type { Files } from '../types.ts';
import { targetOf } from './access.ts';
import { type Attachment, ownerText } from './attachment.ts';
import { hashOf, poolPath, type RunPlace, restingPath } from './paths.ts';

const ownerSuffix = '.of';

/**
 * Milliseconds until the address may be given again; 0 when it may. `wallMs`: wall clock. `asker`: an attachment whose
 * own former address does not rest.
 */
export function restLeft(
  files: Files,
  place: RunPlace,
  pool: { readonly name: string; readonly restMs: number },
  address: Address,
  wallMs: number,
  asker?: Attachment,
): number {
  if (pool.restMs === 0) return 0;
  const path = restingPath(place, pool.name, address);
  const stat = files.lstat(path);
  if (typeof stat === 'string' || !isResting(stat.mtimeMs, wallMs, pool.restMs)) return 0;
  if (asker && targetOf(files, path + ownerSuffix) === hashOf(ownerText(asker))) return 0;
  return Math.max(1, pool.restMs - Math.max(0, wallMs - stat.mtimeMs));
}

/** Begins the rest of an address that `owner` had. */
export function markResting(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
  owner: Attachment,
): void {
  const path = restingPath(place, pool, address);
  if (files.mkdir(path) === 'EEXIST') files.touch(path);
  const target = hashOf(ownerText(owner));
  const error = files.symlink(target, path + ownerSuffix);
  if (error !== 'EEXIST') return;
  files.unlink(path + ownerSuffix);
  files.symlink(target, path + ownerSuffix);
}

/** Ends the rest of an address. */
export function endRest(files: Files, place: RunPlace, pool: string, address: Address): void {
  const path = restingPath(place, pool, address);
  files.unlink(path + ownerSuffix);
  files.rmdir(path);
}

/** What `markResting` left of an address whose rest ended while somebody marked it again. */
export function removeStrayOwner(files: Files, place: RunPlace, pool: string, name: string): void {
  if (!name.endsWith(ownerSuffix)) return;
  const path = `${poolPath(place, pool)}/resting/${name}`;
  if (files.lstat(path.slice(0, -ownerSuffix.length)) === 'ENOENT') files.unlink(path);
}
