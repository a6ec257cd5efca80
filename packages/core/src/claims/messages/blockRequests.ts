/**
 * Block requests. A plugin that finds no free address leaves one in `wanted/`, which the agent watches and
 * empties.
 *
 * A directory named after the pool requests any address. A link `<pool>:<hash>` has as its target the requested address
 * or the network's exclusions, so that the agent opens a block that helps. A target that ends in `-free` rules out
 * addresses that are kept for names.
 */
import {
  bitsOf,
  enclosingPrefix,
  formatPrefix,
  mergePrefixes,
  parsePrefix,
} from '../../address/index.ts';
import type { Address, Cidr, Prefix } from '../../address/types.ts';
import { hashOf, isPoolName, type RunPlace, wantedPath } from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import type { FileError, FileErrorCode, Files } from '../types.ts';

/** The address that a waiting ADD needs. */
export interface SpaceRequest {
  readonly pool: string;
  /** Prefixes that the address must not be in. */
  readonly excluded?: readonly Cidr[];
  /** A specific address, as a /32 or /128 prefix. */
  readonly requested?: Cidr;
  /** True if the container has other pools to try, so the agent must not reuse an address that is kept for a name. */
  readonly isFreeOnly?: boolean;
}

/** A request found in `wanted/`, with the file name to pass to `clearWanted`. */
export interface ListedBlockRequest extends SpaceRequest {
  readonly name: string;
}

/** How often a block request is repeated, in case the agent has restarted and lost it. Milliseconds. */
export const renewRequestMs = 1_000;
/**
 * The shorter interval for repeating a block request, for blocks so small that other containers may use up a new one at
 * once.
 */
const smallBlockRenewMs = 100;

/** How often a request for a block of this pool is repeated. Milliseconds. */
export function renewIntervalMs({
  prefix,
  blockLength,
}: Pick<OpenPool, 'prefix' | 'blockLength'>): number {
  return bitsOf(prefix.family) - blockLength <= 4 ? smallBlockRenewMs : renewRequestMs;
}

/** How long an ADD waits for a new block before it takes an address in cooldown. Opening one usually takes a few ms. */
export const newBlockMs = 100;

/** The length limit of a link's target. If the exclusions do not fit, the largest prefixes are kept. */
const maxLinkTargetChars = 3_000;

const freeOnlySuffix = '-free';

/** The constraints of a block request. Only exclusions that overlap the pool matter. */
interface BlockRequestConstraints {
  readonly excluded?: readonly Prefix[];
  readonly requested?: Address | undefined;
  readonly isFreeOnly?: boolean | undefined;
}

/** Asks the agent for a block. If the request is still pending, renews it, which wakes the agent's watcher. */
export function askForBlock(
  files: Files,
  place: RunPlace,
  pool: string,
  more: BlockRequestConstraints = {},
): FileError {
  const target = formatLinkTarget(more);
  const path = `${wantedPath(place)}/${fileNameForTarget(pool, target)}`;
  if (target === '') {
    const error = files.mkdir(path);
    return error === 'EEXIST' ? files.touch(path) : error;
  }
  const error = files.symlink(target, path);
  if (error !== 'EEXIST') return error;
  files.unlink(path);
  return files.symlink(target, path);
}

/** The file name of a request in `wanted/`. Equal requests have the same name. */
export function requestFileName(pool: string, constraints: BlockRequestConstraints): string {
  return fileNameForTarget(pool, formatLinkTarget(constraints));
}

function fileNameForTarget(pool: string, target: string): string {
  return target === '' ? pool : `${pool}:${hashOf(target)}`;
}

function formatLinkTarget({
  excluded = [],
  requested,
  isFreeOnly,
}: BlockRequestConstraints): string {
  if (requested !== undefined) return formatRequested(requested);
  return excludedText(excluded) + (isFreeOnly ? freeOnlySuffix : '');
}

/** A hash of a request's exclusions, by which the plugin recognizes the agent's answer to it. */
export function exclusionsHash(excluded: readonly Prefix[]): string {
  return hashOf(excludedText(excluded));
}

function formatRequested(address: Address): string {
  return `=${formatPrefix(enclosingPrefix(address, bitsOf(address.family)))}`;
}

function excludedText(excluded: readonly Prefix[]): string {
  let text = '';
  // Merging adjacent prefixes shortens the list.
  for (const prefix of mergePrefixes(excluded).sort((a, b) => a.length - b.length)) {
    const next = `-${formatPrefix(prefix)}`;
    if (text.length + next.length > maxLinkTargetChars) break;
    text += next;
  }
  return text;
}

/** Lists the pending block requests. An unreadable one counts as a request for any address of its pool. */
export function readWanted(
  files: Files,
  place: RunPlace,
): readonly ListedBlockRequest[] | FileErrorCode {
  const names = files.readdir(wantedPath(place));
  if (typeof names === 'string') return names;
  return [...names].sort().flatMap((name) => {
    const pool = name.split(':', 1)[0] ?? '';
    if (!isPoolName(pool)) return [];
    const read = name === pool ? undefined : files.readlink(`${wantedPath(place)}/${name}`);
    const target = read === undefined || typeof read === 'string' ? '' : read.target;
    const flags = target.endsWith(freeOnlySuffix) ? { isFreeOnly: true } : {};
    return [{ name, pool, ...parseLinkTarget(target), ...flags }];
  });
}

function parseLinkTarget(target: string): Omit<SpaceRequest, 'pool'> {
  const texts = target.slice(1).split('-');
  const prefixes = texts.flatMap((text) => {
    const parsed = parsePrefix(text);
    return parsed.ok ? [formatPrefix(parsed.value)] : [];
  });
  const [first] = prefixes;
  if (first === undefined) return {};
  return target.startsWith('=') ? { requested: first } : { excluded: prefixes };
}

/** Removes a block request. Call it before looking for space, so that a request made meanwhile is not lost. */
export function clearWanted(files: Files, place: RunPlace, name: string): FileError {
  const path = `${wantedPath(place)}/${name}`;
  const error = name.includes(':') ? files.unlink(path) : files.rmdir(path);
  return error === 'ENOENT' ? undefined : error;
}

/** A request for one address from one pool. */
export interface PoolRequest {
  readonly pool: OpenPool;
  /** Addresses that this network must not allocate. */
  readonly excluded: readonly Prefix[];
  /** Allocate exactly this address, or fail. The caller must have checked that the network may use it. */
  readonly requested?: Address;
  /** Requests for the pools to try, in order, if this one has no free address. */
  readonly fallbacks?: readonly PoolRequest[];
  /**
   * True if the ADD must not get an address that is kept for another sticky name. `attach` sets it while it has other
   * pools to try.
   */
  readonly isFreeOnly?: boolean;
  /**
   * True if `requested` is the container's sticky address, and is moving here from a reachable node without a
   * handover. The agent will wake the ADD.
   */
  readonly isMoving?: boolean;
}
