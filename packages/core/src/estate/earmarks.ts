/**
 * Addresses that are earmarked for the target of a VM's live migration.
 *
 * Guarantee: an earmarked address is never reserve, so no node opens, grants or reclaims it as free space. The earmark
 * follows the address to an heir, and ends when the target accepts the address, as a committed block.
 */
import { ok, refuse } from '../result.ts';
import type { ChangeResult, EarmarkChange } from './changes.ts';
import { normalise } from './holdings.ts';
import type { EarmarkFields, Estate, HandoverTarget, Holding } from './types.ts';

/** Returns the `promisedTo` field, if present, to copy into a holding, a grant or an outbox entry. */
export function earmarkOf({ promisedTo }: EarmarkFields): EarmarkFields {
  return promisedTo === undefined ? {} : { promisedTo };
}

/** True if both handover targets are absent, or name the same member and request. */
export function isSameTarget(one?: HandoverTarget, other?: HandoverTarget): boolean {
  return one?.member === other?.member && one?.id === other?.id;
}

/**
 * Adjusts a holding that was just accepted, or whose hold-down has ended. If it is earmarked for a handover, it becomes
 * an open block instead of reserve. The earmark ends if this member is its target.
 */
export function openIfEarmarked({ member }: Estate, holding: Holding): Holding {
  const { promisedTo, ...bareHolding } = holding;
  if (promisedTo === undefined || holding.use === 'resting') return holding;
  return { ...(promisedTo.member === member ? bareHolding : holding), use: 'committed' };
}

/** Earmarks a block for a handover's target, or cancels that. A block has at most one target. */
export function applyEarmark(estate: Estate, change: EarmarkChange): ChangeResult {
  const { kind, pool, block, promisedTo, rest } = change;
  const holding = estate.holdings.find((each) => each.pool === pool && each.prefix === block);
  const isNewEarmark = kind === 'promise';
  if (holding === undefined || (isNewEarmark && holding.use !== 'committed'))
    return refuse('not-committed', `${block} of pool ${pool} is not committed here`);
  if (!isSameTarget(holding.promisedTo, isNewEarmark ? undefined : promisedTo))
    return refuse('nothing', `${block} of pool ${pool} has another promise, or none`);
  const { promisedTo: _, ...bareHolding } = holding;
  const next: Holding = isNewEarmark
    ? { ...bareHolding, promisedTo }
    : { ...bareHolding, use: rest ? 'resting' : bareHolding.use };
  const holdings = estate.holdings.map((each) => (each === holding ? next : each));
  return ok({ ...estate, holdings: normalise(holdings) });
}
