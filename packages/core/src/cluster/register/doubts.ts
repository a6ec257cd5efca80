/**
 * Each member counts the grants between itself and this node, and says so when it greets. Where it knows of more than this
 * node's register does, this node's disk may have gone back in time, or the other may lie.
 *
 * Guarantee: a word stops nobody. Guardians tell what is true where they keep the register. Where the own store alone
 * does, a start waits for what proves the word: grants that this node signed, or anything else that it published, and that its store has
 * forgotten. They come as soon as the two sets are compared.
 */
import { prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { overlapping } from '../../estate/index.ts';
import { quarantine } from '../blocks/index.ts';
import type { Alarm } from '../contract/index.ts';
import { estateOf, type PeerCounters, type Turn } from '../state/index.ts';

/** True when a member took, or gave and had acknowledged, more than the register knows of. */
export function contradicts(
  { state, env }: Turn,
  from: MemberId,
  { taken, given, durableSerial = 0 }: PeerCounters,
): boolean {
  const estate = estateOf(state);
  if (durableSerial > (estate.durableSerial ?? 0)) return true;
  // What somebody was given who is gone for good is forgotten after a while.
  const forgotten = env.replica.registers.isGone(from) ? Number.POSITIVE_INFINITY : 0;
  return taken > (estate.out[from] ?? forgotten) || given > (estate.in[from] ?? 0);
}

/** The same for all that the set had when this node started: it may have been stopped before it could stop itself. */
export function learnGivenBefore(turn: Turn): void {
  if (!isKeptHere(turn)) return;
  const { replica } = turn.env;
  // Only its own records are evidence, and each entry may cost a read from the disk.
  const ids = replica.recordsBy?.(turn.state.member) ?? replica.ids();
  const entries = ids.map((id) => replica.get(id));
  learnGiven(
    turn,
    entries.flatMap((each) => (each?.type === 'ownership' ? [each] : [])),
  );
}

/** True while this node's own store is all that keeps its register, and may be from the past. */
function isKeptHere({ state: { register } }: Turn): boolean {
  return register.proposing === undefined && !register.isGivenUp;
}

/**
 * Records came into the set. One that this node signed gives away what its own store, which alone keeps its register, still
 * has: then that store went back in time, and this node stops for good.
 */
export function learnGiven(turn: Turn, records: readonly SignedRecord[]): void {
  const { state } = turn;
  const { member } = state;
  if (!isKeptHere(turn)) return;
  const forgotten = records.find(
    ({ body, writer }) =>
      writer === member &&
      (body.kind === 'pool' || (body.kind === 'grant' && body.owner !== member)) &&
      overlapping(estateOf(state).holdings, body.pool, prefixOf(body.prefix)).some(({ record }) =>
        body.predecessors.includes(record),
      ),
  );
  if (forgotten === undefined) return learnPublished(turn);
  const { owner, prefix, pool, kind } = forgotten.body;
  const evidence =
    kind === 'pool'
      ? alarm('rolled-back', 'own-pool-lost', { member: owner })
      : alarm('rolled-back', 'own-grant-lost', { member: owner, pool, prefix });
  stopForGood(turn, owner, evidence);
}

/**
 * Another member counts more grants than this node's own store does, and has what this node published and its store forgot. Example: of two
 * nodes one gets an older copy of its disk. It was given blocks since then, and gave none.
 */
export function learnPublished(turn: Turn): void {
  const { state, env } = turn;
  const [by] = state.register.doubtedBy;
  if (by === undefined || state.quarantined) return;
  if (!env.replica.isFromPast || !isKeptHere(turn)) return;
  stopForGood(turn, by, alarm('rolled-back', 'own-transfers-lost', { member: by }));
}

function stopForGood(turn: Turn, member: MemberId, evidence: Alarm): void {
  quarantine(turn, member, evidence);
}
