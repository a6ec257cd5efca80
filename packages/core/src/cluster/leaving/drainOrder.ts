/**
 * Issues, verifies and spreads the drain order. Each node forwards a newer order to all its peers, and tells every peer
 * that connects.
 *
 * Guarantee: nothing is stored, so a drain ends by itself when its order is no longer renewed.
 */
import type { MemberId } from '../../crypto/types.ts';
import {
  type DrainOrder,
  encodeDrainingList,
  isValidDrainOrder,
  signDrainOrder,
} from '../../entries/drainOrder.ts';
import type { Input, Message } from '../contract/index.ts';
import { connectedPeers } from '../members/index.ts';
import { send, sliceOf, type Turn } from '../state/index.ts';
import { applyDrains } from './drain.ts';

type DrainInput = Extract<Input, { type: 'orderDrains' }>;
type DrainsMessage = Extract<Message, { type: 'drains' }>;

/** An order lapses after this time. That outlasts a move of its issuer to another node. Milliseconds. */
const orderLifetimeMs = 900_000;
/** An unchanged order is issued again after this time. Milliseconds. */
const renewIntervalMs = 60_000;

/** Issues an order with these lists, unless the current one has them and is recent. */
export function orderDrains(turn: Turn, lists: DrainInput): void {
  const { state, env } = turn;
  if (!env.replica.admissions.mayOrder(state.member)) return;
  const draining = encodeDrainingList(lists.draining, lists.cordoned ?? []);
  const deleted = [...new Set(lists.deleted)].sort();
  const { order, lapsesAtMs = 0 } = state.drains ?? {};
  const isSame =
    draining.join() === (order?.draining.join() ?? '') &&
    deleted.join() === (order?.deleted.join() ?? '');
  const needsRenewal =
    draining.length + deleted.length > 0 &&
    lapsesAtMs - env.nowMs <= orderLifetimeMs - renewIntervalMs;
  if (isSame && !needsRenewal) return;
  // The clock usually outbids orders that this node has not seen. If not, a peer replies with the newer one.
  const sequence = Math.max((validOrder(turn)?.sequence ?? 0) + 1, Math.floor(env.wallMs ?? 0));
  if (!Number.isSafeInteger(sequence)) return;
  adoptOrder(
    turn,
    signDrainOrder(state.network, env.signer, { sequence, draining, deleted }),
    orderLifetimeMs,
  );
}

/** Adopts a peer's order if it is newer than this node's, and replies with this node's if it is older. */
export function onDrainOrderMessage(turn: Turn, from: MemberId, message: DrainsMessage): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'leaving');
  const { order, leftMs } = message;
  const current = validOrder(turn);
  if (current === undefined || isNewer(order, current)) {
    const { admissions } = env.replica;
    if (!admissions.mayOrder(order.by)) slice.unverifiedDrains = { from, message };
    if (isValidDrainOrder(state.network, { admissions, verify: env.verify }, order))
      adoptOrder(turn, order, Math.min(leftMs, orderLifetimeMs));
  } else if (isNewer(current, order)) sendOrder(turn, from);
}

/** Tells a peer that has sent `hello` of the order in force. */
export function sendDrainOrderIfInForce(turn: Turn, to: MemberId): void {
  const { drains } = turn.state;
  if (drains !== undefined && turn.env.nowMs < drains.lapsesAtMs) sendOrder(turn, to);
}

/** Evaluates the order again, because members have joined or departed, or their roles have changed. */
export function reevaluateDrainOrder(turn: Turn): void {
  const slice = sliceOf(turn.state, 'leaving');
  const unverified = slice.unverifiedDrains;
  slice.unverifiedDrains = undefined;
  if (unverified !== undefined) onDrainOrderMessage(turn, unverified.from, unverified.message);
  applyDrains(turn);
}

/** The latest order, unless its signer has lost the right to give orders. */
function validOrder({ state, env }: Turn): DrainOrder | undefined {
  const order = state.drains?.order;
  return order && env.replica.admissions.mayOrder(order.by) ? order : undefined;
}

function isNewer(one: DrainOrder, other: DrainOrder): boolean {
  return one.sequence === other.sequence ? one.by > other.by : one.sequence > other.sequence;
}

function adoptOrder(turn: Turn, order: DrainOrder, leftMs: number): void {
  const slice = sliceOf(turn.state, 'leaving');
  const lapsesAtMs = turn.env.nowMs + leftMs;
  slice.drains ??= {
    order,
    lapsesAtMs,
    listed: new Set(),
    deleted: new Set(),
    cordoned: new Set(),
    unresponsive: new Set(),
    staying: 0,
    checkAtMs: Number.POSITIVE_INFINITY,
    pauseMs: 0,
    handOverAtMs: 0,
    beganAtMs: 0,
  };
  slice.drains.order = order;
  slice.drains.lapsesAtMs = lapsesAtMs;
  // The peer that sent the order gets it too, because an agent of 0.8.0 grants this node no cooling block before that.
  for (const peer of connectedPeers(turn)) sendOrder(turn, peer);
  applyDrains(turn);
}

function sendOrder(turn: Turn, to: MemberId): void {
  const { drains } = turn.state;
  if (drains === undefined) return;
  const leftMs = Math.max(0, Math.floor(drains.lapsesAtMs - turn.env.nowMs));
  send(turn, to, { type: 'drains', order: drains.order, leftMs });
}
