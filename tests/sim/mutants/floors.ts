// Breakages of the floor, behind which a register drops the counters of past donors.
import { type Mutant, mutant, shownIn } from './types.ts';

const floor = 'estate/floor.ts';

export const floors: readonly Mutant[] = [
  shownIn(
    'lateGrant',
    mutant(
      'noFloor',
      'a counter is dropped and nothing takes its place',
      floor,
      '  return (grant.generation ?? 0) < floorFor(accepted, donor);',
      '  return false;',
    ),
  ),
  shownIn(
    'lateGrantCountedAgain',
    mutant(
      'noFloorWithCounter',
      'the floor does not hold for a donor that has a counter again',
      floor,
      '  return accepted.generations?.[donor]?.floor ?? 0;',
      '  return 0;',
    ),
  ),
  shownIn(
    'takeBackBelowFloor',
    mutant(
      'noFloorAtTakeBack',
      'a grant below the floor of a departed recipient is taken back',
      'cluster/recovery/endGrants.ts',
      '  return isBelowFloor(ended, donor, entry);',
      '  return false;',
    ),
  ),
  shownIn(
    'owedAndUnaccepted',
    mutant(
      'noCensusOfRetired',
      'a census cannot name a retired member to which a grant is owed',
      'cluster/census/mayTake.ts',
      'isRetired(env.replica, owner) && hasLeftovers(turn, owner)',
      'false',
    ),
  ),
];
