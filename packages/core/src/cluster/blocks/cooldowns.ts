/**
 * Cooldowns that travel with their blocks. A draining node cannot wait for a cooldown, because its machine may be off by
 * then. It tells the members that may get the block, and they neither open nor offer it until the time is over.
 *
 * Cooldowns are kept in memory only. Safety never depends on them.
 */
import { overlaps, prefixOf } from '../../address/index.ts';
import { defaultRestMs } from '../../book/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { overlapping } from '../../estate/index.ts';
import { type Message, maxCooldowns, type Piece } from '../contract/index.ts';
import {
  type BlockCooldown,
  blockKey,
  estateOf,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';

/** Records the cooldown of a block that this node has withdrawn, and tells its guardians, which may reclaim the block. */
export function beginCooldown(turn: Turn, { pool, prefix }: Piece, leftMs: number): void {
  const { state, env } = turn;
  const cooldown = { pool, prefix, untilMs: env.nowMs + leftMs };
  addCooldowns(state, [cooldown]);
  for (const { member } of estateOf(state).guardians.members)
    if (member !== state.member) sendCooldowns(turn, member, [cooldown]);
}

/** Tells the recipient of a grant of the cooldowns in it. Call it before sending the grant. */
export function sendGrantCooldowns(turn: Turn, to: MemberId, granted: Piece): void {
  const cooldownsInGrant = listCooldowns(turn.state).filter(
    ({ pool, prefix }) =>
      pool === granted.pool && overlaps(prefixOf(prefix), prefixOf(granted.prefix)),
  );
  sendCooldowns(turn, to, cooldownsInGrant);
}

/** Tells a peer that has sent `hello` of the cooldowns in its own space, because its agent may have restarted. */
export function resendCooldowns(turn: Turn, to: MemberId): void {
  const { view } = turn.env.replica;
  const recipientCooldowns = listCooldowns(turn.state).filter(
    ({ pool, prefix }) => view.lookup(pool, prefix)?.owner === to,
  );
  sendCooldowns(turn, to, recipientCooldowns);
}

/**
 * Records the cooldowns that a peer reports. One in space that this node already has must have begun before this start,
 * or a Byzantine member could keep that space unusable.
 */
export function onCooldowns(
  { state, env }: Turn,
  { blocks }: Extract<Message, { type: 'cooldowns' }>,
): void {
  const { holdings } = estateOf(state);
  const validCooldowns = blocks.flatMap(({ pool, prefix, leftMs }) => {
    const { blockLength, restMs = defaultRestMs } = state.pools.get(pool) ?? {};
    if (prefixOf(prefix).length !== blockLength) return [];
    const isOwn = overlapping(holdings, pool, prefixOf(prefix)).length > 0;
    const untilMs = Math.min(env.nowMs + leftMs, (isOwn ? state.startedAtMs : env.nowMs) + restMs);
    return untilMs > env.nowMs ? [{ pool, prefix, untilMs }] : [];
  });
  addCooldowns(state, validCooldowns);
}

/** Drops the cooldowns that have ended. */
export function expireCooldowns({ state, env }: Turn): void {
  if (cooldownsWakeMs(state) > env.nowMs) return;
  const unexpiredCooldowns = [...(state.cooldowns ?? [])].filter(
    ([, { untilMs }]) => untilMs > env.nowMs,
  );
  sliceOf(state, 'blocks').cooldowns = new Map(unexpiredCooldowns);
}

/** When the next cooldown ends, in one pool or in all. */
export function cooldownsWakeMs({ cooldowns }: NodeState, onlyPool?: string): number {
  let atMs = Number.POSITIVE_INFINITY;
  for (const { pool, untilMs } of cooldowns?.values() ?? [])
    if (onlyPool === undefined || pool === onlyPool) atMs = Math.min(atMs, untilMs);
  return atMs;
}

function listCooldowns({ cooldowns }: NodeState): readonly BlockCooldown[] {
  return [...(cooldowns?.values() ?? [])];
}

function addCooldowns(state: NodeState, added: readonly BlockCooldown[]): void {
  const all = new Map(state.cooldowns);
  for (const each of added) {
    const key = blockKey(each.pool, each.prefix);
    if (all.size < maxCooldowns && each.untilMs > (all.get(key)?.untilMs ?? 0)) all.set(key, each);
  }
  sliceOf(state, 'blocks').cooldowns = all;
}

function sendCooldowns(turn: Turn, to: MemberId, cooldowns: readonly BlockCooldown[]): void {
  const blocks = cooldowns
    .map(({ pool, prefix, untilMs }) => ({
      pool,
      prefix,
      leftMs: Math.ceil(untilMs - turn.env.nowMs),
    }))
    .filter(({ leftMs }) => leftMs > 0);
  if (blocks.length > 0) send(turn, to, { type: 'cooldowns', blocks });
}
