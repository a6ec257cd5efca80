// Breakages of the change of guardians: the reconfiguration, seeding, and cells that must not end an epoch.
import { type Mutant, mutant, withSituation } from './types.ts';

const handlerFile = 'register/handleRequest.ts';
const decideFromFile = 'register/decideFrom.ts';

export const guardians: readonly Mutant[] = [
  {
    name: 'skipStop',
    says: "new guardians start from one old guardian's value, without a reconfiguration value",
    patches: [
      {
        file: decideFromFile,
        search:
          'proposeStep(rules, state, ballot, highest, cellStepForReconfiguration(highest, goal))',
        replace:
          'seedNextGuardians(rules, state, { from: state.set, stop: { ...highest.cell, ...cellStepForReconfiguration<C>(highest as never, goal), next: goal.next }, ballot: highest.ballot, votes: [] } as never)',
      },
      {
        file: decideFromFile,
        search:
          '    return proposeStep(rules, state, standing, current, cellStepForReconfiguration(current, goal));',
        replace: '    return undefined;',
      },
      {
        file: decideFromFile,
        search: 'import { finishGoal, proposeStep, repropose, sendRequests }',
        replace: 'import { proposeStep, sendRequests, finishGoal, seedNextGuardians, repropose }',
      },
      {
        file: 'register/seed.ts',
        search: '  return validVoters.size >= quorumOf(set);',
        replace: '  return validVoters.size >= 0;',
      },
    ],
  },
  {
    name: 'oneVoteStops',
    says: 'the vote of one old guardian is enough to start the next ones',
    runs: {
      faults: { lose: 0.3, join: 12, wipe: 6, rollback: 6, crash: 20, oneWay: 12 },
      invariant: 'linearizable',
      lastsMs: 600_000,
      nodes: 4,
    },
    patches: [
      {
        file: 'register/proposer.ts',
        search: 'if (Object.keys(nextPhase.votes).length < quorumOf(set)) return noEffects(next);',
        replace:
          'if (Object.keys(nextPhase.votes).length < (phase.held.cell.next === undefined ? quorumOf(set) : 1)) return noEffects(next);',
      },
      {
        file: 'register/seed.ts',
        search: '  return validVoters.size >= quorumOf(set);',
        replace: '  return validVoters.size >= 1;',
      },
    ],
  },
  {
    name: 'goOnAfterStop',
    situation: 'movedMeanwhile',
    says: 'old guardians keep accepting after a reconfiguration',
    patches: [
      {
        file: decideFromFile,
        search: 'if (highest.cell.next !== undefined)\n    return',
        replace: "if (highest.cell.next !== undefined && goal.kind === 'move') return",
      },
      {
        file: 'register/cell.ts',
        search: 'if (cell.next !== undefined) return undefined;',
        replace: '',
      },
    ],
  },
  mutant(
    'seedAgain',
    'a second seed replaces what a guardian has accepted since the first',
    handlerFile,
    'if (record.accepted !== undefined)',
    'if (record.accepted === null)',
  ),
  {
    name: 'seedHigh',
    says: 'a guardian stores its first value under the ballot of the reconfiguration, not the lowest',
    patches: [
      {
        file: handlerFile,
        search: 'const accepted = { ballot: seedBallot, digest,',
        replace: 'const accepted = { ballot: seed.ballot, digest,',
      },
      {
        file: 'register/promises.ts',
        search: 'const isSeed = sameBallot(ballot, seedBallot);',
        replace: 'const isSeed = signature.length === 0;',
      },
    ],
  },
  withSituation(
    'oneIsNotReady',
    mutant(
      'moveBeforeReady',
      'old guardians are stopped when only a quorum of the new ones knows the register',
      'register/proposer.ts',
      'readyGuardianKeys.length < next.members.length',
      'readyGuardianKeys.length < quorumOf(next)',
    ),
  ),
  withSituation(
    'guardianDies',
    mutant(
      'replaceLate',
      'an owner replaces a dead guardian only after the reclaim delay',
      'cluster/register/lostGuardians.ts',
      'return members.filter((member) => isUnreachable(turn, member));',
      'return [];',
    ),
  ),
  withSituation(
    'guardianOfDeadDies',
    mutant(
      'deadOwnerWaits',
      "a dead owner's guardians replace one of their own only after the reclaim delay",
      'cluster/recovery/checkGuarded.ts',
      '  scheduleSubstitution(turn, owner);',
      '',
    ),
  ),
  withSituation(
    'guardianOfDeadDies',
    mutant(
      'noVoteForSubstitute',
      'guardians vote for a replacement only after the reclaim delay',
      'cluster/guarding/justification.ts',
      '||\n    isValidGuardianSubstitution(turn, set, next)',
      '',
    ),
  ),
  withSituation(
    'twoDieAtOnce',
    mutant(
      'fourForAll',
      'nine members have sets of four guardians',
      'register/guardians.ts',
      'minMembersForLargeSet = 9;',
      'minMembersForLargeSet = 10;',
    ),
  ),
  withSituation(
    'oneFlaps',
    mutant(
      'drawFlapping',
      'a member whose link flaps becomes a guardian again each time',
      'cluster/register/lostGuardians.ts',
      'isRepeated: replaced.has(member)',
      'isRepeated: false',
    ),
  ),
  withSituation(
    'halves',
    mutant(
      'moveWithoutQuorum',
      'an owner without a quorum starts to replace the guardians that it cannot reach',
      'cluster/register/lostGuardians.ts',
      'if (stableGuardians.length < quorumOf(set)) return [];',
      '',
    ),
  ),
  withSituation(
    'oneOfFourIsDown',
    mutant(
      'shrinkEarly',
      'a set shrinks to three guardians before the reclaim delay',
      'cluster/register/guardians.ts',
      'others.length >= Math.min(minSize, current.length)',
      'others.length >= minMembersForGuardians',
    ),
  ),
];
