// Breakages of the floor, behind which a register drops the counters of past donors.
import { type Mutant, mutant, withSituation } from './types.ts';

const floorFile = 'estate/floor.ts';

export const floorMutants: readonly Mutant[] = [
  withSituation(
    'lateGrant',
    mutant(
      'noFloor',
      'a counter is dropped and nothing takes its place',
      floorFile,
      '  return (grant.generation ?? 0) < floorFor(accepted, donor);',
      '  return false;',
    ),
  ),
  withSituation(
    'lateGrantCountedAgain',
    mutant(
      'noFloorWithCounter',
      'the floor does not hold for a donor that has a counter again',
      floorFile,
      '  return accepted.generations?.[donor]?.floor ?? 0;',
      '  return 0;',
    ),
  ),
  withSituation(
    'takeBackBelowFloor',
    mutant(
      'noFloorAtTakeBack',
      'a grant below the floor of a departed recipient is taken back',
      'cluster/recovery/settleGrants.ts',
      '  return isBelowFloor(sealedRegister, donor, entry);',
      '  return false;',
    ),
  ),
  withSituation(
    'owedAndUnaccepted',
    mutant(
      'noCensusOfRetired',
      'a census cannot name a retired member to which a grant is owed',
      'cluster/census/conditions.ts',
      'isRetired(env.replica, owner) && hasLeftoverSpace(turn, owner)',
      'false',
    ),
  ),
];
