// Periodic writes that keep a register small.

import type { MemberId } from '../../crypto/types.ts';
import { signRecord } from '../../entries/idsAndSignatures.ts';
import { coalesceBodies, type Estate, type Holding, lastGeneration } from '../../estate/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { hasUsedHalfOfLimit } from '../../replica/limits.ts';
import { storesRegisterAlone } from '../register/index.ts';
import { estateOf, mayCompact, type Turn } from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';

// Once per heartbeat, an owner coalesces its fragmented prefixes. Otherwise every `forget` would split the space
// further, because a reclaim takes one record per holding.
//
// Guarantee: coalescing moves no address and triggers no grant, so it ends when no more space arrives.

/**
 * The most `coalesce` records that this node writes per heartbeat. Each stays in the register until it is published.
 */
const maxCoalesceRecords = 16;

/**
 * Caches the lists of holdings that have nothing to coalesce. They are immutable, and seldom change between heartbeats.
 */
const alreadyCoalesced = new WeakSet<Estate['holdings']>();

/** Queues `coalesce` records for adjacent holdings. */
export function coalesceHoldings(turn: Turn): void {
  const { state, env } = turn;
  const estate = estateOf(state);
  if (alreadyCoalesced.has(estate.holdings) || !mayCoalesce(turn)) return;
  if (estate.unpublished !== undefined || isChangePending(state, 'coalesce')) return;
  // Stop coalescing at half of the publishing limit. The other half is kept for essential entries.
  if (hasUsedHalfOfLimit(env.replica.published(state.member))) return;
  const holdings = estate.holdings.filter((holding) => matchesView(turn, holding));
  const bodies = coalesceBodies({ ...estate, holdings }, state.network);
  if (bodies.length === 0 && holdings.length === estate.holdings.length)
    alreadyCoalesced.add(estate.holdings);
  for (const body of bodies.slice(0, maxCoalesceRecords)) {
    const record = signRecord(env.signer, body);
    queueIntent(turn, { kind: 'change', change: { kind: 'coalesce', record } });
  }
}

/**
 * True if this node may write a `coalesce` now. Checked again when the write is proposed, because the guardians may
 * have changed in between.
 */
export function mayCoalesce({ state }: Turn): boolean {
  if (!mayCompact(state) || !state.booted || state.quarantined || state.isLeaving) return false;
  // A node without guardians does not coalesce. After a rollback it would have lost the record, and its next grant
  // would contradict that record.
  return !storesRegisterAlone(state);
}

/**
 * True if the ownership view shows the holding's own record, undisputed. Only such holdings are coalesced, because an
 * invalid or disputed record would affect the whole merged prefix.
 */
function matchesView({ env }: Turn, { pool, prefix, record }: Holding): boolean {
  const viewEntry = env.replica.view.lookup(pool, prefix);
  return viewEntry?.record === record && !viewEntry.disputed;
}

// This section drops the grant counters of departed members, so that a register does not grow with its past partners.
// The counter of grants to a member is dropped when that member departs. The counter of grants from a member stays
// until a checkpoint has retired the member, because until then a grant may still be in flight.

/** Departed members' grant counters are dropped in batches of this size, because each batch costs a register write. */
const pruneBatchSize = 64;

/**
 * How many retired donors keep their grant counters in this node's register. The floor does not rise above their
 * generations. A grant in flight therefore falls below the floor only after this node has accepted later ones from that
 * many donors, however long it was off or cut off.
 */
export const retiredCountersToKeep = 16;

/** Drops from this node's register the grant counters of departed members that it no longer needs. */
export function pruneGrantCounters(turn: Turn): void {
  if (!turn.state.booted || turn.state.quarantined) return;
  pruneRecipientCounters(turn);
  pruneDonorCounters(turn);
}

function pruneDonorCounters(turn: Turn): void {
  const { state, env } = turn;
  const { checkpoint } = env.replica;
  const estate = estateOf(state);
  if (checkpoint === undefined || estate.sealed || isChangePending(state, 'dropCounter')) return;
  const retired = Object.keys(estate.in)
    .filter((member) => isRetired(env.replica, member))
    .map((member) => ({ member, last: lastGeneration(estate, member) }))
    .sort((one, other) => one.last - other.last);
  // Cap the floor at the current generation: a Byzantine donor may have claimed any, and a floor in the future would
  // lock out all new donors.
  const generationFloor = Math.min(
    retired.at(-retiredCountersToKeep)?.last ?? 0,
    checkpoint.generation,
  );
  for (const { member } of retired
    .filter(({ last }) => last < generationFloor)
    .slice(0, pruneBatchSize)) {
    queueIntent(turn, { kind: 'change', change: { kind: 'dropCounter', member } });
  }
}

function pruneRecipientCounters(turn: Turn): void {
  const { state } = turn;
  const { out } = estateOf(state);
  if (isChangePending(state, 'prune')) return;
  const departed = Object.keys(out).filter((member) => isCounterPrunable(turn, member));
  if (departed.length < pruneBatchSize) return;
  for (const member of departed.slice(0, pruneBatchSize)) {
    queueIntent(turn, { kind: 'change', change: { kind: 'prune', member } });
  }
}

/** True for a member that has departed for certain, and to which no grant is outstanding. */
function isCounterPrunable({ state, env }: Turn, member: MemberId): boolean {
  const { registers } = env.replica;
  if (!registers.isGone(member) || registers.isOverridden(member)) return false;
  return estateOf(state).outbox.every(({ to }) => to !== member);
}
