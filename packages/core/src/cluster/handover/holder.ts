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
import type { Promising } from '../../estate/changes.ts';
import { isSameTarget } from '../../estate/promises.ts';
import type { Estate, HandoverTarget, Holding } from '../../estate/types.ts';
import { mayReceive } from '../../fence/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { closeBlock, estateFor, lend, noteReleased, reopenShared } from '../blocks/index.ts';
import type { Input, Piece } from '../contract/index.ts';
import { isBarredByCensus } from '../guarding/index.ts';
import {
  estateOf,
  type Intent,
  isOfflineBlock,
  type NodeState,
  type Standing,
  type Turn,
} from '../state/index.ts';
import { intend, isOnItsWay } from '../writes/index.ts';
import {
  type HandoverMessage,
  handoversOf,
  handoverTimeoutMs,
  keyOf,
  sendStep,
  whyNotBegin,
} from './common.ts';

/**
 * The interval at which the holder reminds the target of a handover, in case the target has restarted. Milliseconds.
 */
const remindMs = 5_000;

/** Caches `earmarkedHoldings`, which every step calls. Holdings are immutable. */
const known = new WeakMap<Estate['holdings'], readonly Holding[]>();

/** The holdings that are earmarked for the target of a handover. */
export function earmarkedHoldings({ holdings }: Estate): readonly Holding[] {
  const earmarked = known.get(holdings) ?? holdings.filter(({ promisedTo }) => promisedTo);
  known.set(holdings, earmarked);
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
function isWriting(state: NodeState, at: Piece): boolean {
  const isGrant = (intent: Intent): boolean =>
    intent.kind === 'grant' && intent.prefix === at.prefix && intent.promisedTo !== undefined;
  return isOnItsWay(state, isGrant) || isChanging(state, at, ['promise', 'cancelPromise']);
}

function isChanging(state: NodeState, { pool, prefix }: Piece, kinds: readonly string[]): boolean {
  return isOnItsWay(state, (intent) => {
    if (intent.kind !== 'change' || !('block' in intent.change)) return false;
    const { change } = intent;
    return kinds.includes(change.kind) && change.block === prefix && change.pool === pool;
  });
}

function write(
  turn: Turn,
  { pool, prefix: block }: Piece,
  how: Omit<Promising, 'pool' | 'block'>,
): void {
  intend(turn, { kind: 'change', change: { ...how, pool, block } });
}

function whyNot(turn: Turn, at: Piece, target: HandoverTarget): HandoverRefusal | undefined {
  const { state } = turn;
  const unready = whyNotBegin(turn);
  if (unready !== undefined) return unready;
  const { family, length } = prefixOf(at.prefix);
  const holding = holdingAt(estateFor(turn, 'transfer'), at);
  const { used = 0, phase = 'lost' } = state.blocks.get(keyOf(at)) ?? {};
  const isUsed = used > 0 && ['open', 'late', 'lent', 'withdrawing'].includes(phase);
  if (holding?.use !== 'committed' || length !== bitsOf(family) || !isUsed) return 'not-ready';
  if (holding.durableKeys !== undefined) return 'other-workload';
  if (hasDeparted(turn, target.member)) return 'not-ready';
  if (!mayReceive(state.fences.get(at.pool), target.member)) return 'not-ready';
  if (isOfflineBlock(state, at.pool, at.prefix)) return 'offline';
  const { promisedTo: other = target } = holding;
  // Ignore an earlier earmark whose target has departed, so that the VM can migrate again.
  return isSameTarget(other, target) || hasDeparted(turn, other.member) ? undefined : 'busy';
}

/** Handles another node's request for the handover of an address, for which a pod of `vm` waits there. */
export function onRequest(turn: Turn, from: MemberId, message: HandoverMessage, vm: string): void {
  const { pool, prefix, id } = message;
  const promisedTo = { member: from, id };
  const { lendings } = handoversOf(turn.state);
  const lending = lendings.get(keyOf(message));
  const isRepeated = isSameTarget(lending?.promisedTo, promisedTo);
  const reason = whyNot(turn, message, promisedTo) ?? (lending && !isRepeated ? 'busy' : undefined);
  if (reason !== undefined) return sendStep(turn, from, message, id, { kind: 'refused', reason });
  const untilMs = turn.env.nowMs + handoverTimeoutMs;
  if (lending === undefined) {
    lendings.set(keyOf(message), { pool, prefix, promisedTo, isChecked: false, untilMs });
    return lend(turn, message, vm);
  }
  lending.untilMs = untilMs;
  if (!lending.isChecked || isWriting(turn.state, message)) return;
  const before = holdingAt(estateOf(turn.state), message)?.promisedTo;
  if (isSameTarget(before, promisedTo))
    return sendStep(turn, from, message, id, { kind: 'promised' });
  if (before !== undefined) write(turn, message, { kind: 'cancelPromise', promisedTo: before });
  write(turn, message, { kind: 'promise', promisedTo });
}

/**
 * Handles the result of the check that a migrating VM's pod has the requested address. If it has, the holder earmarks
 * the address at the target's next request. Otherwise the holder refuses the handover.
 */
export function onLent(turn: Turn, input: Extract<Input, { type: 'lent' }>): void {
  const lending = handoversOf(turn.state).lendings.get(keyOf(input));
  if (lending === undefined) return;
  // Close the block again if a late answer to an earlier withdrawal has marked it as open.
  if (turn.state.blocks.get(keyOf(input))?.phase === 'open') lend(turn, input);
  lending.isChecked = true;
  if (input.isUsedByVm) return;
  const { member, id } = lending.promisedTo;
  sendStep(turn, member, input, id, { kind: 'refused', reason: 'other-workload' });
  settle(turn, input);
}

/** Cancels an earmark, because the target reports that none of its pods has the address. */
export function onReleased(turn: Turn, from: MemberId, message: HandoverMessage): void {
  const promisedTo = { member: from, id: message.id };
  const standing = holdingAt(estateOf(turn.state), message)?.promisedTo;
  if (isSameTarget(standing, promisedTo) && !isWriting(turn.state, message))
    write(turn, message, { kind: 'cancelPromise', promisedTo });
}

/** Returns a block to ordinary use after a handover request or earmark has ended, unless it is earmarked again. */
export function settle(turn: Turn, at: Piece): void {
  const { state } = turn;
  const { lendings } = handoversOf(state);
  // Keep the request until the run directory has answered its check. That answer could otherwise be mistaken for the
  // answer to a later request.
  if (lendings.get(keyOf(at))?.isChecked === false) return;
  lendings.delete(keyOf(at));
  const holding = holdingAt(estateOf(state), at);
  if (holding?.promisedTo !== undefined || state.isInDoubt) return;
  const isWithdrawn = state.blocks.get(keyOf(at))?.phase === 'withdrawn';
  if (holding?.use !== 'committed')
    return isWithdrawn ? noteReleased(turn, at.pool, at.prefix) : undefined;
  if (!isWithdrawn) return reopenShared(turn, at);
  if (!isChanging(state, at, ['release']) && !isOfflineBlock(state, at.pool, at.prefix))
    intend(turn, { kind: 'change', change: { kind: 'release', pool: at.pool, block: at.prefix } });
}

/** Advances each handover in which this node holds the address. */
export function holderDue(turn: Turn): void {
  const { state, env } = turn;
  const { lendings, earmarks } = handoversOf(state);
  for (const lending of lendings.values()) {
    if (env.nowMs < lending.untilMs) continue;
    lending.untilMs = env.nowMs + handoverTimeoutMs;
    if (!isWriting(state, lending)) settle(turn, lending);
  }
  const earmarked = new Map(earmarkedHoldings(estateOf(state)).map((each) => [keyOf(each), each]));
  for (const [key, standing] of earmarks) {
    if (isSameTarget(earmarked.get(key)?.promisedTo, standing.promisedTo)) continue;
    earmarks.delete(key);
    if (!earmarked.has(key)) settle(turn, standing);
  }
  for (const [key, { pool, prefix, use, promisedTo }] of earmarked) {
    // If this node inherited a block that was earmarked for itself, it only waits for the hold-down to end.
    if (promisedTo === undefined || promisedTo.member === state.member) continue;
    const standing = earmarks.get(key) ?? { pool, prefix, promisedTo, remindAtMs: env.nowMs };
    earmarks.set(key, standing);
    if (hasDeparted(turn, promisedTo.member)) standing.departedSinceMs ??= env.nowMs;
    if (use === 'committed') advance(turn, standing);
    if (env.nowMs >= standing.remindAtMs) remind(turn, standing);
  }
}

/**
 * Advances a handover on the holder: keeps the block closed, withdraws it when the VM's old pod has ended, and then
 * grants it to the target.
 */
function advance(turn: Turn, standing: Standing): void {
  const { state } = turn;
  const { pool, prefix, promisedTo } = standing;
  lend(turn, standing);
  const { used, phase } = state.blocks.get(keyOf(standing)) ?? {};
  if (used === 0) closeBlock(turn, 'moved', pool, prefix);
  if (phase !== 'withdrawn' || isWriting(state, standing)) return;
  if (standing.departedSinceMs !== undefined)
    return write(turn, standing, { kind: 'cancelPromise', promisedTo, rest: true });
  if (holdingAt(estateFor(turn, 'transfer'), standing) === undefined) return;
  const { length } = prefixOf(prefix);
  intend(turn, {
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
function remind(turn: Turn, standing: Standing): void {
  const { state, env } = turn;
  const { promisedTo, departedSinceMs } = standing;
  const { heartbeatMs, forgetRestMs } = state.tuning;
  const isConnected = state.peers.get(promisedTo.member)?.connected === true;
  standing.remindAtMs = env.nowMs + (departedSinceMs === undefined ? remindMs : heartbeatMs);
  if (departedSinceMs === undefined)
    sendStep(turn, promisedTo.member, standing, promisedTo.id, { kind: 'reminder' });
  else if (isConnected) standing.departedSinceMs = env.nowMs;
  else if (env.nowMs - departedSinceMs >= forgetRestMs && !isWriting(state, standing))
    write(turn, standing, { kind: 'cancelPromise', promisedTo });
}
