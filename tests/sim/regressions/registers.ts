// Fixed bugs in registers, reconfigurations and starts.
import type { Regression } from './regression.ts';

export const registers: readonly Regression[] = [
  {
    name: 'drainWaitsForDead',
    says: 'a draining node stays a guardian beside a dead one while only three members stay',
    patches: [
      {
        file: 'cluster/register/guardians.ts',
        search: 'hasDrainingGuardian ? minMembersForGuardians : smallGuardianSetSize',
        replace: 'smallGuardianSetSize',
      },
    ],
    situation: 'drainedBesideDead',
  },
  {
    name: 'refusedEpochKept',
    says: 'an owner never again enlists a member that refused the next epoch',
    patches: [
      { file: 'cluster/register/guardians.ts', search: 'shouldSkipEpoch(turn)', replace: 'false' },
    ],
    test: ['cluster/register/restoredGuardian.test.ts', 'skips the epoch that a restored member'],
  },
  {
    name: 'ownerStarves',
    says: 'an outbid owner retries with a ballot that guardians have passed during its pause',
    fix: '22abcf1b',
    patches: [{ file: 'register/proposer.ts', search: 'withBallotBoost(next)', replace: 'next' }],
    test: ['register/outbid.test.ts', 'although a guardian prepares a higher ballot'],
  },
  {
    name: 'loneWriteDropped',
    says: 'a proposer discards a possibly decided write after one timeout',
    fix: 'ac98a5db',
    patches: [
      { file: 'register/proposer.ts', search: 'state.tries >= lonePatience', replace: 'true' },
    ],
    test: ['register/choice.test.ts', 'waits for a late guardian'],
  },
  {
    name: 'ownAcceptorConfirms',
    says: 'a disk from just before the first reconfiguration starts without confirmation',
    fix: '565e7e11',
    patches: [
      {
        file: 'cluster/register/start.ts',
        search: 'const storesAlone = storesRegisterAlone(state) &&',
        replace: 'const storesAlone = state.register.self !== undefined &&',
      },
    ],
    test: ['cluster/register/start.test.ts', 'just before its first change of guardians'],
  },
  {
    name: 'writeBeforeConfirmed',
    says: 'an unconfirmed start writes to its own register',
    fix: 'e464a17a',
    patches: [
      {
        file: 'cluster/commit/commit.ts',
        search: 'mayWriteRegister(state) && !awaitsConfirmation(state)',
        replace: 'mayWriteRegister(state)',
      },
      {
        file: 'cluster/commit/commit.ts',
        search: '(self !== undefined && !awaitsConfirmation(state))',
        replace: '(self !== undefined)',
      },
      {
        file: 'cluster/commit/commit.ts',
        search: 'register.self !== undefined && !awaitsConfirmation(state)',
        replace: 'register.self !== undefined',
      },
    ],
    test: [
      'cluster/register/start.test.ts',
      'writes nothing to its register before a peer confirms it, not even an acknowledgement',
    ],
  },
  {
    name: 'stopBeforeReady',
    says: 'a reconfiguration that resumes after another epoch does not wait for the next guardians',
    fix: '88c4c8c5',
    patches: [
      { file: 'register/decideFrom.ts', search: 'if (!goal.ready)', replace: 'if (false)' },
      { file: 'register/decideFrom.ts', search: ' && goal.ready && ', replace: ' && ' },
    ],
    test: [
      'register/decideFrom.test.ts',
      'first enlists the next guardians if they are not ready yet',
    ],
  },
  {
    name: 'earlierStartIsClone',
    says: 'a guardian remembers a disconnected start, and reports it as a clone of the next one',
    fix: 'de60a2a2',
    patches: [
      {
        file: 'cluster/reducer/connections.ts',
        search: 'onOwnerDisconnected(turn, member);',
        replace: '',
      },
    ],
    test: [
      'cluster/guarding/heartbeats.test.ts',
      'accepts the second at once if the first has disconnected',
    ],
  },
  {
    name: 'unseededStay',
    says: 'a proposer never asks the previous guardians for a missing seed',
    fix: '465e7315',
    patches: [
      {
        file: 'cluster/proposing/proposing.ts',
        search: 'if (epoch !== set.epoch || guardians.size === 0) return;',
        replace: 'return;',
      },
    ],
    test: ['cluster/proposing/proposing.test.ts', 'too many are unseeded for a quorum'],
  },
  {
    name: 'provenStopIgnored',
    says: 'a proven reconfiguration still needs a quorum of the previous guardians',
    fix: 'fdcdab9e',
    patches: [{ file: 'register/promises.ts', search: 'stops ?? []', replace: '[]' }],
    test: [
      'register/proposerMoves.test.ts',
      'can be resumed from a single old guardian if the reconfiguration is proven',
    ],
  },
  {
    name: 'stopNotRebuilt',
    says: 'a proven reconfiguration value is not rebuilt from the value before it',
    fix: '8900988a',
    patches: [
      {
        file: 'register/seed.ts',
        search: 'successor(rules, cell, { changes: [], mark: cell.mark, next }) ?? cell',
        replace: 'cell',
      },
    ],
    test: [
      'register/proposerMoves.test.ts',
      'rebuilds a proven reconfiguration from the cell directly before it, and from no other',
    ],
  },
  {
    name: 'seedDroppedAtSeal',
    says: 'guardians delete the seed of the next epoch once the owner is sealed',
    fix: '74574645',
    patches: [
      {
        file: 'cluster/guarding/pruning.ts',
        search: '> epoch + 1;',
        replace:
          '> (registers.isGone(owner) && !registers.isOverridden(owner) ? epoch : epoch + 1);',
      },
    ],
    test: [
      'cluster/guarding/pruning.test.ts',
      'is kept if the register was sealed in the next epoch',
    ],
  },
  {
    name: 'everyReadWrites',
    says: 'a read that finds nothing new causes a disk write',
    fix: '2f7b60df',
    patches: [
      {
        file: 'cluster/register/adopt.ts',
        search: 'if (!isValueKnown) register.decided',
        replace: 'register.decided',
      },
    ],
    test: [
      'cluster/register/own.test.ts',
      'a register read that finds nothing new writes nothing, because peers can trigger reads at will',
    ],
  },
  {
    name: 'helpAfterAnswer',
    says: 'a proposer resends its value to a guardian that has already answered',
    fix: '2b3fd7a0',
    patches: [
      {
        file: 'register/refusals.ts',
        search:
          'if (isMissingData(because) && hasAnswered(state, guardian)) return noEffects(state);',
        replace: '',
      },
    ],
    test: [
      'register/proposerMoves.test.ts',
      'does not seed a guardian again that has already promised',
    ],
  },
  {
    name: 'outdatedDrawAwaited',
    says: 'an owner waits forever for an outdated draw of guardians',
    fix: 'c8dc1c24',
    patches: [
      {
        file: 'cluster/register/guardians.ts',
        search: 'register.drawn = [];\n  if (members === undefined) return;',
        replace: 'if (members === undefined) return;\n  register.drawn = [];',
      },
    ],
    test: ['../../../tests/sim/lostGuardians.soak.test.ts', 'abandons a change of guardians'],
  },
  {
    name: 'contradictedNoAdvice',
    says: 'a start that a member contradicts gets no recovery advice',
    fix: 'ead8b938',
    patches: [
      {
        file: 'cluster/reducer/remedies.ts',
        search: 'state.register.doubtedBy.size > 0',
        replace: 'false',
      },
    ],
    situation: 'rolledBackWithoutGuardians',
  },
  {
    name: 'cloneOutlastsOriginal',
    says: 'a detected clone starts and allocates once the original is cut off',
    patches: [
      {
        file: 'cluster/register/heartbeat.ts',
        search: 'recordOtherStart(turn, bootNonce);',
        replace: '',
      },
    ],
    situation: 'cloneOfThree',
  },
  {
    name: 'bootAwaitsInput',
    says: 'a node that has finished listening boots late, at its next input, which may be a forged message',
    patches: [
      {
        file: 'cluster/reducer/timers.ts',
        search: 'Math.min(listensUntilMs, nextRetryAtMs)',
        replace: 'nextRetryAtMs',
      },
    ],
    test: [
      'cluster/register/start.test.ts',
      'asks to be woken exactly when it should stop listening',
    ],
  },
  {
    name: 'deadCloneHidesGuardian',
    says: 'the checkers count a running guardian as dead because its clone is off',
    patches: [
      {
        file: 'testing/truth/limits.ts',
        search: '!node.isGone || !byStore.has(store)',
        replace: 'true',
      },
    ],
    test: ['testing/checkers/exemptions.test.ts', 'only the clone is off'],
  },
];
