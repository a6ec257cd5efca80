/** What a drain order lets a guardian propose for an unreachable owner. Proposer and voters apply the same rules. */
import type { MemberId } from '../../crypto/types.ts';
import { durableAddressCount } from '../../estate/durable.ts';
import type { Estate, GuardianSet } from '../../estate/index.ts';
import { smallGuardianSetSize } from '../../register/guardians.ts';
import { isAbsentDuringDrain, isDrainingOrDeleted, isMemberDeleted } from '../members/index.ts';
import type { Turn } from '../state/index.ts';

/** True if the owner cannot replace its outgoing guardians itself, or enlarge a set that a drain has made small. */
export function mayChangeGuardiansForDrain(
  turn: Turn,
  owner: MemberId,
  { members }: GuardianSet,
): boolean {
  const { state } = turn;
  if (!isAbsentDuringDrain(turn, owner)) return false;
  if (members.some(({ member }) => isDrainingOrDeleted(state, member))) return true;
  return members.length < smallGuardianSetSize && isDrainingOrDeleted(state, owner);
}

/**
 * True if the estate proves that its deleted owner has no container, so that it may be sealed even if the machine runs.
 * It proves nothing during a migration, or with a pool whose addresses a VM can borrow from another node.
 */
export function provesNoContainers({ state }: Turn, estate: Estate): boolean {
  if (!isMemberDeleted(state, estate.member) || state.names !== undefined) return false;
  if ([...state.fences.values()].some((fence) => fence.state === 'open' || fence.fenced.length > 0))
    return false;
  return (
    durableAddressCount(estate) === 0 && estate.holdings.every(({ use }) => use !== 'committed')
  );
}
