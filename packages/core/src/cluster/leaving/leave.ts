/**
 * Leaving for good, in order: blocks are withdrawn as they fall empty; the reserve goes to other members; the register
 * is sealed; and the node stays until it keeps nobody else's register.
 */
import { bitsOf, formatPrefix, prefixOf, sizeOf, supernet } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { wholeReserve } from '../../estate/index.ts';
import { mayReceive } from '../../fence/index.ts';
import { servesZone } from '../../pool/zones.ts';
import { certify, encodeCertificate } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { estateFor, hasBlocks, shutAll } from '../blocks/index.ts';
import { heldHere } from '../fences/index.ts';
import { keptNow, publishProof } from '../guarding/index.ts';
import { isReachable, livingMembers, seemsAlive } from '../members/index.ts';
import { isBusy } from '../proposing/index.ts';
import { guardedFrom, openBorn, readOwn } from '../register/index.ts';
import { estateOf, isLargeCluster, send, sliceOf, type Turn } from '../state/index.ts';
import { intend, isOnItsWay } from '../writes/index.ts';

/**
 * How long the reserve waits for blocks that were open. Example: of 10.0.0.0/16 a node had opened the first /26, and its containers have
 * just ended. A moment later it gives the whole, by one record; before, it would give ten pieces around that block. Milliseconds.
 */
const gatherMs = 60_000;

/** An operator wants this node to leave, now or before this start. */
export function beginLeaving({ state, env }: Turn): void {
  const slice = sliceOf(state, 'leaving');
  if (!slice.isLeaving) slice.gathersUntilMs = env.nowMs + gatherMs;
  slice.isLeaving = true;
}

/** Takes the next step of leaving; called at each upkeep until it is done. */
export function leaveDue(turn: Turn): void {
  const { state } = turn;
  if (!state.isLeaving || state.hasLeft || state.quarantined) return;
  // The guardians of a retired member have deleted its register, and no member listens to it.
  if (isRetired(turn.env.replica, state.member)) return endLeaving(turn);
  // The set may prove a seal that this node never stored, and whose guardians have left since.
  const isSealed = turn.env.replica.registers.isGone(state.member);
  if (isSealed && !state.booted && !hasBlocks(state)) return farewell(turn);
  // A start that finds its register sealed by an earlier one never boots: the farewell is all that is left to do.
  if (!state.booted && !(state.register.isRead && estateOf(state).sealed)) return;
  shutAll(turn, 'leaving');
  if (isOnItsWay(state, ({ kind }) => kind === 'change' || kind === 'grant')) return;
  if (estateOf(state).sealed) return farewell(turn);
  if (handOver(turn) || estateOf(state).holdings.length > 0) return;
  if (estateOf(state).outbox.length > 0 || state.inFlight !== undefined) return;
  // Members do not answer the census of a sealed node.
  if (state.censuses.taken !== undefined) return;
  // Sealed last: a node that finds its register sealed, and blocks in its run directory, takes it for a forget by others.
  if (!hasBlocks(state) && !isAboutToBeGuarded(turn) && heldHere(state) === 0) seal(turn);
}

/**
 * True for a member that has just joined and is about to get guardians. It waits for them: they can still say how far
 * it had accepted what others were giving it, when its own store is gone.
 */
function isAboutToBeGuarded(turn: Turn): boolean {
  const { state } = turn;
  const kept = state.register.proposing?.proposer.set.members.length ?? 1;
  const inReach = livingMembers(turn).filter(
    (member) => member === state.member || state.peers.get(member)?.connected,
  );
  return kept < guardedFrom && inReach.length >= guardedFrom;
}

/**
 * Gives the reserve away in as few pieces as it can, but for what containers of an earlier life use there: each to the heir that
 * has what lies beside it, so that they become one, and what has no such neighbour to somebody who has little of the pool. Were each for just
 * anybody, some would have much after some have left and others crumbs, and each of these takes a record.
 */
function handOver(turn: Turn): boolean {
  const { state, env } = turn;
  const heirs = heirsOf(turn);
  if (hasBlocks(state) && env.nowMs < state.gathersUntilMs) return false;
  if (heirs.length === 0) return false;
  const estate = estateFor(turn, 'transfer');
  const pools = [...new Set(estate.holdings.map(({ pool }) => pool))];
  const given = pools.flatMap((pool) =>
    wholeReserve(estate, pool).map((prefix) => ({ pool, prefix })),
  );
  for (const { pool, prefix } of given) {
    const beside = env.replica.view.lookup(pool, besideOf(prefixOf(prefix)))?.owner;
    if (beside !== undefined && isComing(turn, beside)) continue;
    const able = preferZone(
      turn,
      pool,
      heirs.filter((heir) => mayReceive(state.fences.get(pool), heir)),
    );
    if (able.length === 0) continue;
    const to = able.find((heir) => heir === beside) ?? poorer(turn, pool, able);
    const { length } = prefixOf(prefix);
    intend(turn, { kind: 'grant', to, pool, length, minLeft: 0, prefix });
  }
  return given.length > 0;
}

