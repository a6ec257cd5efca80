/**
 * Once per heartbeat, an owner coalesces its fragmented prefixes. Otherwise every `forget` would split the space further, because a
 * reclaim takes one record per holding.
 *
 * Guarantee: coalescing moves no address and triggers no grant, so it ends when no more space arrives.
 */
import { signRecord } from '../../entries/names.ts';
import { coalesceBodies, type Estate, type Holding } from '../../estate/index.ts';
import { coalesceLevel } from '../../membership/levels.ts';
import { isHalfFull } from '../../replica/limits.ts';
import { isKeptAlone } from '../register/index.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { intend, isChangeOnItsWay } from '../writes/index.ts';

/** Records per heartbeat. Each stays in the register until it is published. */
const atOnce = 16;

/** Holdings with nothing to coalesce. They are immutable, and seldom change between heartbeats. */
const compact = new WeakSet<Estate['holdings']>();

/** Queues the records that are due. */
export function coalesceDue(turn: Turn): void {
  const { state, env } = turn;
  const estate = estateOf(state);
  if (compact.has(estate.holdings) || !mayCoalesce(turn)) return;
  if (estate.unpublished !== undefined || isChangeOnItsWay(state, 'coalesce')) return;
  // As with grants, the rest of the publishing limit is kept for entries that the node cannot do without.
  if (isHalfFull(env.replica.published(state.member))) return;
  const holdings = estate.holdings.filter((holding) => isShown(turn, holding));
  const bodies = coalesceBodies({ ...estate, holdings }, state.network);
  if (bodies.length === 0 && holdings.length === estate.holdings.length)
    compact.add(estate.holdings);
  for (const body of bodies.slice(0, atOnce)) {
    const record = signRecord(env.signer, body);
    intend(turn, { kind: 'change', change: { kind: 'coalesce', record } });
  }
}

/** Checked again when the write is proposed, because the register may have moved in between. */
export function mayCoalesce({ state, env }: Turn): boolean {
  if (!state.booted || state.quarantined || state.isLeaving) return false;
  // A restored disk would forget the record, and the node's next grant would contradict it.
  if (isKeptAlone(state)) return false;
  const guardians = state.register.proposing?.proposer.set.members ?? [];
  return guardians.every(({ member }) => (env.replica.levels?.of(member) ?? 0) >= coalesceLevel);
}

/** True if the view has this very record there, undisputed. Otherwise its defect would spread to the neighboring holdings. */
function isShown({ env }: Turn, { pool, prefix, record }: Holding): boolean {
  const shown = env.replica.view.lookup(pool, prefix);
  return shown?.record === record && !shown.disputed;
}
