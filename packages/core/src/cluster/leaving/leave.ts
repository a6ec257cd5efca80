import type { MemberId } from '../../crypto/types.ts';
import { wholeReserve } from '../../estate/index.ts';
import { mayReceiveSpace } from '../../fence/index.ts';
import { servesZone } from '../../pool/zones.ts';
import { certify, encodeCertificate } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { closeAllBlocks, hasBlocks, usableEstate } from '../blocks/index.ts';
import { countHeldAddresses } from '../fences/index.ts';
import { publishProof } from '../guarding/index.ts';
import {
  currentMembers,
  isEphemeral,
  isOnlyOneMemberStaying,
  isReachable,
  possibleGuardians,
  preferLasting,
  seemsAlive,
} from '../members/index.ts';
import { isBusy } from '../proposing/index.ts';
import { minMembersForGuardians, openInitialAcceptor, readOwnRegister } from '../register/index.ts';
import { estateOf, isLargeCluster, send, sliceOf, type Turn } from '../state/index.ts';
import { isIntentPending, queueIntent } from '../writes/index.ts';
import { grantDurableBlocks } from './durable.ts';
import { staysAsGuardian } from './guarded.ts';
import { grantPinnedBlocks } from './pinned.ts';
import { adjacentOwner, grantToBestHeir } from './recipient.ts';

/**
 * How long a leaving node waits for its open blocks to return to the reserve before it grants the reserve. Example: it
 * owns 10.0.0.0/16, and the containers in its one open /26 have just ended. After a short wait it grants the whole /16
 * in one record, instead of ten fragments around that block. Milliseconds.
 */
const emptyBlocksWaitMs = 60_000;

/** Starts leaving the cluster, or resumes a leave that an operator ordered before this start. */
export function beginLeaving({ state, env }: Turn): void {
  const slice = sliceOf(state, 'leaving');
  if (!slice.isLeaving) slice.gathersUntilMs = env.nowMs + emptyBlocksWaitMs;
  slice.isLeaving = true;
}

/** Takes the next step of leaving the cluster. The reducer calls it repeatedly until this node has left. */
export function advanceLeave(turn: Turn): void {
  const { state } = turn;
  if (!state.isLeaving || state.hasLeft || state.quarantined) return;
  // A retired node has nothing left to do: its guardians have deleted its register, and all members ignore it.
  if (isRetired(turn.env.replica, state.member)) return endLeaving(turn);
  // Check the replicated set too. It may prove a seal that this node never stored, and cannot read from its guardians
  // because they have left. Its pending writes then never end, and no longer matter.
  const isSealed = turn.env.replica.registers.isGone(state.member);
  if (isSealed && !hasBlocks(state)) return finishAfterSeal(turn);
  // Continue without a boot if an earlier start sealed the register. This start then never boots, but it must still
  // finish the leave in `finishAfterSeal`.
  if (!state.booted && !(state.register.isRead && estateOf(state).sealed)) return;
  closeAllBlocks(turn, 'leaving');
  if (isIntentPending(state, ({ kind }) => kind === 'change' || kind === 'grant')) return;
  if (estateOf(state).sealed) return finishAfterSeal(turn);
  const recipientsForPool = (pool: string): readonly MemberId[] =>
    recipientsOf(turn, pool, possibleHeirs(turn));
  grantDurableBlocks(turn, recipientsForPool);
  grantPinnedBlocks(turn, recipientsForPool);
  if (grantReserve(turn) || estateOf(state).holdings.length > 0) return;
  if (estateOf(state).outbox.length > 0 || state.inFlight !== undefined) return;
  // Finish a running census before the seal, because members do not answer the census of a sealed node.
  if (state.censuses.taken !== undefined) return;
  // Seal only after the last block is gone: a node that finds its register sealed while it has blocks concludes that it
  // was forgotten.
  if (!hasBlocks(state) && !isAboutToGetGuardians(turn) && countHeldAddresses(state) === 0)
    seal(turn);
}

/**
 * True if this node has just joined and is about to get guardians. It waits for them before sealing, because they can
 * still report which grants it accepted after its own disk is gone.
 */
function isAboutToGetGuardians(turn: Turn): boolean {
  const { state } = turn;
  const guardianCount = state.register.proposing?.proposer.set.members.length ?? 1;
  const connected = possibleGuardians(turn, currentMembers(turn)).filter(
    (member) => member === state.member || state.peers.get(member)?.connected,
  );
  return (
    guardianCount < minMembersForGuardians &&
    connected.length >= minMembersForGuardians &&
    !isOnlyOneMemberStaying(state)
  );
}

