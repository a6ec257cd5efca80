/**
 * Anti-entropy: hashes first, vectors only if the hashes differ, ids only if the vectors are equal.
 *
 * 1. Equal hashes: nothing more is sent.
 * 2. Hashes differ: the two exchange vectors, and each sends what the other's vector lacks.
 * 3. Hashes differ and neither vector lacks anything: after a rollback, one position of a writer's log holds two
 *   different entries. The peers compare the hashes of 16 slices of ids, and subdivide a slice that differs until it is
 *   small enough to list. Each publishes what the other lacks again, in its own log.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Vector } from '../../replica/types.ts';
import type { Message } from '../contract/index.ts';
import { estateOf, send, sliceOf, type Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import {
  finishFirstSync,
  onDiffPart,
  recordLogLengthForPeer,
  requestReverseSync,
  sendVector,
} from './compare.ts';
import { scheduleSyncNotice } from './gossip.ts';
import { receiveUpdate } from './receive.ts';

/** Anti-entropy lists the entry ids of a range ("slice") with up to about this many, and subdivides a larger range. */
const idsPerSlice = 2048;
/** The most entry ids that one `syncIds` message lists. */
const maxIdsPerMessage = 4 * idsPerSlice;

/** The size limit of one `syncUpdate` message, in bytes. */
const maxUpdateBytes = 256 * 1024;

type MessageOfType<T extends Message['type']> = Extract<Message, { type: T }>;

/** Handles a peer's state vector: sends the entries that it lacks, and requests those that this node lacks. */
export function onSyncVector(
  turn: Turn,
  from: MemberId,
  message: MessageOfType<'syncVector'>,
): void {
  const { replica } = turn.env;
  const isBehind = replica.lacks(message.vector);
  // If the peer has more entries, the sync is not over: its vector may arrive between the parts of a large set.
  if (!isBehind && message.reply) finishFirstSync(turn);
  else if (!isBehind) onDiffPart(turn, from, true);
  if (message.hash === replica.mark()) return;
  const isSent = sendMissingEntries(turn, from, message.vector);
  if (isBehind && message.reply) requestReverseSync(turn, from, message.hash);
  if (isSent || isBehind) return;
  recordLogLengthForPeer(turn, from);
  sendSliceIdsOrHashes(turn, from, '');
}

/** Sends the next part of the entries that a peer's vector lacks. Returns false if it lacks none. */
export function sendMissingEntries(turn: Turn, to: MemberId, vector: Vector): boolean {
  const portion = turn.env.replica.portion(vector, maxUpdateBytes);
  if (portion === undefined) return false;
  const { update, more } = portion;
  send(turn, to, { type: 'syncUpdate', update, more });
  return true;
}

/** Applies the entries that a peer sent in a sync. If the peer has more, requests the next part at once. */
export function onSyncUpdate(
  turn: Turn,
  from: MemberId,
  message: MessageOfType<'syncUpdate'>,
): void {
  const { update, refused } = receiveUpdate(turn, from, message.update, { isDirect: true });
  if (update !== undefined) scheduleSyncNotice(turn, 'comparing');
  // An answer leaves no gap. The peer has sent this update unasked, so it ends no sync.
  if (refused?.code === 'gap') return;
  const hasMore = message.more && update !== undefined;
  onDiffPart(turn, from, !hasMore);
  if (hasMore) sendVector(turn, from, false);
}

const hexDigits = [...'0123456789abcdef'];

/**
 * Sends a peer the entry ids that start with `slice`. If there are too many, sends the hashes of 16 subranges instead.
 */
function sendSliceIdsOrHashes(turn: Turn, to: MemberId, slice: string): void {
  const { replica } = turn.env;
  if (replica.size / 16 ** slice.length <= idsPerSlice) return sendIds(turn, to, slice, true);
  const hashes = hexDigits.map((digit) => replica.sliceHash(slice + digit));
  send(turn, to, { type: 'syncSlice', slice, hashes });
}

/** Compares a peer's hashes of 16 ranges of entry ids with this node's, and continues with a range that differs. */
export function onSyncSlice(turn: Turn, from: MemberId, message: MessageOfType<'syncSlice'>): void {
  const { replica, random } = turn.env;
  const parts = hexDigits.map((digit) => message.slice + digit);
  const differingSlices = parts.filter(
    (part, index) => replica.sliceHash(part) !== message.hashes[index],
  );
  const picked = differingSlices[Math.floor(random() * differingSlices.length)];
  if (picked !== undefined) sendSliceIdsOrHashes(turn, from, picked);
}

function sendIds(turn: Turn, to: MemberId, slice: string, reply: boolean): void {
  const ids = turn.env.replica.ids(slice).slice(0, maxIdsPerMessage);
  send(turn, to, { type: 'syncIds', slice, ids, reply });
}

/**
 * Handles a peer's list of the entry ids in one range. Republishes the entries that the peer lacks, and replies once
 * with this node's own ids.
 */
export function onSyncIds(turn: Turn, from: MemberId, message: MessageOfType<'syncIds'>): void {
  const peerIds = new Set(message.ids);
  const { replica } = turn.env;
  const missing = replica.ids(message.slice).filter((id) => !peerIds.has(id));
  replica.doubt(missing, turn.state.comparedPlaces.get(from) ?? 0);
  if (missing.length > 0)
    queueIntent(turn, { kind: 'republish', ids: missing.slice(0, maxIdsPerMessage) });
  if (message.reply) sendIds(turn, from, message.slice, false);
}

/**
 * Initializes replication at startup. The first sync is at a random time, so that nodes that start together do not sync
 * at once.
 */
export function initSync({ state, env }: Turn, isAlone: boolean): void {
  const slice = sliceOf(state, 'replication');
  slice.syncAtMs = env.nowMs + state.tuning.syncMs * env.random();
  const { members, ownPlaces } = env.replica;
  const knowsOthers = members.size > 1;
  slice.isNew = !isAlone && !knowsOthers && estateOf(state).holdings.length === 0;
  slice.gossipedPlaces = knowsOthers ? ownPlaces : 0;
}

/** Compares hashes with a random connected peer, once a period. */
export function syncIfDue(turn: Turn): void {
  const { state, env } = turn;
  if (env.nowMs < state.syncAtMs) return;
  sliceOf(state, 'replication').syncAtMs =
    env.nowMs + state.tuning.syncMs * (0.75 + env.random() / 2);
  let connected = 0;
  for (const peer of state.peers.values()) if (peer.connected) connected += 1;
  let skip = Math.floor(env.random() * connected);
  for (const [member, peer] of state.peers) {
    if (!peer.connected || skip-- > 0) continue;
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
    return;
  }
}
