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
import { borrow, keepBorrowed, withdrawHandoverBlock } from '../blocks/index.ts';
import type { Piece } from '../contract/index.ts';
import { estateOf, isOutsideZone, type Turn } from '../state/index.ts';
import { seek } from '../supply/index.ts';
import {
  type HandoverMessage,
  handoversOf,
  handoverTimeoutMs,
  isSound,
  keyOf,
  sendStep,
  whyNotBegin,
} from './common.ts';

const requestAgainMs = 200;

function isOwn({ state }: Turn, { pool, prefix }: Piece): boolean {
  return containing(estateOf(state).holdings, pool, prefixOf(prefix)) !== undefined;
}

function newId({ env }: Turn): string {
  const half = (): string =>
    Math.floor(env.random() * 2 ** 32)
      .toString(16)
      .padStart(8, '0');
  return half() + half();
}

/** Requests the handover of an address from its owner, because the ADD of a migrating VM's new pod waits for it. */
export function onVmWaiting(turn: Turn, at: Piece, vm: string): void {
  const { state, env } = turn;
  const { requests, loans } = handoversOf(state);
  const key = keyOf(at);
  const untilMs = env.nowMs + handoverTimeoutMs;
  if (loans.has(key) || state.blocks.has(key) || state.isLeaving || isOwn(turn, at)) return;
  if (isOutsideZone(state, at.pool)) return;
  const request = requests.get(key) ?? { ...at, id: newId(turn), vm, againAtMs: 0, untilMs };
  requests.set(key, request);
  if (request.vm !== vm) return;
  request.untilMs = untilMs;
  const holder = env.replica.view.lookup(at.pool, at.prefix)?.owner;
  if (holder === undefined || holder === state.member || env.nowMs < request.againAtMs) return;
  request.againAtMs = env.nowMs + requestAgainMs;
  const reason = whyNotBegin(turn);
  if (reason === undefined) sendStep(turn, holder, at, request.id, { kind: 'request', vm });
  else onRefused(turn, { ...at, id: request.id }, reason);
}

/** Records why a handover was refused, and emits the event that passes the reason to plugins. */
export function onRefused(
  turn: Turn,
  at: Piece & { readonly id: string },
  reason: HandoverRefusal,
): void {
  const request = handoversOf(turn.state).requests.get(keyOf(at));
  if (request?.id !== at.id || request.refusal === reason) return;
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
  const { requests, loans } = handoversOf(state);
  const key = keyOf(message);
  const { blockLength } = state.pools.get(pool) ?? {};
  if (!isSound(state) || blockLength !== prefixOf(prefix).length || isOwn(turn, message)) return;
  const request = requests.get(key);
  const isRequested = request?.id === id;
  const loan = loans.get(key);
  if (loan !== undefined && !isRequested) loan.earmark = { holder, id };
  if (state.blocks.has(key) || (isRequested && step.kind !== 'promised')) return;
  if (!isRequested && env.replica.view.lookup(pool, prefix)?.owner !== holder) return;
  loans.set(key, {
    pool,
    prefix,
    earmark: { holder, id },
    checkAtMs: env.nowMs + handoverTimeoutMs,
  });
  if (!isRequested) return withdrawHandoverBlock(turn, message);
  requests.delete(key);
  borrow(turn, message, request.vm);
}

/** A borrowed block has left the run directory: tells the holder that its earmark is released. */
export function onReturned(turn: Turn, at: Piece): void {
  const { loans } = handoversOf(turn.state);
  const { earmark } = loans.get(keyOf(at)) ?? {};
  loans.delete(keyOf(at));
  if (earmark !== undefined && isSound(turn.state) && !turn.state.blocks.has(keyOf(at)))
    sendStep(turn, earmark.holder, at, earmark.id, { kind: 'released' });
}

/** Handles a borrowed block that could not be withdrawn, because it came into use after its usage was last counted. */
export function onStillBorrowed(turn: Turn, at: Piece): void {
  const loan = handoversOf(turn.state).loans.get(keyOf(at));
  if (loan?.isReturning !== true) return;
  loan.isReturning = false;
  keepBorrowed(turn, at);
}

/** Drops handover requests that no ADD waits for, and withdraws borrowed blocks that no pod uses. */
export function targetDue(turn: Turn): void {
  const { state, env } = turn;
  const { requests, loans } = handoversOf(state);
  for (const [key, request] of requests)
    if (env.nowMs >= request.untilMs || isOwn(turn, request)) requests.delete(key);
  for (const [key, loan] of loans) {
    const block = state.blocks.get(key);
    if (
      block === undefined ||
      (block.phase !== 'borrowed' && block.phase !== 'lost' && !loan.isReturning)
    )
      loans.delete(key);
    if (block === undefined || env.nowMs < loan.checkAtMs) continue;
    loan.checkAtMs = env.nowMs + handoverTimeoutMs;
    const pool = state.pools.get(loan.pool);
    if (block.phase !== 'borrowed') continue;
    loan.isReturning = block.used === 0;
    if (loan.isReturning) withdrawHandoverBlock(turn, loan);
    // If the block has a new owner, request it like the block of any requested address. This happens after a
    // force-forget of the holder, whose heir does not know of the handover.
    else if (
      pool &&
      env.replica.view.lookup(pool.name, loan.prefix)?.owner !== loan.earmark?.holder
    )
      seek(turn, pool, loan.prefix);
  }
}
