/** Computes the bases that members propose. A faulty proposer can delay only its own proposals. */

import { type Base, baseId, type Proposal } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import { baseAt, hasCut } from '../../replica/checkpoints.ts';
import { decodeVector } from '../../replica/wire.ts';
import type { Computed, Turn } from '../state/index.ts';
import { checkpointsOf } from './state.ts';

/** Computed bases that are kept. */
const maxComputed = 4;

/** The base of a proposal, if this node has the entries before its cut and computes the same id. */
export function computedFor(turn: Turn, { id, cuts }: Proposal): Computed | undefined {
  const { state, env } = turn;
  const { computed, wrongCuts, computeAtMs } = checkpointsOf(turn);
  const known = computed.get(id);
  if (known !== undefined) return known;
  for (const [proposer, bytes] of cuts) {
    if (wrongCuts.has(bytes) || !env.replica.admissions.wasAdmitted(proposer)) continue;
    if (env.nowMs < (computeAtMs.get(proposer) ?? 0)) continue;
    const cut = decodeVector(bytes);
    if (!cut.ok || !hasCut(env.replica, cut.value)) continue;
    const base = baseAt(env.replica, cut.value);
    const isRight = base !== undefined && baseId(base) === id;
    if (!isRight || computed.size >= maxComputed)
      computeAtMs.set(proposer, env.nowMs + state.tuning.heartbeatMs);
    if (isRight) return remember(turn, id, base);
    wrongCuts.add(bytes);
  }
  return undefined;
}

/**
 * The voters of a proposal that `computedFor` accepts. They are kept after the base is dropped: counting signatures would otherwise
 * recompute a faulty member's proposals in turn, and displace the base that a quorum supports.
 */
export function votersOf(turn: Turn, proposal: Proposal): readonly MemberId[] | undefined {
  return checkpointsOf(turn).voters.get(proposal.id) ?? computedFor(turn, proposal)?.base.voters;
}

/** Keeps a base that this node has computed, and drops the oldest if there are too many. */
export function remember(turn: Turn, id: string, base: Base): Computed {
  const { computed, voters } = checkpointsOf(turn);
  voters.set(id, base.voters);
  const entry = { base };
  const [oldest] = computed.set(id, entry).keys();
  if (computed.size > maxComputed && oldest !== undefined) computed.delete(oldest);
  return entry;
}
