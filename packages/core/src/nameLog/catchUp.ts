/**
 * A replica that lags fetches decided entries, or a snapshot in chunks, from any peer that is ahead. It asks for more
 * only after it has stored the last part, so neither side stalls.
 */
import type { MemberId } from '../crypto/types.ts';
import { applySnapshot, learnEntry } from './apply.ts';
import { checkEntry } from './checkEntry.ts';
import { saveDiscardedNames } from './discarded.ts';
import { contradicts, nullPosition, winningRivals } from './forks.ts';
import { absenceTimeoutMs, retryIntervalMs } from './limits.ts';
import type { Message } from './messages.ts';
import {
  leaderOf,
  type Replica,
  reachablePeer,
  type SnapshotDownload,
  type SnapshotUpload,
  sendWhenStored,
} from './replica.ts';
import { switchToNewStoreId } from './rollback.ts';
import {
  type Entry,
  entryWeight,
  isSamePosition,
  type Position,
  type Row,
  rowWeight,
} from './rows.ts';
import { Table } from './table.ts';

/** Requests what this replica lacks, and discards snapshots that are no longer needed. */
export function catchUpIfDue(replica: Replica): void {
  for (const [member, { lastUsedMs }] of replica.uploads)
    if (replica.nowMs - lastUsedMs > absenceTimeoutMs) replica.uploads.delete(member);
  if (replica.nowMs < replica.fetchAtMs) return;
  const winners = winningRivals(replica);
  const source = [replica.download?.from, leaderOf(replica), ...replica.peers.keys()]
    .filter((member) => member !== undefined)
    .find(
      (member) =>
        winners.includes(member) || isAheadOfReplica(replica, reachablePeer(replica, member)?.at),
    );
  if (source !== replica.download?.from) discardDownload(replica);
  if (source === undefined) return;
  replica.fetchAtMs = replica.nowMs + retryIntervalMs;
  const { download } = replica;
  sendWhenStored(replica, source, {
    type: 'fetch',
    snapshot: download?.id,
    offset: download?.offset ?? 0,
    ...(winners.includes(source) && { at: nullPosition }),
  });
}

function isAheadOfReplica({ storage }: Replica, other: Position | undefined): boolean {
  return other !== undefined && other.index > storage.head.at.index;
}

/** Sends the entries after the peer's position if they are still in memory, and otherwise a chunk of a snapshot. */
export function onFetch(replica: Replica, from: MemberId, message: Message<'fetch'>): void {
  const { at } = replica.storage.head;
  if (message.at.index > at.index || isSamePosition(message.at, at))
    return sendWhenStored(replica, from, { type: 'state' });
  const entries = entriesAfter(replica, message.at);
  if (entries.length > 0)
    return sendWhenStored(replica, from, { type: 'entries', after: message.at, entries });
  // An earlier upload may be from before the fork.
  if (isSamePosition(message.at, nullPosition) && !message.snapshot) replica.uploads.delete(from);
  const upload = ensureUpload(replica, from, message.at);
  const offset = message.snapshot === upload.id ? message.offset : 0;
  const rows = chunkOf(upload.rows, offset, replica.sizes.chunkRows);
  const isLast = offset + rows.length >= upload.rows.length;
  upload.lastUsedMs = replica.nowMs;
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

function ensureUpload(replica: Replica, member: MemberId, peerPosition: Position): SnapshotUpload {
  const { head, table } = replica.storage;
  const current = replica.uploads.get(member);
  if (current && (current.of.index > peerPosition.index || isSamePosition(current.of, head.at)))
    return current;
  const id = `${replica.self.start}/${++replica.serial}`;
  const upload = { id, of: head.at, rows: table.rows(), lastUsedMs: replica.nowMs };
  replica.uploads.set(member, upload);
  return upload;
}

function chunkOf(rows: readonly Row[], offset: number, maxWeight: number): readonly Row[] {
  const chunk: Row[] = [];
  let weight = 0;
  for (const row of rows.slice(offset, offset + maxWeight)) {
    weight += rowWeight(row);
    if (weight > maxWeight && chunk.length > 0) break;
    chunk.push(row);
  }
  return chunk;
}

/** Applies those of the entries that continue this replica's history. */
export function onEntries(replica: Replica, from: MemberId, message: Message<'entries'>): void {
  let { after } = message;
  for (const entry of message.entries) {
    if (isSamePosition(after, replica.storage.head.at) && checkEntry(replica, from, entry)) {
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
  const { of } = message;
  const isFromWinningRival = winningRivals(replica).includes(from);
  const isSnapshotAhead = isAheadOfReplica(replica, of);
  if (!isSnapshotAhead && !(isFromWinningRival && contradicts(storage.table, of))) return;
  const download = storeChunk(replica, from, message);
  if (download === undefined) return;
  const isFork = !isSnapshotAhead || contradicts(download.table, storage.head.at);
  if (isFork && !isFromWinningRival) {
    const peer = replica.peers.get(from);
    if (peer) peer.isRival = true;
    return discardDownload(replica);
  }
  if (!message.isLast) return;
  if (isFork) abandonHistory(replica, download.table, of);
  replica.download = undefined;
  applySnapshot(replica, download, of);
  sendWhenStored(replica, from, { type: 'state' });
}

/** Returns the download that the chunk has extended, or undefined if the chunk is out of order. */
function storeChunk(
  replica: Replica,
  from: MemberId,
  message: Message<'chunk'>,
): SnapshotDownload | undefined {
  const { storage } = replica;
  const { snapshot: id, offset, rows } = message;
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
  if (download?.id !== id || download.offset !== offset) return undefined;
  for (const row of rows) storage.put(download.generation, download.table, row);
  download.offset += rows.length;
  replica.fetchAtMs = replica.nowMs;
  return download;
}

/** Discards all that this replica knew or did in a history that has lost a fork, except its names. */
function abandonHistory(replica: Replica, winner: Table, winnerPosition: Position): void {
  saveDiscardedNames(replica, winner, winnerPosition);
  switchToNewStoreId(replica);
  replica.peers.clear();
  replica.uploads.clear();
}

function discardDownload(replica: Replica): void {
  const { download } = replica;
  if (download) replica.storage.discard(download.generation, download.table);
  replica.download = undefined;
}
