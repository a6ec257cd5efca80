/**
 * Implements the holder's side of a handover. The holder closes the block, and checks that the VM's pod has the
 * address. It then records in its register that the block is earmarked for the target. Only then may the VM's new pod
 * start. When the old pod has ended, the holder grants the block to the target.
 *
 * Guarantee: an agreed handover ends only by that grant, because the target cancels it, or because the target was
 * forgotten.
 */
import { bitsOf, prefixOf } from '../../address/index.ts';
import type { HandoverRefusal } from '../../claims/allocation/handover.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { EarmarkChange } from '../../estate/changes.ts';
import { isSameTarget } from '../../estate/earmarks.ts';
import type { Estate, HandoverTarget, Holding } from '../../estate/types.ts';
import { mayReceiveSpace } from '../../fence/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import {
  closeBlock,
  closeForHandover,
  recordBlockReleased,
  reopenAfterHandover,
  usableEstate,
} from '../blocks/index.ts';
import type { Input, Piece } from '../contract/index.ts';
import { isBarredByCensus } from '../guarding/index.ts';
import {
  type Earmark,
  estateOf,
  type Intent,
  isOfflineBlock,
  type NodeState,
  type Turn,
} from '../state/index.ts';
import { isIntentPending, queueIntent } from '../writes/index.ts';
import {
  blockKeyOf,
  type HandoverMessage,
  handoverState,
  handoverTimeoutMs,
  isStateTrusted,
  sendHandoverStep,
} from './common.ts';

/**
 * The interval at which the holder reminds the target of a handover, in case the target has restarted. Milliseconds.
 */
const reminderIntervalMs = 5_000;

/** Caches `earmarkedHoldings`, which every step calls. Holdings are immutable. */
const earmarkedCache = new WeakMap<Estate['holdings'], readonly Holding[]>();

/** The holdings that are earmarked for the target of a handover. */
export function earmarkedHoldings({ holdings }: Estate): readonly Holding[] {
  const earmarked = earmarkedCache.get(holdings) ?? holdings.filter(({ promisedTo }) => promisedTo);
  earmarkedCache.set(holdings, earmarked);
  return earmarked;
}

function holdingAt({ holdings }: Estate, { pool, prefix }: Piece): Holding | undefined {
  return holdings.find((each) => each.prefix === prefix && each.pool === pool);
}

function hasDeparted({ state, env }: Turn, member: MemberId): boolean {
  const { replica } = env;
  return (
    replica.registers.isGone(member) ||
    isRetired(replica, member) ||
    isBarredByCensus(state, member)
  );
}

/** True while a write that makes, cancels or fulfils the earmark of this block is pending. */
function isWritePending(state: NodeState, piece: Piece): boolean {
  const isGrant = (intent: Intent): boolean =>
    intent.kind === 'grant' && intent.prefix === piece.prefix && intent.promisedTo !== undefined;
  return (
    isIntentPending(state, isGrant) || hasPendingChange(state, piece, ['promise', 'cancelPromise'])
  );
}

function hasPendingChange(
  state: NodeState,
  { pool, prefix }: Piece,
  kinds: readonly string[],
): boolean {
  return isIntentPending(state, (intent) => {
    if (intent.kind !== 'change' || !('block' in intent.change)) return false;
    const { change } = intent;
    return kinds.includes(change.kind) && change.block === prefix && change.pool === pool;
  });
}

function queueChange(
  turn: Turn,
  { pool, prefix: block }: Piece,
  fields: Omit<EarmarkChange, 'pool' | 'block'>,
): void {
  queueIntent(turn, { kind: 'change', change: { ...fields, pool, block } });
}

