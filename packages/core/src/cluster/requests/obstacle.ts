/** Why the block of a requested address is not open here yet. The plugin puts it into its message. */
import { prefixOf } from '../../address/index.ts';
import type { Obstacle } from '../../claims/messages/owners.ts';
import { containing } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { estateFor } from '../blocks/index.ts';
import { seemsAlive } from '../members/index.ts';
import { canTake, mayAccept } from '../register/index.ts';
import { type AddressRequest, blockKey, estateOf, mayOpen, type Turn } from '../state/index.ts';
import { isCrumbled } from '../supply/index.ts';

/** A guardian's answer counts for this long: it repeats a refusal, but says nothing once it is at work. Milliseconds. */
const answerMs = 1_200;

const disputed = 'its ownership is disputed: see `hedgerow dispute ls`';

/** What keeps this node from opening any block of the pool for a requested address. */
export function whyNotHere({ state }: Turn, pool: Pool): string | undefined {
  if (pool.disabled === true) return 'the pool is disabled';
  if (state.isLeaving) return 'this node is leaving the cluster';
  if (!canTake(state)) return 'this node cannot reach a quorum of its guardians';
  if (!mayOpen(state)) return 'this node has not confirmed what it owns';
  if (state.retryAtMs !== undefined) return 'this node cannot write to its database';
  if (!isCrumbled(estateOf(state), pool)) return undefined;
  return "this node's space is too fragmented by scattered requests";
}

/** The present obstacle of a request. */
export function obstacleOf(turn: Turn, pool: Pool, request: AddressRequest): Obstacle {
  const { state, env } = turn;
  const here = whyNotHere(turn, pool);
  if (request.owner === state.member)
    return { kind: 'own', detail: here ?? whyOwnIsClosed(turn, request) };
  if (here !== undefined) return { kind: 'requester', detail: here };
  if (state.quarantined) return { kind: 'requester', detail: 'this node is in quarantine' };
  if (!mayAccept(turn))
    return { kind: 'requester', detail: "this node's register needs guardians first" };
  if (env.replica.view.lookup(pool.name, request.block)?.disputed)
    return { kind: 'refused', detail: disputed };
  return obstacleThere(turn, request);
}

function obstacleThere(turn: Turn, request: AddressRequest): Obstacle {
  const { env } = turn;
  const { owner = '', ofOwner, ofGuardian, isUnanswered } = request;
  const isRecent = ofGuardian !== undefined && env.nowMs - ofGuardian.atMs < answerMs;
  const isAbsent =
    !seemsAlive(turn, owner) ||
    (isUnanswered === true && env.nowMs - (ofOwner?.atMs ?? 0) >= answerMs);
  if (isAbsent) {
    if (!isRecent) return { kind: 'unreachable' };
    if (ofGuardian.cause === 'hold-down') return { kind: 'hold-down' };
    if (ofGuardian.cause === 'owner-reachable')
      return {
        kind: 'requester',
        detail: 'this node cannot reach that node, although its guardians can',
      };
    return { kind: 'unreachable', detail: ofGuardian.message };
  }
  if (ofOwner === undefined) return { kind: 'pending' };
  const { cause, message: detail } = ofOwner;
  if (cause === 'in-use' || cause === 'hold-down') return { kind: cause };
  return { kind: cause === 'cooldown' ? 'idle' : 'refused', detail };
}

function whyOwnIsClosed({ state, env }: Turn, { pool, block }: AddressRequest): string {
  const estate = estateOf(state);
  const prefix = prefixOf(block);
  const use = containing(estate.holdings, pool, prefix)?.use;
  if (use === undefined) return 'it is being transferred to another node';
  if (use === 'resting') return 'it is in hold-down, because its previous owner was forgotten';
  if (!containing(estateFor({ state, env }, 'own').holdings, pool, prefix))
    return `${disputed}, or containers of an earlier member on this machine use it`;
  const phase = state.blocks.get(blockKey(pool, block))?.phase;
  if (phase === 'withdrawing' || phase === 'closed')
    return 'it was closed, and opens again only when it is empty and its cooldown has ended';
  return 'the write that opens it has not finished';
}
