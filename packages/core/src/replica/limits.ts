// The size limits of updates. A replica neither creates nor accepts a larger update, so no message from a peer can cost
// unbounded time or memory. The limits are part of the protocol: all members must agree on them.
import { maxEntryBytes } from '../entries/index.ts';
import type { Volume } from './types.ts';

/** The size limit of one update: 1 MiB. */
export const maxUpdateBytes = 1_048_576;

/** The most entries in one update, from all publishers together. */
export const maxUpdateEntries = 4096;

/** The size limit of an entry with its envelope, which adds a signature, the publisher and the store id. */
export const maxValueBytes: number = maxEntryBytes + 512;

/** The size limit of an entry's key, which consists of an entry id, a client id and a clock. */
export const maxKeyBytes = 96;

/** The highest clock in one log. At ten entries a second, reaching it takes seven years. */
export const maxClock = 0x7fff_ffff;

/** The most logs that one vector may list. */
export const maxVectorClients = 100_000;

/**
 * The most that one member may publish in all its logs. Beyond it, peers accept no more directly from that member. An
 * honest member reaches a fraction of this in years. Relayed entries are always accepted, or replicas would never
 * converge.
 */
export const publishingLimit: Volume = { entries: 262_144, bytes: 268_435_456 };

/**
 * Maximum number of logs per member, which needs one for each database that it ever had. Every log takes room in every
 * state vector, and beyond `maxVectorClients` logs replicas could no longer synchronize.
 */
export const maxLogsPerMember = 64;

/** True when a member has published as much as it may. */
export function isFull({ entries, bytes }: Volume): boolean {
  return entries >= publishingLimit.entries || bytes >= publishingLimit.bytes;
}

/**
 * True once a member has used half of its publishing limit. It then stops republishing for peers, so that a peer which
 * falsely reports missing entries cannot exhaust the limit.
 */
export function hasUsedHalfOfLimit({ entries, bytes }: Volume): boolean {
  return isFull({ entries: 2 * entries, bytes: 2 * bytes });
}

/** The size limit of an encoded vector. Each log takes at most 8 bytes for its client id and 5 for its clock. */
export const maxVectorBytes: number = 13 * maxVectorClients + 8;

/** The default size limit of an update from `diff`. It is small enough for one message of a stream. */
export const defaultDiffBytes = 262_144;
