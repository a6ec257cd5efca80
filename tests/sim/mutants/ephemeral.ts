// Breakages of the rule that no member depends on an ephemeral one.
import { type Mutant, mutant, withSituation } from './types.ts';

const ephemeralFile = 'cluster/members/ephemeral.ts';

export const ephemeral: readonly Mutant[] = [
  withSituation(
    'workersDieTogether',
    mutant(
      'ephemeralGuards',
      'ephemeral members guard registers although three lasting ones exist',
      ephemeralFile,
      'if (count === minLastingMembers) return true;',
      '',
    ),
  ),
  withSituation(
    'lastingMembersReplaced',
    mutant(
      'fixedGuardianCapacity',
      'a lasting member guards no more registers than a member of any other cluster',
      'cluster/register/guardianChoice.ts',
      'return registerCount >= guardianCapacity(turn);',
      'return true;',
    ),
  ),
  withSituation(
    'leaveBesideWorkers',
    mutant(
      'ephemeralHeirs',
      'a leaving member gives its space to ephemeral members',
      ephemeralFile,
      'seemsAlive(node, member)) ? lasting : members;',
      'seemsAlive(node, member)) ? members : members;',
    ),
  ),
];
