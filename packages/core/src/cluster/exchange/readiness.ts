/**
 * Whether this node could accept a grant now. It requests space only then, because no member can use a grant that waits
 * in the donor's outbox.
 */
import { estateWeight } from '../../estate/durable.ts';
import { type Estate, heldPrefixes } from '../../estate/index.ts';
import { maxCensusItems, maxHoldings } from '../contract/index.ts';
import { hasOwnQuorum, mayAcceptSpace } from '../register/index.ts';
import { estateOf, findAlarm, sliceOf, type Turn } from '../state/index.ts';
import { isIntentPending } from '../writes/index.ts';

/**
 * True if the estate is too fragmented to accept another grant. Without this cap, a peer that grants single blocks
 * could grow the register beyond what guardians accept or one census reply can list.
 */
export function isEstateFull(estate: Estate): boolean {
  const { length } = estate.holdings;
  return (
    estateWeight(estate) >= maxHoldings ||
    (length >= maxCensusItems && heldPrefixes(estate).length >= maxCensusItems)
  );
}

/** Why this node could accept no grant now, or undefined if it could. Users read this when a fixed address is refused. */
export function whyNotAcceptingGrants(turn: Turn): string | undefined {
  const { state } = turn;
  if (state.quarantined) return 'this host has stopped allocating, to avoid duplicate addresses';
  if (!state.booted) return 'this host has not finished starting';
  if (estateOf(state).sealed) return 'this host is no longer part of the cluster';
  if (!hasOwnQuorum(state)) return 'this host reaches too few other hosts';
  if (isStorageFailing(turn)) return 'this host cannot write to its database';
  if (isEstateFull(estateOf(state)))
    return "this host's addresses are too scattered for it to take more";
  return mayAcceptSpace(turn)
    ? undefined
    : 'this host is still waiting for other hosts to back up its state';
}

/** True from a failed write until its retry has succeeded, or until nothing is left to write. */
function isStorageFailing(turn: Turn): boolean {
  if (turn.state.retryAtMs !== undefined) return true;
  return findAlarm(turn, 'storage', '') !== undefined && isIntentPending(turn.state, () => true);
}

/** Returns true if this node could accept no grant now. `endExchangeDeferral` then reports when it can. */
export function deferIfNotAcceptingGrants(turn: Turn): boolean {
  if (whyNotAcceptingGrants(turn) === undefined) return false;
  sliceOf(turn.state, 'exchange').isExchangeDeferred = true;
  return true;
}

/** Returns true once, when this node can accept grants again after it has deferred a request or a grant. */
export function endExchangeDeferral(turn: Turn): boolean {
  if (!turn.state.isExchangeDeferred || whyNotAcceptingGrants(turn) !== undefined) return false;
  sliceOf(turn.state, 'exchange').isExchangeDeferred = false;
  return true;
}
