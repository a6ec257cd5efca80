/**
 * The claims of durable addresses. They are ordinary claims, so plugins of every version see the addresses as allocated. The register
 * decides which exist, and only the agent writes them.
 */

import { formatAddress, formatPrefix, prefixOf } from '../../address/index.ts';
import type { DurableBinding } from '../../estate/changes.ts';
import { claimOne } from '../allocation/claim.ts';
import { undoClaim } from '../allocation/undo.ts';
import { namesIn, unlessThere } from '../layout/access.ts';
import {
  type Attachment,
  attachmentPath,
  durableNetwork,
  onlyInterface,
  ownerText,
  recordPath,
} from '../layout/attachment.ts';
import { allocationLine, changesPath } from '../layout/changes.ts';
import { beAnswered, claimId, removeAttachment } from '../layout/ending.ts';
import type { HeldAddress } from '../layout/entry.ts';
import { holderAt, listAttachment } from '../layout/list.ts';
import { blockState } from '../layout/marks.ts';
import { addressName, type RunPlace } from '../layout/paths.ts';
import { namePod, podOf } from '../layout/podName.ts';
import { formatRecord } from '../layout/record.ts';
import { openNetwork } from '../layout/records.ts';
import type { FileError, Files } from '../types.ts';

interface Where {
  readonly files: Files;
  readonly place: RunPlace;
}

/** Identifies a name's allocation in one pool. */
export function durableId({ key, pool }: Pick<DurableBinding, 'key' | 'pool'>): string {
  return `${key}.${pool}`;
}

function attachmentOf(id: string): Attachment {
  return { network: durableNetwork, containerId: id, ifname: onlyInterface };
}

type Located = Omit<HeldAddress, 'claim'>;

/** The address of a durable allocation, with its pool and block. */
export function placeOfBinding({ pool, block: cidr, offset }: DurableBinding): Located {
  const block = prefixOf(cidr);
  const value = block.value + BigInt(`0x${offset}`);
  return { pool, block, address: { family: block.family, value } };
}

/** The address of a durable allocation, as a string. */
export function addressOf(binding: DurableBinding): string {
  return formatAddress(placeOfBinding(binding).address);
}

/**
 * Builds the register's form of a durable allocation from its key and address. It is the inverse of `placeOfBinding`.
 */
export function bindingAt(key: string, { pool, block, address }: Located): DurableBinding {
  const offset = (address.value - block.value).toString(16);
  return { pool, block: formatPrefix(block), key, offset };
}

/** Reads the address and the display name of a durable allocation from its claim in the run directory. */
export function readClaim({ files, place }: Where, id: string): [DurableBinding, string] | [] {
  const held = listAttachment(files, place, attachmentOf(id))?.claims.find((one) => one.held)?.held;
  const label = podOf(files, place, attachmentOf(id));
  return held && label ? [bindingAt(id.replace(/\..*/, ''), held), label] : [];
}

/**
 * The ADD id with which the agent restores a durable allocation's claim. It is the same at each attempt, so that an
 * interrupted attempt can be repeated.
 */
function addOf(binding: DurableBinding): string {
  return (
    binding.key.slice(0, 12).replace(/./g, (char) => char.charCodeAt(0).toString(16)) +
    placeOfBinding(binding).address.value.toString(16)
  );
}

/**
 * Finishes restoring the claim of a durable allocation: stores its display name, marks it as successful, and logs it.
 */
function completeClaim(
  { files, place }: Where,
  binding: DurableBinding,
  label: string | undefined,
): void {
  const attachment = attachmentOf(durableId(binding));
  const add = addOf(binding);
  if (label !== undefined) namePod(files, place, attachment, add, label);
  beAnswered(files, place, attachment);
  const held = { ...placeOfBinding(binding), claim: claimId(add, 0) };
  files.appendTimed?.(changesPath(place), allocationLine(held, attachment, label));
}

/** Empties the directory of a block that is not open yet. */
export function clearPrepared(files: Files, directory: string): void {
  for (const name of namesIn(files, directory)) {
    const path = `${directory}/${name}`;
    for (const claim of namesIn(files, path)) files.unlink(`${path}/${claim}`);
    files.rmdir(path);
  }
}

/** Writes a claim into the directory of a block that is not open yet, so that the block opens with it. */
export function prepareClaim(
  { files, place }: Where,
  directory: string,
  binding: DurableBinding,
  label: string | undefined,
): FileError {
  const { pool, block, address } = placeOfBinding(binding);
  const attachment = attachmentOf(durableId(binding));
  const claim = claimId(addOf(binding), 0);
  const record = formatRecord({ pool, block, candidates: [address], netns: '' });
  const entry = `${directory}/${addressName(address)}`;
  const error =
    openNetwork(files, place, durableNetwork) ??
    unlessThere(files.mkdir(attachmentPath(place, attachment))) ??
    unlessThere(files.symlink(record, recordPath(place, attachment, claim))) ??
    unlessThere(files.mkdir(entry)) ??
    unlessThere(files.symlink(ownerText(attachment), `${entry}/${claim}`));
  if (error === undefined) completeClaim({ files, place }, binding, label);
  return error;
}

/**
 * Claims a durable address if it is free. Returns true if no container has the address or can get it, because the
 * durable claim exists or the block is not open.
 */
export function secureClaim(
  { files, place }: Where,
  binding: DurableBinding,
  label: string | undefined,
): boolean {
  const at = placeOfBinding(binding);
  const attachment = attachmentOf(durableId(binding));
  const holder = holderAt(files, place, at);
  const isOwn = holder !== undefined && ownerText(holder.attachment) === ownerText(attachment);
  // Add the display name if it is missing: after a rollback, the database may have lacked it when the block opened.
  if (isOwn && label !== undefined && podOf(files, place, attachment) === undefined)
    namePod(files, place, attachment, addOf(binding), label);
  if (holder !== undefined) return isOwn;
  const state = blockState(files, place, at.pool, at.block);
  if (state === 'absent') return true;
  const claim = claimId(addOf(binding), 0);
  undoClaim(files, place, attachment, claim);
  const area = state === 'open' ? 'blocks' : 'draining';
  const context = { files, place, attachment, area, netns: '', newClaim: () => claim } as const;
  const { kind } = claimOne(context, at.pool, at.block, [at.address], () => false);
  if (kind === 'held') completeClaim({ files, place }, binding, label);
  return kind === 'held' || kind === 'withdrawn';
}

/**
 * Releases the claims of a durable allocation, except the one for the address in `current`. `former` is the allocation's
 * previous address, which is released even if its claim record was deleted.
 */
export function dropClaims(
  { files, place }: Where,
  id: string,
  current: DurableBinding | undefined,
  former: DurableBinding | undefined,
): FileError {
  const attachment = attachmentOf(id);
  const currentValue = current && placeOfBinding(current).address.value;
  let error: FileError;
  for (const { claim, held } of listAttachment(files, place, attachment)?.claims ?? []) {
    if (held === undefined || held.address.value !== currentValue)
      error ??= undoClaim(files, place, attachment, claim);
  }
  const at = former && placeOfBinding(former);
  const holder = at && at.address.value !== currentValue && holderAt(files, place, at);
  if (holder && ownerText(holder.attachment) === ownerText(attachment))
    error ??= undoClaim(files, place, attachment, holder.claim, {
      record: { ...at, candidates: [at.address] },
    });
  return error ?? removeAttachment(files, place, attachment);
}
