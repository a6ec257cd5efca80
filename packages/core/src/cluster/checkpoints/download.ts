/** A node that cannot compute a peer's checkpoint downloads it, in parts and from one peer at a time. */

import { maxCheckpointBytes } from '../../checkpoint/index.ts';
import { concat, type MemberId } from '../../crypto/index.ts';
import type { Message } from '../contract/index.ts';
import { type CheckpointDownload, type CheckpointReport, send, type Turn } from '../state/index.ts';
import { isForceForgotten, withholdsCheckpoint } from './forgotten.ts';
import { isConnected, maySendNotice } from './notices.ts';
import { checkpointState } from './state.ts';
import { onDownloaded } from './trust.ts';

/**
 * The size of each part of a checkpoint download except the last, in bytes. It is fixed, so that a faulty peer cannot
 * prolong a download with tiny parts.
 */
const partBytes = 256 * 1024;

/**
 * How long a peer has to send one part of a checkpoint, and how long it is not asked again after a download from it.
 * Milliseconds.
 */
const maxPartTimeoutMs = 10_000;

function partTimeoutMs({ state }: Turn): number {
  return Math.min(maxPartTimeoutMs, 3 * state.tuning.heartbeatMs);
}

/** Starts a download if a peer reports a checkpoint that this node lacks. Returns the time of the next check. */
export function advanceDownload(turn: Turn): number {
  const slice = checkpointState(turn);
  const { nowMs } = turn.env;
  if (slice.download !== undefined) {
    const { untilMs, peer } = slice.download;
    if (nowMs < untilMs && isConnected(turn.state, peer)) return untilMs;
    endDownload(turn, slice.download);
  }
  const sources = [...slice.reports].filter(([peer, report]) =>
    isDownloadSource(turn, peer, report),
  );
  // Ask the peer that has waited longest, so that a faulty peer cannot be chosen for every download.
  const [first] = sources.sort(([, a], [, b]) => a.askAtMs - b.askAtMs);
  if (first === undefined) return Number.POSITIVE_INFINITY;
  const [peer, { id, askAtMs }] = first;
  if (nowMs < askAtMs) return askAtMs;
  slice.download = { peer, id, parts: [], offset: 0, untilMs: 0 };
  return requestPart(turn, slice.download);
}

function isDownloadSource(
  turn: Turn,
  peer: MemberId,
  { id, generation = 0 }: CheckpointReport,
): boolean {
  const ownCheckpoint = turn.env.replica.checkpoint;
  const offered = checkpointState(turn).offered?.checkpoint;
  if (id === ownCheckpoint?.id || id === offered?.id || !isConnected(turn.state, peer))
    return false;
  if (isForceForgotten(turn, peer) || checkpointState(turn).refusedIds.has(id)) return false;
  return generation >= (ownCheckpoint?.generation ?? 1);
}

function requestPart(turn: Turn, download: CheckpointDownload): number {
  const { peer, id, offset } = download;
  send(turn, peer, { type: 'checkpointRequest', id, offset });
  download.untilMs = turn.env.nowMs + partTimeoutMs(turn);
  return download.untilMs;
}

function endDownload(turn: Turn, { peer }: CheckpointDownload): void {
  const slice = checkpointState(turn);
  const report = slice.reports.get(peer);
  if (report !== undefined) report.askAtMs = turn.env.nowMs + partTimeoutMs(turn);
  slice.download = undefined;
  slice.lookAtMs = 0;
}

/** Sends a peer the part of this node's checkpoint that it requested. */
export function onCheckpointRequest(
  turn: Turn,
  from: MemberId,
  { id, offset }: Extract<Message, { type: 'checkpointRequest' }>,
): void {
  const { checkpoint } = turn.env.replica;
  if (checkpoint?.id !== id || !maySendNotice(turn, from)) return;
  if (withholdsCheckpoint(turn, from)) return;
  const bytes = checkpoint.bytes.subarray(offset, offset + partBytes);
  send(turn, from, { type: 'checkpointPart', id, offset, total: checkpoint.bytes.length, bytes });
}

/** Handles one part of the checkpoint that this node is downloading. */
export function onCheckpointPart(
  turn: Turn,
  from: MemberId,
  { id, offset, total, bytes }: Extract<Message, { type: 'checkpointPart' }>,
): void {
  if (turn.state.checkpoints?.download?.peer !== from) return;
  const { download } = checkpointState(turn);
  if (download === undefined || download.id !== id || download.offset !== offset) return;
  if (total > maxCheckpointBytes || bytes.length !== Math.min(partBytes, total - offset))
    return endDownload(turn, download);
  download.parts.push(bytes);
  download.offset += bytes.length;
  if (download.offset < total) return void requestPart(turn, download);
  endDownload(turn, download);
  onDownloaded(turn, id, concat(...download.parts));
}
