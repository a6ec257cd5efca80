/**
 * The queue of allocations and releases that the agent has yet to log. A line is `<ms> <address> <claim>` for a release, and
 * continues with ` <pool> <attachment> <name as JSON>` for an allocation. No decision depends on it, and a failed write is ignored.
 */
import type { Address } from '../../address/types.ts';
import type { Files } from '../types.ts';
import { type Attachment, ownerText } from './attachment.ts';
import { addressName, type RunPlace } from './paths.ts';

interface ClaimedAddress {
  readonly address: Address;
  readonly claim: string;
  readonly pool: string;
}

/** The path of the queue of allocations and releases. The file exists only if an agent that reads it has created it. */
export function changesPath(place: RunPlace): string {
  return `${place.boot}/changes`;
}

/** Formats an allocation for the queue of changes that the agent logs, without its time. */
export function allocationLine(
  held: ClaimedAddress,
  attachment: Attachment,
  name: string = '',
): string {
  return `${addressName(held.address)} ${held.claim} ${held.pool} ${ownerText(attachment)} ${JSON.stringify(name)}`;
}

/**
 * Queues a release for the allocation log. Call it before the address becomes free, so that this line precedes the next
 * allocation of the address.
 */
export function queueRelease(files: Files, place: RunPlace, held: ClaimedAddress): void {
  files.appendTimed?.(changesPath(place), `${addressName(held.address)} ${held.claim}`);
}
