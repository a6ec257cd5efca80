/** Lists the contents of the run directory, for `addr ls`, GC and the agent. Changes nothing. */
import type { Address, Prefix } from '../../address/types.ts';
import type { FileErrorCode, Files } from '../types.ts';
import { namesIn } from './access.ts';
import {
  type Attachment,
  attachmentPath,
  durableNetwork,
  networkPath,
  parseOwnerText,
  recordPath,
} from './attachment.ts';
import { blockAreas, findHeld, type HeldAddress, isAbsent } from './entry.ts';
import {
  type Area,
  addressPath,
  areaPath,
  attachmentsPath,
  blockPath,
  isClaimId,
  parseAddressName,
  parseBlockName,
  poolsPath,
  type RunPlace,
} from './paths.ts';
import { type ClaimRecord, parseRecord } from './record.ts';

/** A claim of an attachment. `held` is absent if its ADD was interrupted or is still running. */
export interface ListedClaim {
  readonly claim: string;
  readonly record: ClaimRecord | undefined;
  readonly held: HeldAddress | undefined;
}

/** An attachment with its claims. */
export interface ListedAttachment {
  readonly attachment: Attachment;
  /** When a claim of this attachment was last made or undone: wall clock, milliseconds since the epoch. */
  readonly changedMs: number;
  readonly claims: readonly ListedClaim[];
}

/** An allocated address, as found in its block's directory. */
export interface ListedEntry {
  readonly pool: string;
  readonly area: Area;
  readonly block: Prefix;
  readonly address: Address;
  readonly claim: string;
}

/** Attachments of one network, or of all; those that vanish meanwhile are left out. */
export function listAttachments(
  files: Files,
  place: RunPlace,
  network?: string,
): readonly ListedAttachment[] | FileErrorCode {
  const networks = network === undefined ? files.readdir(attachmentsPath(place)) : [network];
  if (typeof networks === 'string') return networks;
  const found: ListedAttachment[] = [];
  for (const name of networks) {
    const names = files.readdir(networkPath(place, name));
    if (typeof names === 'string') {
      if (isAbsent(names)) continue;
      return names;
    }
    for (const one of names) {
      const attachment = parseOwnerText(`${name}/${one}`);
      const listed = attachment && listAttachment(files, place, attachment);
      if (listed !== undefined) found.push(listed);
    }
  }
  return found;
}

/** Reads one attachment with its claims. Undefined if it does not exist. */
export function listAttachment(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
): ListedAttachment | undefined {
  const stat = files.lstat(attachmentPath(place, attachment));
  const claims = claimsOf(files, place, attachment);
  if (typeof stat === 'string' || typeof claims === 'string') return undefined;
  const listed = claims.map((claim) => listClaim(files, place, attachment, claim));
  return { attachment, changedMs: stat.mtimeMs, claims: listed };
}

/** The record of one claim, and the address that it holds. */
export function listClaim(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  claim: string,
): ListedClaim {
  const read = files.readlink(recordPath(place, attachment, claim));
  const record = typeof read === 'string' ? undefined : parseRecord(read.target);
  return { claim, record, held: record && findHeld(files, place, claim, record) };
}

/**
 * Lists all address entries by walking the blocks. An empty address directory, left by an interrupted undo, has the
 * claim ''. Skips directories that vanish meanwhile.
 */
export function* listEntries(files: Files, place: RunPlace): Generator<ListedEntry, void> {
  for (const pool of namesIn(files, poolsPath(place))) {
    for (const area of blockAreas) {
      const path = areaPath(place, pool, area);
      for (const name of namesIn(files, path)) {
        const block = parseBlockName(name);
        if (block !== undefined) yield* entriesOf(files, place, { pool, area, block });
      }
    }
  }
}

function* entriesOf(
  files: Files,
  place: RunPlace,
  location: Pick<ListedEntry, 'pool' | 'area' | 'block'>,
): Generator<ListedEntry, void> {
  const path = blockPath(place, location.pool, location.area, location.block);
  for (const name of namesIn(files, path)) {
    const address = parseAddressName(name);
    const claims = address === undefined ? 'ENOENT' : files.readdir(`${path}/${name}`);
    if (address === undefined || typeof claims === 'string') continue;
    if (claims.length === 0) yield { ...location, address, claim: '' };
    for (const claim of claims.filter(isClaimId)) yield { ...location, address, claim };
  }
}

/** Reads which attachment has this allocated address. Undefined if the claim's link is gone or names no attachment. */
export function ownerOf(files: Files, place: RunPlace, entry: ListedEntry): Attachment | undefined {
  const { pool, area, block, address, claim } = entry;
  const read = files.readlink(`${addressPath(place, pool, area, block, address)}/${claim}`);
  return typeof read === 'string' ? undefined : parseOwnerText(read.target);
}

/** True if the entry's claim record is missing, because a process was killed or the record was deleted. */
export function hasNoRecord(files: Files, place: RunPlace, entry: ListedEntry): boolean {
  const owner = entry.claim === '' ? undefined : ownerOf(files, place, entry);
  // A durable allocation needs no claim record, because the register records it.
  if (owner?.network === durableNetwork) return false;
  return owner !== undefined && isAbsent(files.lstat(recordPath(place, owner, entry.claim)));
}

/** The attachment that has this address on this node, and its claim id. */
export function holderAt(
  files: Files,
  place: RunPlace,
  { pool, block, address }: Pick<ListedEntry, 'pool' | 'block' | 'address'>,
): { readonly attachment: Attachment; readonly claim: string } | undefined {
  for (const area of blockAreas) {
    const names = namesIn(files, addressPath(place, pool, area, block, address));
    for (const claim of names.filter(isClaimId)) {
      const attachment = ownerOf(files, place, { pool, area, block, address, claim });
      if (attachment !== undefined) return { attachment, claim };
    }
  }
  return undefined;
}

/** Lists the claims of an attachment, including unfinished ones. The list is empty if the attachment does not exist. */
export function claimsOf(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
): readonly string[] | FileErrorCode {
  const names = listAttachmentFiles(files, place, attachment);
  return typeof names === 'string' ? names : parseClaimIds(names);
}

export function listAttachmentFiles(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
): readonly string[] | FileErrorCode {
  const names = files.readdir(attachmentPath(place, attachment));
  return isAbsent(names) ? [] : names;
}

export function parseClaimIds(names: readonly string[]): readonly string[] {
  const claims = names.map((name) => (name.endsWith('.new') ? name.slice(0, -4) : name));
  return [...new Set(claims)].filter(isClaimId);
}
