/**
 * Sticky addresses, as for a pod of a StatefulSet or a Compose service. Before it answers, an ADD creates two links in
 * the pool's `kept/`: from the address to the name, and back. The next container of that name finds its address there.
 * Until the pool's sticky time has passed since the release, other containers take that address last.
 *
 * The links are only hints: the address is claimed by the usual rename. A wrong or missing link can cost a name its
 * address, but never causes a duplicate. DEL ignores names.
 */
import { contains } from '../../address/index.ts';
import type { Address } from '../../address/types.ts';
import { blockOf, isResting } from '../../book/index.ts';
import { namesIn, readLinkTarget } from '../layout/access.ts';
import type { Attachment } from '../layout/attachment.ts';
import { holderAt } from '../layout/list.ts';
import {
  addressName,
  cooldownPath,
  hashOf,
  parseAddressName,
  type RunPlace,
  stickyPath,
} from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import type { NameLookup, StickyNameLine } from '../messages/namesFile.ts';
import type { Files } from '../types.ts';

/** The hash, in hex digits, that identifies a sticky name within its network. */
export function nameKey({ network }: Attachment, name: string): string {
  return hashOf(`${network}/${name}`);
}

/** Keeps the address for the name with this key from now on, or for no name if `key` is undefined. */
export function bindSticky(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
  key: string | undefined,
): void {
  const text = addressName(address);
  files.unlink(stickyPath(place, pool, text));
  if (key === undefined) return;
  const oldAddress = parseAddressName(readLinkTarget(files, stickyPath(place, pool, key)) ?? '');
  if (oldAddress !== undefined) {
    if (readStickyKey(files, place, pool, oldAddress) === key)
      files.unlink(stickyPath(place, pool, addressName(oldAddress)));
    files.unlink(stickyPath(place, pool, key));
  }
  files.symlink(key, stickyPath(place, pool, text));
  files.symlink(text, stickyPath(place, pool, key));
}

/** The address that the sticky name `key` last had, unless a container with another name has had it since. */
export function readStickyAddress(
  files: Files,
  place: RunPlace,
  pool: Pick<OpenPool, 'name' | 'prefix'>,
  key: string,
): Address | undefined {
  const address = parseAddressName(readLinkTarget(files, stickyPath(place, pool.name, key)) ?? '');
  if (address === undefined || !contains(pool.prefix, address)) return undefined;
  return readStickyKey(files, place, pool.name, address) === key ? address : undefined;
}

/**
 * How many more milliseconds a released address is kept for a name other than `key`, or 0. `wallMs` is the wall clock.
 */
export function keptLeft(
  files: Files,
  place: RunPlace,
  pool: Pick<OpenPool, 'name' | 'stickyMs'>,
  address: Address,
  wallMs: number,
  key?: string,
): number {
  const { name, stickyMs = 0 } = pool;
  if (stickyMs === 0) return 0;
  const stat = files.lstat(cooldownPath(place, name, address));
  if (typeof stat === 'string' || !isResting(stat.mtimeMs, wallMs, stickyMs)) return 0;
  const owner = readStickyKey(files, place, name, address);
  if (owner === '' || owner === key) return 0;
  return Math.max(1, stickyMs - Math.max(0, wallMs - stat.mtimeMs));
}

interface NameContext {
  readonly files: Files;
  readonly place: RunPlace;
  readonly wallMs: () => number;
  readonly nameKey?: string;
}

/** True if the file at `path` changed after the agent last scanned `kept/` for its list of names. */
export function isNewerThanNameList(files: Files, path: string, { seenAtMs }: NameLookup): boolean {
  const stat = files.lstat(path);
  return typeof stat !== 'string' && stat.mtimeMs > seenAtMs;
}

/** How many more milliseconds the address in this line of the agent's list is kept for its name. */
export function bindingLeftMs(
  { untilMs }: StickyNameLine,
  { stickyMs = 0 }: OpenPool,
  wallMs: number,
): number {
  return untilMs === 0 ? stickyMs : Math.max(0, untilMs - wallMs);
}

/**
 * How many more milliseconds an address is kept for another name. Unlike `keptLeft`, it covers the names of all nodes.
 */
export function clusterStickyLeftMs(
  { files, place, wallMs, nameKey }: NameContext,
  pool: OpenPool,
  address: Address,
  names: NameLookup,
): number {
  if (isNewerThanNameList(files, cooldownPath(place, pool.name, address), names))
    return keptLeft(files, place, pool, address, wallMs(), nameKey);
  const line = names.findByAddress(address);
  return line === undefined || line.key === nameKey ? 0 : bindingLeftMs(line, pool, wallMs());
}

/** Removes the links of unallocated addresses that are no longer kept, and of names that have lost their address. */
export function* sweepStickyLinks(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  wallMs: number,
): Generator<void, void> {
  for (const name of namesIn(files, stickyPath(place, pool.name))) {
    yield;
    const address = parseAddressName(name);
    const isExpired =
      address === undefined
        ? readStickyAddress(files, place, pool, name) === undefined
        : isBindingExpired(files, place, pool, address, wallMs);
    if (isExpired) files.unlink(stickyPath(place, pool.name, name));
  }
}

function isBindingExpired(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
  wallMs: number,
): boolean {
  if (keptLeft(files, place, pool, address, wallMs) > 0) return false;
  const location = { pool: pool.name, block: blockOf(pool, address), address };
  return holderAt(files, place, location) === undefined;
}

/** The key of the name that an address is kept for, or ''. */
export function readStickyKey(
  files: Files,
  place: RunPlace,
  pool: string,
  address: Address,
): string {
  return readLinkTarget(files, stickyPath(place, pool, addressName(address))) ?? '';
}