function handoverRefusal(
  turn: Turn,
  piece: Piece,
  target: HandoverTarget,
): HandoverRefusal | undefined {
  const { state } = turn;
  if (!isStateTrusted(state)) return 'not-ready';
  const { family, length } = prefixOf(piece.prefix);
  const holding = holdingAt(usableEstate(turn, 'transfer'), piece);
  const { used = 0, phase = 'lost' } = state.blocks.get(blockKeyOf(piece)) ?? {};
  const isUsed = used > 0 && ['open', 'late', 'lent', 'withdrawing'].includes(phase);
  if (holding?.use !== 'committed' || length !== bitsOf(family) || !isUsed) return 'not-ready';
  if (holding.durableKeys !== undefined) return 'other-workload';
  if (hasDeparted(turn, target.member)) return 'not-ready';
  if (!mayReceiveSpace(state.fences.get(piece.pool), target.member)) return 'not-ready';
  if (isOfflineBlock(state, piece.pool, piece.prefix)) return 'offline';
  const { promisedTo: other = target } = holding;
  // Ignore an earlier earmark whose target has departed, so that the VM can migrate again.
  return isSameTarget(other, target) || hasDeparted(turn, other.member) ? undefined : 'busy';
}

/** Handles another node's request for the handover of an address, for which a pod of `vm` waits there. */
export function onHandoverRequest(
  turn: Turn,
  from: MemberId,
  message: HandoverMessage,
  vm: string,
): void {
  const { pool, prefix, id } = message;
  const promisedTo = { member: from, id };
  const { receivedRequests } = handoverState(turn.state);
  const request = receivedRequests.get(blockKeyOf(message));
  const isRepeated = isSameTarget(request?.promisedTo, promisedTo);
  const reason =
    handoverRefusal(turn, message, promisedTo) ?? (request && !isRepeated ? 'busy' : undefined);
  if (reason !== undefined)
    return sendHandoverStep(turn, from, message, id, { kind: 'refused', reason });
  const untilMs = turn.env.nowMs + handoverTimeoutMs;
  if (request === undefined) {
    receivedRequests.set(blockKeyOf(message), {
      pool,
      prefix,
      promisedTo,
      isChecked: false,
      untilMs,
    });
    return closeForHandover(turn, message, vm);
  }
  request.untilMs = untilMs;
  if (!request.isChecked || isWritePending(turn.state, message)) return;
  const previousTarget = holdingAt(estateOf(turn.state), message)?.promisedTo;
  if (isSameTarget(previousTarget, promisedTo))
    return sendHandoverStep(turn, from, message, id, { kind: 'promised' });
  if (previousTarget !== undefined)
    queueChange(turn, message, { kind: 'cancelPromise', promisedTo: previousTarget });
  queueChange(turn, message, { kind: 'promise', promisedTo });
}

/**
 * Handles the result of the check that a migrating VM's pod has the requested address. If it has, the holder earmarks
 * the address at the target's next request. Otherwise the holder refuses the handover.
 */
export function onVmChecked(turn: Turn, input: Extract<Input, { type: 'lent' }>): void {
  const request = handoverState(turn.state).receivedRequests.get(blockKeyOf(input));
  if (request === undefined) return;
  // Close the block again if a late answer to an earlier withdrawal has marked it as open.
  if (turn.state.blocks.get(blockKeyOf(input))?.phase === 'open') closeForHandover(turn, input);
  request.isChecked = true;
  if (input.isUsedByVm) return;
  const { member, id } = request.promisedTo;
  sendHandoverStep(turn, member, input, id, { kind: 'refused', reason: 'other-workload' });
  restoreBlockAfterHandover(turn, input);
}

/** Cancels an earmark, because the target reports that none of its pods has the address. */
export function onTargetReleased(turn: Turn, from: MemberId, message: HandoverMessage): void {
  const promisedTo = { member: from, id: message.id };
  const earmark = holdingAt(estateOf(turn.state), message)?.promisedTo;
  if (isSameTarget(earmark, promisedTo) && !isWritePending(turn.state, message))
    queueChange(turn, message, { kind: 'cancelPromise', promisedTo });
}

/** Returns a block to ordinary use after a handover request or earmark has ended, unless it is earmarked again. */
export function restoreBlockAfterHandover(turn: Turn, piece: Piece): void {
  const { state } = turn;
  const { receivedRequests } = handoverState(state);
  // Keep the request until the run directory has answered its check. That answer could otherwise be mistaken for the
  // answer to a later request.
  if (receivedRequests.get(blockKeyOf(piece))?.isChecked === false) return;
  receivedRequests.delete(blockKeyOf(piece));
  const holding = holdingAt(estateOf(state), piece);
  if (holding?.promisedTo !== undefined || state.isInDoubt) return;
  const isWithdrawn = state.blocks.get(blockKeyOf(piece))?.phase === 'withdrawn';
  if (holding?.use !== 'committed')
    return isWithdrawn ? recordBlockReleased(turn, piece.pool, piece.prefix) : undefined;
  if (!isWithdrawn) return reopenAfterHandover(turn, piece);
  if (
    !hasPendingChange(state, piece, ['release']) &&
    !isOfflineBlock(state, piece.pool, piece.prefix)
  )
    queueIntent(turn, {
      kind: 'change',
      change: { kind: 'release', pool: piece.pool, block: piece.prefix },
    });
}

