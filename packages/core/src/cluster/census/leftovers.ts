/**
 * What turns up later of a member that was given up. Example: a grant to it was still in the register of another
 * member that is gone, and is published only now. The heir takes a census again, by itself, with the same rules and
 * the same order.
 */
import { sha256Hex, utf8 } from '../../crypto/bytes.ts';
import type { GiveUpOrder } from '../../entries/order.ts';
import { isInReach, isOwnSealed } from '../members/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { startCensus } from './heir.ts';
import { countedMembers } from './mayTake.ts';

/** Looks for what is left of members that this node is the heir of. Tried once for each state of the view. */
export function takeLeftovers(turn: Turn): void {
  const { state, env } = turn;
  const { registers, view } = env.replica;
  if (!state.booted || state.quarantined || isOwnSealed(turn)) return;
  if (state.censuses.taken !== undefined || registers.overridden.size === 0) return;
  const orders: GiveUpOrder[] = [];
  const pieces: string[] = [];
  for (const [owner, order] of registers.overridden) {
    if (order.heir !== state.member) continue;
    const left = [...view.ownedBy(owner)].filter(({ disputed }) => !disputed);
    if (left.length > 0) orders.push(order);
    pieces.push(...left.map(({ pool, prefix, record }) => `${pool} ${prefix} ${record}`));
  }
  const hash = sha256Hex(utf8(pieces.sort().join('\n')));
  if (orders.length === 0 || hash === state.censuses.leftovers) return;
  const owners = orders.map(({ member }) => member).sort();
  if (!countedMembers(turn, owners).every((member) => isInReach(turn, member))) return;
  sliceOf(state, 'census').censuses.leftovers = hash;
  startCensus(turn, { named: [], owners, orders, now: false });
}
