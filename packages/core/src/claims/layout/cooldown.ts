/**
 * The cooldown of a released address: a directory whose mtime is the release time, and a link that identifies the last
 * attachment. It gives stale neighbour table entries time to expire, and safety never depends on it. So an address in
 * cooldown is still allocated as a last resort, and its last attachment may have it back at once.
 */
import type { Address } from '../../address/types.ts';
import { isResting } from '../../book/index.ts';
import type { Files } from '../types.ts';
import { readLinkTarget } from './access.ts';
import { type Attachment, ownerText } from './attachment.ts';
import { cooldownPath, hashOf, poolPath, type RunPlace } from './paths.ts';

const ownerSuffix = '.of';

/** The remaining cooldown in milliseconds, or 0. It is 0 if `asker` had the address last. `wallMs`: wall clock. */
export function restLeft(
  files: Files,
  place: RunPlace,
  pool: { readonly name: string; readonly restMs: number },
  address: Address,
  wallMs: number,
  asker?: Attachment,
): number {
  if (pool.restMs === 0) return 0;
  const path = cooldownPath(place, pool.name, address);
  const stat = files.lstat(path);
  if (typeof stat === 'string' || !isResting(stat.mtimeMs, wallMs, pool.restMs)) return 0;
  if (asker && readLinkTarget(files, path + ownerSuffix) === hashOf(ownerText(asker))) return 0;
  return Math.max(1, pool.restMs - Math.max(0, wallMs - stat.mtimeMs));
}

/** Starts the cooldown of an address that `owner` had. */
export function startCooldown(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
  owner: Attachment,
): void {
  const path = cooldownPath(place, pool, address);
  if (files.mkdir(path) === 'EEXIST') files.touch(path);
  const target = hashOf(ownerText(owner));
  const error = files.symlink(target, path + ownerSuffix);
  if (error !== 'EEXIST') return;
  files.unlink(path + ownerSuffix);
  files.symlink(target, path + ownerSuffix);
}

/** Ends the cooldown of an address. */
export function endCooldown(files: Files, place: RunPlace, pool: string, address: Address): void {
  const path = cooldownPath(place, pool, address);
  files.unlink(path + ownerSuffix);
  files.rmdir(path);
}

/**
 * Removes the link that names an address's last attachment, if the address has no cooldown marker. A race between
 * `startCooldown` and `endCooldown` can leave such a link.
 */
export function removeOrphanedOwnerLink(
  files: Files,
  place: RunPlace,
  pool: string,
  name: string,
): void {
  if (!name.endsWith(ownerSuffix)) return;
  const path = `${poolPath(place, pool)}/resting/${name}`;
  if (files.lstat(path.slice(0, -ownerSuffix.length)) === 'ENOENT') files.unlink(path);
}