/** Advances each handover in which this node holds the address. */
export function advanceAsHolder(turn: Turn): void {
  const { state, env } = turn;
  const { receivedRequests, earmarks } = handoverState(state);
  for (const request of receivedRequests.values()) {
    if (env.nowMs < request.untilMs) continue;
    request.untilMs = env.nowMs + handoverTimeoutMs;
    if (!isWritePending(state, request)) restoreBlockAfterHandover(turn, request);
  }
  const earmarked = new Map(
    earmarkedHoldings(estateOf(state)).map((each) => [blockKeyOf(each), each]),
  );
  for (const [key, earmark] of earmarks) {
    if (isSameTarget(earmarked.get(key)?.promisedTo, earmark.promisedTo)) continue;
    earmarks.delete(key);
    if (!earmarked.has(key)) restoreBlockAfterHandover(turn, earmark);
  }
  for (const [key, { pool, prefix, use, promisedTo }] of earmarked) {
    // If this node inherited a block that was earmarked for itself, it only waits for the hold-down to end.
    if (promisedTo === undefined || promisedTo.member === state.member) continue;
    const earmark = earmarks.get(key) ?? { pool, prefix, promisedTo, remindAtMs: env.nowMs };
    earmarks.set(key, earmark);
    if (hasDeparted(turn, promisedTo.member)) earmark.departedSinceMs ??= env.nowMs;
    if (use === 'committed') advanceHandover(turn, earmark);
    if (env.nowMs >= earmark.remindAtMs) remindTarget(turn, earmark);
  }
}

/**
 * Advances a handover on the holder: keeps the block closed, withdraws it when the VM's old pod has ended, and then
 * grants it to the target.
 */
function advanceHandover(turn: Turn, earmark: Earmark): void {
  const { state } = turn;
  const { pool, prefix, promisedTo } = earmark;
  closeForHandover(turn, earmark);
  const { used, phase } = state.blocks.get(blockKeyOf(earmark)) ?? {};
  if (used === 0) closeBlock(turn, 'moved', pool, prefix);
  if (phase !== 'withdrawn' || isWritePending(state, earmark)) return;
  if (earmark.departedSinceMs !== undefined)
    return queueChange(turn, earmark, { kind: 'cancelPromise', promisedTo, rest: true });
  if (holdingAt(usableEstate(turn, 'transfer'), earmark) === undefined) return;
  const { length } = prefixOf(prefix);
  queueIntent(turn, {
    kind: 'grant',
    to: promisedTo.member,
    pool,
    length,
    minLeft: 0,
    prefix,
    promisedTo,
  });
}

/**
 * Reminds the target of an earmark. If the target was forgotten, cancels the earmark after the same hold-down
 * as for that node's own blocks.
 */
function remindTarget(turn: Turn, earmark: Earmark): void {
  const { state, env } = turn;
  const { promisedTo, departedSinceMs } = earmark;
  const { heartbeatMs, forgetRestMs } = state.tuning;
  const isConnected = state.peers.get(promisedTo.member)?.connected === true;
  earmark.remindAtMs =
    env.nowMs + (departedSinceMs === undefined ? reminderIntervalMs : heartbeatMs);
  if (departedSinceMs === undefined)
    sendHandoverStep(turn, promisedTo.member, earmark, promisedTo.id, { kind: 'reminder' });
  else if (isConnected) earmark.departedSinceMs = env.nowMs;
  else if (env.nowMs - departedSinceMs >= forgetRestMs && !isWritePending(state, earmark))
    queueChange(turn, earmark, { kind: 'cancelPromise', promisedTo });
}