/**
 * Grants the reserve in as few prefixes as possible, except space that containers of an earlier member on this machine
 * use.
 */
function grantReserve(turn: Turn): boolean {
  const { state, env } = turn;
  const heirs = possibleHeirs(turn);
  if (hasBlocks(state) && env.nowMs < state.gathersUntilMs) return false;
  if (heirs.length === 0) return false;
  const estate = usableEstate(turn, 'transfer');
  const pools = [...new Set(estate.holdings.map(({ pool }) => pool))];
  const pieces = pools.flatMap((pool) =>
    wholeReserve(estate, pool).map((prefix) => ({ pool, prefix })),
  );
  for (const { pool, prefix } of pieces) {
    const neighbour = adjacentOwner(turn, { pool, prefix });
    if (neighbour !== undefined && dialIfAlive(turn, neighbour)) continue;
    const recipients = recipientsOf(turn, pool, heirs);
    if (recipients.length > 0) grantToBestHeir(turn, { pool, prefix }, recipients);
  }
  return pieces.length > 0;
}

/** Returns the heirs that should receive space of this pool. */
function recipientsOf(turn: Turn, pool: string, heirs: readonly MemberId[]): readonly MemberId[] {
  const { state } = turn;
  const permitted = heirs.filter((heir) => mayReceiveSpace(state.fences.get(pool), heir));
  return preferLasting(turn, preferZone(turn, pool, permitted));
}

/** Returns the heirs in the pool's zones. If there are none, returns all, so that a zone's last member can leave. */
function preferZone(
  { state, env }: Turn,
  name: string,
  heirs: readonly MemberId[],
): readonly MemberId[] {
  const pool = state.pools.get(name) ?? {};
  const inZone = heirs.filter((heir) => servesZone(pool, env.replica.members.get(heir)?.zone));
  return inZone.length > 0 ? inZone : heirs;
}

/**
 * True for a preferred recipient in a large cluster that is not connected but may be alive; a message dials it. Most
 * members are not connected there, so without waiting for them adjacent prefixes would never coalesce.
 */
function dialIfAlive(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  if (isReachable(state, member) || env.replica.registers.isGone(member)) return false;
  if (!isLargeCluster(state) || !seemsAlive(turn, member) || isEphemeral(turn, member))
    return false;
  if (!state.pendingDials.has(member)) {
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
  }
  return true;
}

/**
 * The possible recipients: connected members that are not leaving. If all are leaving, space goes only to lower member
 * ids, or two of them would pass the same prefixes back and forth. The last one keeps everything until its agent stops.
 */
function possibleHeirs(turn: Turn): readonly MemberId[] {
  const { state, env } = turn;
  const { members, registers } = env.replica;
  const connected = [...state.peers].filter(([member, peer]) => {
    return peer.connected && members.has(member) && !registers.isGone(member);
  });
  const staying = connected.filter(([, peer]) => !peer.isLeaving);
  const heirs =
    staying.length > 0 ? staying : connected.filter(([member]) => member < state.member);
  return heirs.map(([member]) => member);
}

/** Seals the empty register, with votes that any member can verify. */
function seal(turn: Turn): void {
  const { state } = turn;
  const { register } = state;
  if (register.proposing === undefined) {
    openInitialAcceptor(turn);
    readOwnRegister(turn);
    return;
  }
  if (isBusy(register.proposing) || register.writing !== undefined) return;
  const to = [...turn.env.replica.members.keys()].find((member) => member !== state.member);
  if (to === undefined) return endLeaving(turn);
  const counter = (estateOf(state).out[to] ?? 0) + 1;
  const change = { kind: 'seal' as const, to, counter, records: [] };
  queueIntent(turn, { kind: 'change', change });
}

/** The register is sealed: publishes the proof, and waits until no other member needs this one as a guardian. */
function finishAfterSeal(turn: Turn): void {
  const { state, env } = turn;
  const { proposing } = state.register;
  if (!env.replica.registers.isGone(state.member)) {
    const { proven } = state.register;
    if (proposing === undefined) return;
    if (proven?.decided.cell.value.sealed !== true) {
      readOwnRegister(turn);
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
  if (!staysAsGuardian(turn)) endLeaving(turn);
}

/** Completes the leave: no member needs this node any more, so its agent may stop. */
function endLeaving({ state, effects }: Turn): void {
  sliceOf(state, 'leaving').hasLeft = true;
  effects.push({ type: 'event', event: { type: 'left' } });
}
