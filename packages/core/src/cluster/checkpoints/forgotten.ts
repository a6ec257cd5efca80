/**
 * A force-forgotten machine can return with a checkpoint that no remaining member has. The census undid the changes that
 * only that base contains, so taking it would void the heir's records and the pools that it has added since. This node
 * therefore takes no checkpoint from such a peer. It still sends the peer its entries, so that the peer stops allocating.
 */

import type { MemberId } from '../../crypto/index.ts';
import type { NodeContext } from '../members/index.ts';
import { send, type Turn } from '../state/index.ts';

/** True if the peer was force-forgotten and this node was not. */
export function isForceForgotten({ state, env }: NodeContext, peer: MemberId): boolean {
  const { registers } = env.replica;
  return registers.isOverridden(peer) && !registers.isOverridden(state.member);
}

/** True for a force-forgotten peer that reports a later checkpoint than this node's. */
export function isForgottenPeerAhead(turn: Turn, peer: MemberId): boolean {
  const { generation = 0 } = turn.state.checkpoints?.reports.get(peer) ?? {};
  const ownGeneration = turn.env.replica.checkpoint?.generation ?? 0;
  return generation > ownGeneration && isForceForgotten(turn, peer);
}

/**
 * True if this node was force-forgotten, and must keep its checkpoint from the peer. A joining peer does not know of the
 * census yet, so it would take the checkpoint and offer it to the heir.
 */
export function withholdsCheckpoint({ state, env }: Turn, peer: MemberId): boolean {
  const { registers } = env.replica;
  return registers.isOverridden(state.member) && !registers.isGone(peer);
}

/** Makes the peer request the entries that it lacks. It answers only a hash that carries its own checkpoint's id. */
export function offerEntries(turn: Turn, peer: MemberId, checkpoint: string): void {
  send(turn, peer, { type: 'syncHash', hash: turn.env.replica.mark(), checkpoint });
}
