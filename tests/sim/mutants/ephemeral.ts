// Breakages of the rule that no member depends on an ephemeral one, and of early checkpoints.
import { type Mutant, mutant, withSituation } from './types.ts';

const ephemeralFile = 'cluster/members/ephemeral.ts';
const earlyFile = 'cluster/checkpoints/early.ts';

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
  withSituation(
    'checkpointPerBatch',
    mutant(
      'noEarlyCheckpoint',
      'departures of ephemeral members cause no checkpoint',
      earlyFile,
      'if (!turn.env.replica.admissions.hasEphemeral) return false;',
      'return false;',
    ),
  ),
  withSituation(
    'lastingMemberDeparts',
    mutant(
      'earlyRetirement',
      'early checkpoints retire a lasting member',
      earlyFile,
      '!needsFullRetention(turn) && ',
      '',
    ),
  ),
  withSituation(
    'grantStaysInFlight',
    mutant(
      'earlyDespiteGrant',
      'early checkpoints outrun a grant in flight',
      earlyFile,
      '!knowsDelayedGrant(turn) && ',
      '',
    ),
  ),
  withSituation(
    'heirHasHoldDown',
    mutant(
      'earlyByQuorum',
      'a quorum makes an early checkpoint against a lasting member',
      earlyFile,
      '.every((member) => supporters.has(member))',
      '.some((member) => supporters.has(member))',
    ),
  ),
];