/** The heirs that the pool serves, or else all: a zone's last member must be able to leave. */
function preferZone(
  { state, env }: Turn,
  name: string,
  heirs: readonly MemberId[],
): readonly MemberId[] {
  const pool = state.pools.get(name) ?? {};
  const served = heirs.filter((heir) => servesZone(pool, env.replica.members.get(heir)?.zone));
  return served.length > 0 ? served : heirs;
}

/**
 * True for an heir that is not connected yet: a message connects the two, or shows that it does not come. In a large cluster most are
 * not, and what they have would never grow together again with what lies beside it.
 */
function isComing(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  if (isReachable(state, member) || env.replica.registers.isGone(member)) return false;
  if (!isLargeCluster(state) || !seemsAlive(turn, member)) return false;
  if (!state.called.has(member)) {
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
  }
  return true;
}

/**
 * Of two heirs by chance the one that has less of a pool, as the view has it; `heirs` has one at least. By chance, because whoever has least
 * of all may be leaving as well, and not have told this node: three of them would give each other the same pieces for ever.
 */
function poorer({ env }: Turn, pool: string, heirs: readonly MemberId[]): MemberId {
  const shares = env.replica.view.shares(pool);
  const drawn = (): MemberId => heirs[Math.floor(env.random() * heirs.length)] as MemberId;
  const [one, other] = [drawn(), drawn()];
  return (shares.get(one) ?? 0n) < (shares.get(other) ?? 0n) ? one : other;
}

/** The address next to a prefix, in the other half of what the two are halves of: 10.0.2.255 for 10.0.3.0/24, and not 10.0.4.0. */
function besideOf(prefix: Prefix): Cidr {
  const whole = supernet(prefix) ?? prefix;
  const isFirst = whole.value === prefix.value;
  const value = isFirst ? prefix.value + sizeOf(prefix) : prefix.value - 1n;
  return formatPrefix({ ...prefix, value, length: bitsOf(prefix.family) });
}

/**
 * Connected members that stay. Where everybody leaves, say n1 and n2 at once, space goes to lower member ids only:
 * else the two would give each other the same pieces for ever. The last one keeps everything until its agent stops.
 */
function heirsOf(turn: Turn): readonly MemberId[] {
  const { state, env } = turn;
  const { members, registers } = env.replica;
  const inReach = [...state.peers].filter(([member, peer]) => {
    return peer.connected && members.has(member) && !registers.isGone(member);
  });
  const staying = inReach.filter(([, peer]) => !peer.isLeaving);
  const heirs = staying.length > 0 ? staying : inReach.filter(([member]) => member < state.member);
  return heirs.map(([member]) => member);
}

/** Nothing is left here: ends the register, with votes that anybody can check. */
function seal(turn: Turn): void {
  const { state } = turn;
  const { register } = state;
  if (register.proposing === undefined) {
    openBorn(turn);
    readOwn(turn);
    return;
  }
  if (isBusy(register.proposing) || register.writing !== undefined) return;
  const to = [...turn.env.replica.members.keys()].find((member) => member !== state.member);
  if (to === undefined) return endLeaving(turn);
  const counter = (estateOf(state).out[to] ?? 0) + 1;
  const change = { kind: 'seal' as const, to, counter, records: [] };
  intend(turn, { kind: 'change', change });
}

/** The register is sealed: publishes the proof, and waits until no other member needs this one as a guardian. */
function farewell(turn: Turn): void {
  const { state, env } = turn;
  const { proposing } = state.register;
  if (!env.replica.registers.isGone(state.member)) {
    const { proven } = state.register;
    if (proposing === undefined) return;
    if (proven?.decided.cell.value.sealed !== true) {
      readOwn(turn);
      return;
    }
    const { epoch, decided } = proven;
    const { ballot, cell, votes = [] } = decided;
    const certificate = certify(state.member, epoch, { ballot, cell, votes });
    if (certificate !== undefined && !state.queue.some(({ kind }) => kind === 'publish')) {
      publishProof(turn, state.member, encodeCertificate(certificate));
    }
    return;
  }
  if (guardedHere(turn).length === 0) endLeaving(turn);
}

/** Nobody needs this node any more: its agent may stop. */
function endLeaving({ state, effects }: Turn): void {
  sliceOf(state, 'leaving').hasLeft = true;
  effects.push({ type: 'event', event: { type: 'left' } });
}

/**
 * Members whose register is kept here in its latest epoch: those that live, and those that are gone while something is
 * still on its way from them, which takes the votes of their guardians.
 */
function guardedHere(turn: Turn): readonly MemberId[] {
  const { state } = turn;
  const { registers } = turn.env.replica;
  return [...state.keptEpochs.keys()].filter((owner) => {
    const kept = keptNow(turn, owner)?.record;
    if (owner === state.member || kept === undefined) return false;
    if (!registers.isGone(owner)) return true;
    const canVote = kept.abstains === undefined && !registers.isOverridden(owner);
    return canVote && (kept.accepted?.cell.value.outbox.length ?? 0) > 0;
  });
}
