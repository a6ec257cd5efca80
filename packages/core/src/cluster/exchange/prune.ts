/**
 * Drops the counters of departed members, so that a register does not grow with its past partners. A counter of grants to a member goes
 * when that member is gone. One of grants from it stays until a checkpoint has retired the member, because until then a grant may
 * still be in flight.
 */

import type { MemberId } from '../../crypto/types.ts';
import { lastGeneration } from '../../estate/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { intend, isChangeOnItsWay } from '../writes/index.ts';

/** So many are forgotten together: each time costs a write of the register. */
const atOnce = 64;

/**
 * The counters of so many retired donors stay, and the floor does not rise above their generations. A grant in flight therefore
 * falls below the floor only after this node has accepted later ones from that many donors, however long it was off or cut off.
 */
export const retiredKept = 16;

/** Drops the counters that are due. */
export function pruneDue(turn: Turn): void {
  if (!turn.state.booted || turn.state.quarantined) return;
  pruneRecipients(turn);
  pruneDonors(turn);
}

function pruneDonors(turn: Turn): void {
  const { state, env } = turn;
  const { checkpoint } = env.replica;
  const estate = estateOf(state);
  if (checkpoint === undefined || estate.sealed || isChangeOnItsWay(state, 'dropCounter')) return;
  const retired = Object.keys(estate.in)
    .filter((member) => isRetired(env.replica, member))
    .map((member) => ({ member, last: lastGeneration(estate, member) }))
    .sort((one, other) => one.last - other.last);
  // A donor that lies may have claimed any generation, and a floor in the future would shut out all new donors.
  const floor = Math.min(retired.at(-retiredKept)?.last ?? 0, checkpoint.generation);
  for (const { member } of retired.filter(({ last }) => last < floor).slice(0, atOnce)) {
    intend(turn, { kind: 'change', change: { kind: 'dropCounter', member } });
  }
}

function pruneRecipients(turn: Turn): void {
  const { state } = turn;
  const { out } = estateOf(state);
  if (isChangeOnItsWay(state, 'prune')) return;
  const gone = Object.keys(out).filter((member) => isSettled(turn, member));
  if (gone.length < atOnce) return;
  for (const member of gone.slice(0, atOnce)) {
    intend(turn, { kind: 'change', change: { kind: 'prune', member } });
  }
}

/** True for a member that will never ask again, and has had or given back all that it was given. */
function isSettled({ state, env }: Turn, member: MemberId): boolean {
  const { registers } = env.replica;
  if (!registers.isGone(member) || registers.isOverridden(member)) return false;
  return estateOf(state).outbox.every(({ to }) => to !== member);
}
