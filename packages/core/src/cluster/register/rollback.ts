/**
 * Detects rollbacks of this node. Each member's `hello` has its counts of the grants between the two. If they exceed
 * those in this node's register, either this node's disk was rolled back or the member is Byzantine.
 *
 * Guarantee: an unproven claim quarantines no node. If the register has guardians, they settle it. If this node stores
 * it alone, a start waits for proof: grants or other entries that this node signed and its disk has forgotten. They
 * arrive as soon as the two nodes sync their replicated sets.
 */
import { prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { overlapping } from '../../estate/index.ts';
import { quarantine } from '../blocks/index.ts';
import type { Alarm } from '../contract/index.ts';
import { estateOf, type PeerCounters, type Turn } from '../state/index.ts';

/**
 * True if the counters that `from` reports are ahead of this node's estate, which suggests a rollback. They count the
 * grants in each direction, and the changes of this node's durable allocations.
 */
export function arePeerCountersAhead(
  { state, env }: Turn,
  from: MemberId,
  { taken, given, durableSerial = 0 }: PeerCounters,
): boolean {
  const estate = estateOf(state);
  if (durableSerial > (estate.durableSerial ?? 0)) return true;
  // The counter of grants to a departed member is eventually pruned, so its absence proves nothing.
  const defaultCounter = env.replica.registers.isGone(from) ? Number.POSITIVE_INFINITY : 0;
  return taken > (estate.out[from] ?? defaultCounter) || given > (estate.in[from] ?? 0);
}

/**
 * Runs `checkRecordsForRollback` on the records that were already stored at startup: the last start may have ended before it could
 * quarantine itself.
 */
export function checkRollbackAtStart(turn: Turn): void {
  if (!isRegisterOnlyLocal(turn)) return;
  const { replica } = turn.env;
  // Load only the records that this node signed. No others prove a rollback, and each entry may cost a disk read.
  const ids = replica.recordsBy(turn.state.member);
  const entries = ids.map((id) => replica.get(id));
  checkRecordsForRollback(
    turn,
    entries.flatMap((each) => (each?.type === 'ownership' ? [each] : [])),
  );
}

/** True while this node stores its register alone, so that no guardian could correct a rollback. */
function isRegisterOnlyLocal({ state: { register } }: Turn): boolean {
  return register.proposing === undefined && !register.isGivenUp;
}

/**
 * Checks new records for proof of a rollback, while this node stores its register alone. If it signed a record that
 * supersedes a holding which its estate still has, it quarantines itself permanently.
 */
export function checkRecordsForRollback(turn: Turn, records: readonly SignedRecord[]): void {
  const { state } = turn;
  const { member } = state;
  if (!isRegisterOnlyLocal(turn)) return;
  const lostRecord = records.find(
    ({ body, writer }) =>
      writer === member &&
      (body.kind === 'pool' || (body.kind === 'grant' && body.owner !== member)) &&
      overlapping(estateOf(state).holdings, body.pool, prefixOf(body.prefix)).some(({ record }) =>
        body.predecessors.includes(record),
      ),
  );
  if (lostRecord === undefined) return checkLogForRollback(turn);
  const { owner, prefix, pool, kind } = lostRecord.body;
  const evidence =
    kind === 'pool'
      ? alarm('rolled-back', 'own-pool-lost', { member: owner })
      : alarm('rolled-back', 'own-grant-lost', { member: owner, pool, prefix });
  quarantinePermanently(turn, owner, evidence);
}

/**
 * Quarantines this node for a rollback if two signs coincide. A member counts more grants than this node's register,
 * and the replicated set has entries that this node published but its disk had lost. Example: one of two nodes is
 * rolled back, and had only accepted grants since the snapshot, so no grant that it signed proves the rollback.
 */
export function checkLogForRollback(turn: Turn): void {
  const { state, env } = turn;
  const [doubter] = state.register.doubtedBy;
  if (doubter === undefined || state.quarantined) return;
  if (!env.replica.isFromPast || !isRegisterOnlyLocal(turn)) return;
  quarantinePermanently(
    turn,
    doubter,
    alarm('rolled-back', 'own-transfers-lost', { member: doubter }),
  );
}

function quarantinePermanently(turn: Turn, member: MemberId, evidence: Alarm): void {
  quarantine(turn, member, evidence);
}
