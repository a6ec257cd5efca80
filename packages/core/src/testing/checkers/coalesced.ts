/** L10: owners coalesce their space, and send that change to no agent that cannot read it. */

import { mergePrefixes, prefixOf } from '../../address/index.ts';
import { mayCompact } from '../../cluster/state/index.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { excusesDoubleGrant, hasNoQuorum } from '../truth/index.ts';

/** The heartbeats that an owner gets to coalesce its space. It starts at the next one, and may need a second round. */
const graceHeartbeats = 3;

/** Checks at the end of the run that no owner has more than twice as many pieces as its merged space has prefixes. */
export function spaceCoalesced(): Checker {
  const changedAtMs = new Map<string, number>();
  return {
    invariant: 'L10',
    says: 'an owner has at most twice as many pieces as prefixes',
    register({ member, cluster }, before, after) {
      // A change of holdings restarts the owner's time limit for coalescing, unless the change is itself a coalescing.
      const isCoalescing = after.unpublished?.some(({ body }) => body.kind === 'coalesce') === true;
      if (before?.holdings !== after.holdings && !isCoalescing)
        changedAtMs.set(member, cluster.nowMs);
      return undefined;
    },
    settled({ nodes, nowMs }) {
      for (const node of nodes.filter(mustCoalesce)) {
        const graceMs = graceHeartbeats * (node.state?.tuning.heartbeatMs ?? 0);
        if (nowMs - (changedAtMs.get(node.member) ?? 0) < graceMs) continue;
        const problem = checkPieceCount(node);
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
  };
}

/**
 * True if this owner must coalesce its space: it is honest, in service and without a hold-down, and its guardians have
 * a quorum.
 */
function mustCoalesce({ state, cluster, member }: Machine): boolean {
  if (!state?.booted || state.quarantined || state.isLeaving || cluster.liars.has(member))
    return false;
  const { holdings, guardians } = state.register.value.estate;
  if (guardians.members.length < 2 || hasNoQuorum(cluster, member)) return false;
  if (
    holdings.some(
      ({ pool, prefix, use }) =>
        use === 'resting' || excusesDoubleGrant(cluster, 'L10', { pool, prefix }),
    )
  )
    return false;
  return mayCompact(state);
}

function checkPieceCount({ replica, state, member, name }: Machine): string | undefined {
  // Skip an owner with a grant in flight, because the view still shows that space as the donor's.
  if (state?.register.value.estate.outbox.length !== 0) return undefined;
  const owned = [...(replica?.view.ownedBy(member) ?? [])];
  for (const pool of state.pools.keys()) {
    const pieces = owned.filter((each) => each.pool === pool).map(({ prefix }) => prefixOf(prefix));
    const { length } = mergePrefixes(pieces);
    if (pieces.length > 2 * length)
      return `${name} owns ${length} prefixes of pool ${pool} in ${pieces.length} pieces`;
  }
  return undefined;
}
