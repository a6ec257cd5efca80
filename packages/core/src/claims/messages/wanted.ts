/**
 * Wishes: what a plugin that found nothing free leaves in `wanted/`, which the agent watches and takes away.
 *
 * A directory with the pool's name says that somebody waits for any address. A link `<pool>:<hash>` says more: its
 * target is the requested address, or the prefixes that the network excludes, so that no block is opened in vain. A target that ends in
 * `-free` rules out addresses that are kept for names; older agents ignore that word.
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

/** What somebody waits for. */
export interface SpaceWish {
  readonly pool: string;
  /** What it must not lie in. */
  readonly excluded?: readonly Cidr[];
  /** This one address, as a prefix that has no other. */
  readonly requested?: Cidr;
  /** The container has other pools to try, so the agent takes no kept address from its name. */
  readonly isFreeOnly?: boolean;
}

/** A wish as it lies there, with the name to take it away by. */
export interface FoundWish extends SpaceWish {
  readonly name: string;
}

/** A wish is renewed this often, in case that the agent restarted and forgot it. Milliseconds. */
export const renewWishMs = 1_000;
/** The same where a block has so few addresses that other containers may take all of one that arrives. */
const renewInTinyMs = 100;

/** How often a wish in this pool is renewed. Milliseconds. */
export function renewMsOf({
  prefix,
  blockLength,
}: Pick<OpenPool, 'prefix' | 'blockLength'>): number {
  return bitsOf(prefix.family) - blockLength <= 4 ? renewInTinyMs : renewWishMs;
}

/** So long an agent may take to open a block before an address is given that rests. It mostly takes a few milliseconds. */
export const newBlockMs = 100;

/** So much fits into the target of a link. Of more prefixes the largest are told. */
const maxTargetChars = 3_000;

const freeOnly = '-free';

/** What an ADD asks for beside an address. Of the excluded prefixes only those that lie in the pool say anything. */
interface AskedFor {
  readonly excluded?: readonly Prefix[];
  readonly requested?: Address | undefined;
  readonly isFreeOnly?: boolean | undefined;
}

/** Asks for a block. A wish that nobody has taken note of yet is renewed, which wakes the watcher. */
export function askForBlock(
  files: Files,
  place: RunPlace,
  pool: string,
  more: AskedFor = {},
): FileError {
  const target = targetOf(more);
  const path = `${wantedPath(place)}/${nameOf(pool, target)}`;
  if (target === '') {
    const error = files.mkdir(path);
    return error === 'EEXIST' ? files.touch(path) : error;
  }
  const error = files.symlink(target, path);
  if (error !== 'EEXIST') return error;
  files.unlink(path);
  return files.symlink(target, path);
}

/** The name of a wish in `wanted/`. Equal wishes have one name. */
export function wishName(pool: string, more: AskedFor): string {
  return nameOf(pool, targetOf(more));
}

function nameOf(pool: string, target: string): string {
  return target === '' ? pool : `${pool}:${hashOf(target)}`;
}

function targetOf({ excluded = [], requested, isFreeOnly }: AskedFor): string {
  if (requested !== undefined) return textOf(requested);
  return excludedText(excluded) + (isFreeOnly ? freeOnly : '');
}

/** A short name for what a wish excludes, the same in the plugin and in the agent. */
export function wishId(excluded: readonly Prefix[]): string {
  return hashOf(excludedText(excluded));
}

function textOf(address: Address): string {
  return `=${formatPrefix(enclosingPrefix(address, bitsOf(address.family)))}`;
}

function excludedText(excluded: readonly Prefix[]): string {
  let text = '';
  // Neighbours together say the same in fewer words.
  for (const prefix of mergePrefixes(excluded).sort((a, b) => a.length - b.length)) {
    const next = `-${formatPrefix(prefix)}`;
    if (text.length + next.length > maxTargetChars) break;
    text += next;
  }
  return text;
}

/** What somebody waits for. Wishes that cannot be read say that somebody waits for any address of the pool. */
export function readWanted(files: Files, place: RunPlace): readonly FoundWish[] | FileErrorCode {
  const names = files.readdir(wantedPath(place));
  if (typeof names === 'string') return names;
  return [...names].sort().flatMap((name) => {
    const pool = name.split(':', 1)[0] ?? '';
    if (!isPoolName(pool)) return [];
    const read = name === pool ? undefined : files.readlink(`${wantedPath(place)}/${name}`);
    const target = read === undefined || typeof read === 'string' ? '' : read.target;
    const only = target.endsWith(freeOnly) ? { isFreeOnly: true } : {};
    return [{ name, pool, ...parseTarget(target), ...only }];
  });
}

function parseTarget(target: string): Omit<SpaceWish, 'pool'> {
  const texts = target.slice(1).split('-');
  const prefixes = texts.flatMap((text) => {
    const parsed = parsePrefix(text);
    return parsed.ok ? [formatPrefix(parsed.value)] : [];
  });
  const [first] = prefixes;
  if (first === undefined) return {};
  return target.startsWith('=') ? { requested: first } : { excluded: prefixes };
}

/** Takes note of a wish. Do it before looking for space, so that a later wish is seen again. */
export function clearWanted(files: Files, place: RunPlace, name: string): FileError {
  const path = `${wantedPath(place)}/${name}`;
  const error = name.includes(':') ? files.unlink(path) : files.rmdir(path);
  return error === 'ENOENT' ? undefined : error;
}

/** What is wanted of one pool. */
export interface PoolWish {
  readonly pool: OpenPool;
  /** Addresses that this network must not give. */
  readonly excluded: readonly Prefix[];
  /** This address or none. Whether it may be given at all was checked before. */
  readonly requested?: Address;
  /** @deprecated Use a sticky pool and `stickyName`. This address if it is free on this node, even in its cooldown. */
  readonly preferred?: Address;
  /** Wishes for the pools that are used, in turn, when this one has no free address. */
  readonly fallbacks?: readonly PoolWish[];
  /** Set by `attach` while it has other pools to try: an address that is kept for a name will not do. */
  readonly isFreeOnly?: boolean;
  /** @internal `requested` follows the container's name from a reachable node, without a handover. The agent will wake the ADD. */
  readonly isMoving?: boolean;
}
