/**
 * A replica that lags fetches decided entries, or a snapshot in chunks, from any peer that is ahead. It asks for more
 * only after it has stored the last part, so neither side stalls.
 */
import type { MemberId } from '../crypto/types.ts';
import { applySnapshot, learnEntry } from './apply.ts';
import { absenceMs, retryMs } from './limits.ts';
import type { Message } from './messages.ts';
import { contact, leaderOf, type Replica, sendWhenStored, type Upload } from './replica.ts';
import {
  type Entry,
  entryWeight,
  isSamePosition,
  type Position,
  type Row,
  weightOf,
} from './rows.ts';
import { Table } from './table.ts';

/** Requests what this replica lacks, and discards snapshots that are no longer needed. */
export function catchUpDue(replica: Replica): void {
  for (const [member, { usedMs }] of replica.uploads)
    if (replica.nowMs - usedMs > absenceMs) replica.uploads.delete(member);
  if (replica.nowMs < replica.fetchAtMs) return;
  const source = [replica.download?.from, leaderOf(replica), ...replica.peers.keys()]
    .filter((member) => member !== undefined)
    .find((member) => isAhead(replica, member, contact(replica, member)?.at));
  if (source !== replica.download?.from) discardDownload(replica);
  if (source === undefined) return;
  replica.fetchAtMs = replica.nowMs + retryMs;
  const { download } = replica;
  sendWhenStored(replica, source, {
    type: 'fetch',
    snapshot: download?.id,
    offset: download?.offset ?? 0,
  });
}

/**
 * True if this replica should catch up with a member at position `other`. If their histories differ but are equally
 * long, which only a rollback or a clone can cause, the leader's history wins.
 */
function isAhead(replica: Replica, member: MemberId, other: Position | undefined): boolean {
  const { at } = replica.storage.head;
  if (other === undefined || other.index < at.index) return false;
  return other.index > at.index || (other.author !== at.author && member === leaderOf(replica));
}

/** Sends the entries after the peer's position if they are still in memory, and otherwise a chunk of a snapshot. */
export function onFetch(replica: Replica, from: MemberId, message: Message<'fetch'>): void {
  const { at } = replica.storage.head;
  if (message.at.index > at.index || isSamePosition(message.at, at))
    return sendWhenStored(replica, from, { type: 'state' });
  const entries = entriesAfter(replica, message.at);
  if (entries.length > 0)
    return sendWhenStored(replica, from, { type: 'entries', after: message.at, entries });
  const upload = uploadFor(replica, from, message.at);
  const offset = message.snapshot === upload.id ? message.offset : 0;
  const rows = chunkOf(upload.rows, offset, replica.sizes.chunkRows);
  const isLast = offset + rows.length >= upload.rows.length;
  upload.usedMs = replica.nowMs;
  sendWhenStored(replica, from, {
    type: 'chunk',
    snapshot: upload.id,
    of: upload.of,
    offset,
    rows,
    isLast,
  });
}

function entriesAfter({ tail, sizes }: Replica, after: Position): readonly Entry[] {
  const first = tail.get(after.index);
  if (first === undefined || !isSamePosition(first.after, after)) return [];
  const entries = [first.entry];
  let weight = entryWeight(first.entry);
  for (let next = tail.get(first.entry.index); next; next = tail.get(next.entry.index)) {
    weight += entryWeight(next.entry);
    if (weight > sizes.chunkRows) break;
    entries.push(next.entry);
  }
  return entries;
}

function uploadFor(replica: Replica, member: MemberId, peerAt: Position): Upload {
  const { head, table } = replica.storage;
  const current = replica.uploads.get(member);
  if (current && (current.of.index > peerAt.index || isSamePosition(current.of, head.at)))
    return current;
  const id = `${replica.self.start}/${++replica.serial}`;
  const upload = { id, of: head.at, rows: table.rows(), usedMs: replica.nowMs };
  replica.uploads.set(member, upload);
  return upload;
}

function chunkOf(rows: readonly Row[], offset: number, maxWeight: number): readonly Row[] {
  const chunk: Row[] = [];
  let weight = 0;
  for (const row of rows.slice(offset, offset + maxWeight)) {
    weight += weightOf(row);
    if (weight > maxWeight && chunk.length > 0) break;
    chunk.push(row);
  }
  return chunk;
}

/** Applies those of the entries that continue this replica's history. */
export function onEntries(replica: Replica, from: MemberId, message: Message<'entries'>): void {
  let { after } = message;
  for (const entry of message.entries) {
    if (isSamePosition(after, replica.storage.head.at)) {
      learnEntry(replica, entry);
      replica.fetchAtMs = replica.nowMs;
    }
    after = entry;
  }
  sendWhenStored(replica, from, { type: 'state' });
}

/** Stores the next chunk of a snapshot, and switches to the snapshot after the last. */
export function onChunk(replica: Replica, from: MemberId, message: Message<'chunk'>): void {
  const { storage } = replica;
  const { snapshot: id, offset, rows } = message;
  if (!isAhead(replica, from, message.of)) return;
  if (offset === 0 && replica.download?.id !== id) {
    discardDownload(replica);
    replica.download = {
      id,
      from,
      offset,
      generation: storage.newGeneration(),
      table: new Table(),
    };
  }
  const { download } = replica;
  if (download?.id !== id || download.offset !== offset) return;
  for (const row of rows) storage.put(download.generation, download.table, row);
  download.offset += rows.length;
  replica.fetchAtMs = replica.nowMs;
  if (!message.isLast) return;
  if (contradicts(download.table, storage.head.at)) storage.update({ hasForked: true });
  replica.download = undefined;
  applySnapshot(replica, download, message.of);
  sendWhenStored(replica, from, { type: 'state' });
}

/** True if the table's history has another entry at this position. */
function contradicts({ authors }: Table, at: Position): boolean {
  const first = authors.findLast(({ index }) => index <= at.index);
  return first !== undefined && first.author !== at.author;
}

function discardDownload(replica: Replica): void {
  const { download } = replica;
  if (download) replica.storage.discard(download.generation, download.table);
  replica.download = undefined;
}
