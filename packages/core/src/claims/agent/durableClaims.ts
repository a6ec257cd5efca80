/**
 * The claims of durable addresses. They are ordinary claims, so plugins of every version see the addresses as allocated. The register
 * decides which exist, and only the agent writes them.
 */

import { formatAddress, formatPrefix, prefixOf } from '../../address/index.ts';
import type { DurableBinding } from '../../estate/changes.ts';
import { claimFirstFreeCandidate } from '../allocation/claim.ts';
import { undoClaim } from '../allocation/undo.ts';
import { ignoreExists, namesIn } from '../layout/access.ts';
import { claimId, removeAttachment, writeAnsweredMarker } from '../layout/addOutcome.ts';
import {
  type Attachment,
  attachmentPath,
  durableNetwork,
  onlyInterface,
  ownerText,
  recordPath,
} from '../layout/attachment.ts';
import { blockState } from '../layout/blockMarkers.ts';
import { allocationLine, changesPath } from '../layout/changes.ts';
import type { HeldAddress } from '../layout/entry.ts';
import { holderAt, listAttachment } from '../layout/list.ts';
import { addressName, type RunPlace } from '../layout/paths.ts';
import { podOf, storePodName } from '../layout/podName.ts';
import { formatRecord } from '../layout/record.ts';
import { createNetworkDirectory } from '../layout/records.ts';
import type { FileError, Files } from '../types.ts';

interface RunDirContext {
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

type LocatedAddress = Omit<HeldAddress, 'claim'>;

/** The address of a durable allocation, with its pool and block. */
export function locateBinding({ pool, block: cidr, offset }: DurableBinding): LocatedAddress {
  const block = prefixOf(cidr);
  const value = block.value + BigInt(`0x${offset}`);
  return { pool, block, address: { family: block.family, value } };
}

/** The address of a durable allocation, as a string. */
export function addressOf(binding: DurableBinding): string {
  return formatAddress(locateBinding(binding).address);
}

/**
 * Builds the register's form of a durable allocation from its key and address. It is the inverse of `locateBinding`.
 */
export function buildBinding(
  key: string,
  { pool, block, address }: LocatedAddress,
): DurableBinding {
  const offset = (address.value - block.value).toString(16);
  return { pool, block: formatPrefix(block), key, offset };
}

/** Reads the address and the display name of a durable allocation from its claim in the run directory. */
export function readClaim(
  { files, place }: RunDirContext,
  id: string,
): [DurableBinding, string] | [] {
  const held = listAttachment(files, place, attachmentOf(id))?.claims.find((one) => one.held)?.held;
  const label = podOf(files, place, attachmentOf(id));
  return held && label ? [buildBinding(id.replace(/\..*/, ''), held), label] : [];
}

/**
 * The ADD id with which the agent restores a durable allocation's claim. It is the same at each attempt, so that an
 * interrupted attempt can be repeated.
 */
function addIdOf(binding: DurableBinding): string {
  return (
    binding.key.slice(0, 12).replace(/./g, (char) => char.charCodeAt(0).toString(16)) +
    locateBinding(binding).address.value.toString(16)
  );
}

/**
 * Finishes restoring the claim of a durable allocation: stores its display name, marks it as successful, and logs it.
 */
function finishRestoringClaim(
  { files, place }: RunDirContext,
  binding: DurableBinding,
  label: string | undefined,
): void {
  const attachment = attachmentOf(durableId(binding));
  const addId = addIdOf(binding);
  if (label !== undefined) storePodName(files, place, attachment, addId, label);
  writeAnsweredMarker(files, place, attachment);
  const held = { ...locateBinding(binding), claim: claimId(addId, 0) };
  files.appendTimed?.(changesPath(place), allocationLine(held, attachment, label));
}

/** Empties the directory of a block that is not open yet. */
export function clearPreparedBlock(files: Files, directory: string): void {
  for (const name of namesIn(files, directory)) {
    const path = `${directory}/${name}`;
    for (const claim of namesIn(files, path)) files.unlink(`${path}/${claim}`);
    files.rmdir(path);
  }
}

/** Writes a claim into the directory of a block that is not open yet, so that the block opens with it. */
export function prepareClaim(
  { files, place }: RunDirContext,
  directory: string,
  binding: DurableBinding,
  label: string | undefined,
): FileError {
  const { pool, block, address } = locateBinding(binding);
  const attachment = attachmentOf(durableId(binding));
  const claim = claimId(addIdOf(binding), 0);
  const record = formatRecord({ pool, block, candidates: [address], netns: '' });
  const entry = `${directory}/${addressName(address)}`;
  const error =
    createNetworkDirectory(files, place, durableNetwork) ??
    ignoreExists(files.mkdir(attachmentPath(place, attachment))) ??
    ignoreExists(files.symlink(record, recordPath(place, attachment, claim))) ??
    ignoreExists(files.mkdir(entry)) ??
    ignoreExists(files.symlink(ownerText(attachment), `${entry}/${claim}`));
  if (error === undefined) finishRestoringClaim({ files, place }, binding, label);
  return error;
}

/**
 * Claims a durable address if it is free. Returns true if no container has the address or can get it, because the
 * durable claim exists or the block is not open.
 */
export function ensureClaim(
  { files, place }: RunDirContext,
  binding: DurableBinding,
  label: string | undefined,
): boolean {
  const location = locateBinding(binding);
  const attachment = attachmentOf(durableId(binding));
  const holder = holderAt(files, place, location);
  const isOwn = holder !== undefined && ownerText(holder.attachment) === ownerText(attachment);
  // Add the display name if it is missing: after a rollback, the database may have lacked it when the block opened.
  if (isOwn && label !== undefined && podOf(files, place, attachment) === undefined)
    storePodName(files, place, attachment, addIdOf(binding), label);
  if (holder !== undefined) return isOwn;
  const state = blockState(files, place, location.pool, location.block);
  if (state === 'absent') return true;
  const claim = claimId(addIdOf(binding), 0);
  undoClaim(files, place, attachment, claim);
  const area = state === 'open' ? 'blocks' : 'draining';
  const context = { files, place, attachment, area, netns: '', newClaim: () => claim } as const;
  const { kind } = claimFirstFreeCandidate(
    context,
    location.pool,
    location.block,
    [location.address],
    () => false,
  );
  if (kind === 'held') finishRestoringClaim({ files, place }, binding, label);
  return kind === 'held' || kind === 'withdrawn';
}

/**
 * Releases the claims of a durable allocation, except the one for the address in `current`. `former` is the allocation's
 * previous address, which is released even if its claim record was deleted.
 */
export function dropClaims(
  { files, place }: RunDirContext,
  id: string,
  current: DurableBinding | undefined,
  former: DurableBinding | undefined,
): FileError {
  const attachment = attachmentOf(id);
  const currentAddressValue = current && locateBinding(current).address.value;
  let error: FileError;
  for (const { claim, held } of listAttachment(files, place, attachment)?.claims ?? []) {
    if (held === undefined || held.address.value !== currentAddressValue)
      error ??= undoClaim(files, place, attachment, claim);
  }
  const location = former && locateBinding(former);
  const holder =
    location && location.address.value !== currentAddressValue && holderAt(files, place, location);
  if (holder && ownerText(holder.attachment) === ownerText(attachment))
    error ??= undoClaim(files, place, attachment, holder.claim, {
      record: { ...location, candidates: [location.address] },
    });
  return error ?? removeAttachment(files, place, attachment);
}
