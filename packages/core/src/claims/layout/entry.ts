/**
 * The entry of an allocated address: a directory named after the address, with one symlink named after the claim.
 * Operations name the claim, so a delayed call cannot release a later allocation of the same address.
 *
 * A block may move from `blocks` to `draining` at any moment, so lookups search in that order. It can also move back,
 * as when a dispute ends, so they search `blocks` again at the end.
 */
import type { Address, Prefix } from '../../address/types.ts';
import type { FileError, Files } from '../types.ts';
import type { Attachment } from './attachment.ts';
import { queueRelease } from './changes.ts';
import { startCooldown } from './cooldown.ts';
import { type Area, addressPath, type RunPlace } from './paths.ts';
import type { ClaimRecord } from './record.ts';

/** The directories that hold blocks, in the order in which a block passes through them. */
export const blockAreas: readonly Area[] = ['blocks', 'draining'];

/**
 * The directories to search, in order, for an allocated address. `blocks` is searched twice, because the address's
 * block may move to `draining` or back during the search.
 */
export const lookupOrder: readonly Area[] = [...blockAreas, 'blocks'];

/** An address that a claim holds. */
export interface HeldAddress {
  readonly claim: string;
  readonly pool: string;
  readonly block: Prefix;
  readonly address: Address;
}

/** Finds which of the addresses in its record a claim has allocated. Undefined if it has none. */
export function findHeld(
  files: Files,
  place: RunPlace,
  claim: string,
  { pool, block, candidates }: Pick<ClaimRecord, 'pool' | 'block' | 'candidates'>,
): HeldAddress | undefined {
  for (const area of lookupOrder) {
    for (const address of candidates) {
      const path = `${addressPath(place, pool, area, block, address)}/${claim}`;
      if (typeof files.readlink(path) !== 'string') return { claim, pool, block, address };
    }
  }
  return undefined;
}

/** True if the claim's link still exists in the directory of its address. */
export function isHeld(files: Files, place: RunPlace, held: HeldAddress): boolean {
  return findHeld(files, place, held.claim, { ...held, candidates: [held.address] }) !== undefined;
}

/**
 * Releases an address: starts its cooldown, and removes the claim's link and then the address's directory. Idempotent.
 * `owner` is the attachment that had the address, or undefined to skip the cooldown.
 */
export function removeEntry(
  files: Files,
  place: RunPlace,
  held: HeldAddress,
  owner: Attachment | undefined,
): FileError {
  if (owner !== undefined) startCooldown(files, place, held.pool, held.address, owner);
  queueRelease(files, place, held);
  for (const area of lookupOrder) {
    const directory = addressPath(place, held.pool, area, held.block, held.address);
    const error = files.unlink(`${directory}/${held.claim}`);
    if (error === undefined) break;
    if (!isAbsent(error)) return error;
  }
  return removeEmptyEntry(files, place, held.pool, held.block, held.address);
}

/** Removes the directory of an address, unless a claim has that address. */
export function removeEmptyEntry(
  files: Files,
  place: RunPlace,
  pool: string,
  block: Prefix,
  address: Address,
): FileError {
  for (const area of blockAreas) {
    const error = files.rmdir(addressPath(place, pool, area, block, address));
    if (error !== undefined && !isAbsent(error) && !isNotEmptyError(error)) return error;
  }
  return undefined;
}

/** True for an errno that means that the path does not exist. */
export function isAbsent(error: unknown): error is 'ENOENT' | 'ENOTDIR' {
  return error === 'ENOENT' || error === 'ENOTDIR';
}

/** True for an errno that means that a directory is not empty. POSIX allows both. */
export function isNotEmptyError(error: FileError): boolean {
  return error === 'ENOTEMPTY' || error === 'EEXIST';
}
