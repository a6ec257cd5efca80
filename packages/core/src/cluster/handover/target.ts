/**
 * Implements the target's side of a handover. The target requests the address for the VM's new pod, and borrows the
 * block once the holder has earmarked it.
 *
 * Guarantee: the target cancels an agreed handover only after its run directory has shown that no pod has the address.
 * It never borrows the block under that handover's id again.
 */
import { prefixOf } from '../../address/index.ts';
import type { HandoverRefusal } from '../../claims/allocation/handover.ts';
import type { MemberId } from '../../crypto/types.ts';
import { containing } from '../../estate/index.ts';
import { addHandoverBlock, keepHandoverBlock, withdrawHandoverBlock } from '../blocks/index.ts';
import type { Piece } from '../contract/index.ts';
import { estateOf, isOutsideZone, type Turn } from '../state/index.ts';
import { acquireBlock } from '../supply/index.ts';
import {
  blockKeyOf,
  type HandoverMessage,
  handoverState,
  handoverTimeoutMs,
  isStateTrusted,
  sendHandoverStep,
} from './common.ts';

const retryIntervalMs = 200;

function ownsPiece({ state }: Turn, { pool, prefix }: Piece): boolean {
  return containing(estateOf(state).holdings, pool, prefixOf(prefix)) !== undefined;
}

function newHandoverId({ env }: Turn): string {
  const randomHex = (): string =>
    Math.floor(env.random() * 2 ** 32)
      .toString(16)
      .padStart(8, '0');
  return randomHex() + randomHex();
}

/** Requests the handover of an address from its owner, because the ADD of a migrating VM's new pod waits for it. */
export function onVmWaiting(turn: Turn, piece: Piece, vm: string): void {
  const { state, env } = turn;
  const { requests, incomingBlocks } = handoverState(state);
  const key = blockKeyOf(piece);
  const untilMs = env.nowMs + handoverTimeoutMs;
  if (incomingBlocks.has(key) || state.blocks.has(key) || state.isLeaving || ownsPiece(turn, piece))
    return;
  if (isOutsideZone(state, piece.pool)) return;
  const request = requests.get(key) ?? {
    ...piece,
    id: newHandoverId(turn),
    vm,
    retryAtMs: 0,
    untilMs,
  };
  requests.set(key, request);
  if (request.vm !== vm) return;
  request.untilMs = untilMs;
  const holder = env.replica.view.lookup(piece.pool, piece.prefix)?.owner;
  if (holder === undefined || holder === state.member || env.nowMs < request.retryAtMs) return;
  request.retryAtMs = env.nowMs + retryIntervalMs;
  if (isStateTrusted(state))
    sendHandoverStep(turn, holder, piece, request.id, { kind: 'request', vm });
  else onHandoverRefused(turn, { ...piece, id: request.id }, 'not-ready');
}

/** Records why a handover was refused, and emits the event that passes the reason to plugins. */
export function onHandoverRefused(
  turn: Turn,
  piece: Piece & { readonly id: string },
  reason: HandoverRefusal,
): void {
  const request = handoverState(turn.state).requests.get(blockKeyOf(piece));
  if (request?.id !== piece.id || request.refusal === reason) return;
  request.refusal = reason;
  turn.effects.push({ type: 'event', event: { type: 'names' } });
}

/**
 * Handles an earmark or reminder from the node that holds the address. If it answers a pending request, borrows
 * the block. Otherwise starts releasing the earmark, unless the block is in the run directory.
 */
export function onEarmarked(turn: Turn, holder: MemberId, message: HandoverMessage): void {
  const { state, env } = turn;
  const { pool, prefix, id, step } = message;
  const { requests, incomingBlocks } = handoverState(state);
  const key = blockKeyOf(message);
  const { blockLength } = state.pools.get(pool) ?? {};
  if (!isStateTrusted(state) || blockLength !== prefixOf(prefix).length || ownsPiece(turn, message))
    return;
  const request = requests.get(key);
  const isRequested = request?.id === id;
  const incoming = incomingBlocks.get(key);
  if (incoming !== undefined && !isRequested) incoming.earmark = { holder, id };
  if (state.blocks.has(key) || (isRequested && step.kind !== 'promised')) return;
  if (!isRequested && env.replica.view.lookup(pool, prefix)?.owner !== holder) return;
  incomingBlocks.set(key, {
    pool,
    prefix,
    earmark: { holder, id },
    checkAtMs: env.nowMs + handoverTimeoutMs,
  });
  if (!isRequested) return withdrawHandoverBlock(turn, message);
  requests.delete(key);
  addHandoverBlock(turn, message, request.vm);
}

/** A borrowed block has left the run directory: tells the holder that its earmark is released. */
export function onBlockWithdrawn(turn: Turn, piece: Piece): void {
  const { incomingBlocks } = handoverState(turn.state);
  const { earmark } = incomingBlocks.get(blockKeyOf(piece)) ?? {};
  incomingBlocks.delete(blockKeyOf(piece));
  if (
    earmark !== undefined &&
    isStateTrusted(turn.state) &&
    !turn.state.blocks.has(blockKeyOf(piece))
  )
    sendHandoverStep(turn, earmark.holder, piece, earmark.id, { kind: 'released' });
}

/** Handles a borrowed block that could not be withdrawn, because it came into use after its usage was last counted. */
export function onWithdrawalFailed(turn: Turn, piece: Piece): void {
  const incoming = handoverState(turn.state).incomingBlocks.get(blockKeyOf(piece));
  if (incoming?.isWithdrawing !== true) return;
  incoming.isWithdrawing = false;
  keepHandoverBlock(turn, piece);
}

/** Drops handover requests that no ADD waits for, and withdraws borrowed blocks that no pod uses. */
export function advanceAsTarget(turn: Turn): void {
  const { state, env } = turn;
  const { requests, incomingBlocks } = handoverState(state);
  for (const [key, request] of requests)
    if (env.nowMs >= request.untilMs || ownsPiece(turn, request)) requests.delete(key);
  for (const [key, incoming] of incomingBlocks) {
    const block = state.blocks.get(key);
    if (
      block === undefined ||
      (block.phase !== 'borrowed' && block.phase !== 'lost' && !incoming.isWithdrawing)
    )
      incomingBlocks.delete(key);
    if (block === undefined || env.nowMs < incoming.checkAtMs) continue;
    incoming.checkAtMs = env.nowMs + handoverTimeoutMs;
    const pool = state.pools.get(incoming.pool);
    if (block.phase !== 'borrowed') continue;
    incoming.isWithdrawing = block.used === 0;
    if (incoming.isWithdrawing) withdrawHandoverBlock(turn, incoming);
    // If the block has a new owner, request it like the block of any requested address. This happens after a
    // force-forget of the holder, whose heir does not know of the handover.
    else if (
      pool &&
      env.replica.view.lookup(pool.name, incoming.prefix)?.owner !== incoming.earmark?.holder
    )
      acquireBlock(turn, pool, incoming.prefix);
  }
}
