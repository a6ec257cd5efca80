// Fixed bugs in leaving a cluster.
import { mutantNamed, type Regression } from './regression.ts';

export const leaving: readonly Regression[] = [
  {
    name: 'leaverRefusesGrants',
    says: 'a leaving node accepts no grants, so two of them wait for each other',
    fix: '2c2f1b94',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: 'if (estateOf(state).sealed) return;',
        replace: 'if (state.isLeaving) return;',
      },
    ],
    test: ['cluster/exchange/recipient.test.ts', 'accepts a grant while it is leaving'],
  },
  {
    name: 'takeBackAccuses',
    says: 'a hello to a departed member counts grants that were taken back',
    fix: '2c2f1b94',
    patches: [
      {
        file: 'cluster/reducer/connections.ts',
        search: 'given: registers.isGone(member) ? 0 : ',
        replace: 'given: ',
      },
    ],
    test: ['cluster/reducer/connections.test.ts', 'a hello to a departed member'],
  },
  {
    name: 'guardianLeavesEarly',
    says: 'a guardian leaves while a sealed register still has grants to deliver',
    fix: '4c0d83ae',
    patches: [
      {
        file: 'cluster/leaving/guarded.ts',
        search: 'return canVote && ',
        replace: 'return false && ',
      },
    ],
    test: [
      'cluster/leaving/leave.test.ts',
      'a leaving guardian stays while a sealed register that it stores has a grant to deliver',
    ],
  },
  {
    name: 'leftGuardianCollects',
    says: 'a guardian that has left tries to accept the grant of a dead owner instead of returning it',
    fix: '0b01dc67',
    patches: [
      {
        file: 'cluster/recovery/ownTransfers.ts',
        search: ' || isOwnRegisterSealed(turn)',
        replace: '',
      },
    ],
    test: [
      'cluster/recovery/nextStep.test.ts',
      'a guardian that has left does not try to accept a grant',
    ],
  },
  {
    name: 'fewPeersNoSettling',
    says: 'a guardian that reaches few members never settles the grants of a dead owner',
    fix: '0b01dc67',
    patches: [
      {
        file: 'cluster/recovery/checkGuarded.ts',
        search: 'isDeadOwnerCheckDue(turn, owner) ||',
        replace: '',
      },
    ],
    test: [
      'cluster/recovery/openingCases.test.ts',
      'a guardian that reaches few members still settles the grants of a dead owner',
    ],
  },
  {
    name: 'leaveUnguarded',
    says: 'a new member seals its register before it has guardians',
    fix: '5cca3d7c',
    patches: [
      { file: 'cluster/leaving/leave.ts', search: ' && !isAboutToGetGuardians(turn)', replace: '' },
    ],
    test: ['cluster/leaving/leave.test.ts', 'does not seal its register before it has guardians'],
  },
  {
    name: 'unguardedNeverAsked',
    says: 'a member that left without guardians is never asked what it accepted',
    fix: '23135bb7',
    patches: [
      {
        file: 'cluster/recovery/cases.ts',
        search: "(kind === 'lookUp' ? soleGuardianSet(turn, owner) : undefined)",
        replace: 'undefined',
      },
    ],
    test: ['cluster/recovery/cases.test.ts', 'opens to look up its grant counters'],
  },
  {
    name: 'leaversSwapSpace',
    says: 'two leaving members grant each other the same space forever',
    fix: 'ab11f3b5',
    patches: [
      {
        file: 'cluster/leaving/leave.ts',
        search: 'connected.filter(([, peer]) => !peer.isLeaving)',
        replace: 'connected',
      },
    ],
    test: [
      'cluster/leaving/leave.test.ts',
      'a leaving node grants nothing to a member whose acknowledgement says that it is leaving too',
    ],
  },
  {
    name: 'leaverReopensOffline',
    says: 'an isolated node that leaves withdraws and reopens its offline block without end',
    patches: [
      {
        file: 'cluster/supply/offlineRecord.ts',
        search: '!state.isLeaving && retained',
        replace: 'retained',
      },
    ],
    situation: 'leavesWhileIsolated',
  },
  {
    name: 'leaverAwaitsOwnSeal',
    says: 'a node that restarted before it stored its seal never ends its leave once its guardians have left',
    patches: [{ file: 'cluster/leaving/leave.ts', search: 'isSealed && ', replace: 'false && ' }],
    test: [
      'cluster/leaving/leave.test.ts',
      'a leave completes after a restart even if only the replicated set proves its seal',
    ],
  },
  {
    name: 'forgottenLeaverAwaitsWrites',
    says: 'a leaving node that was forgotten waits forever for its own writes once its guardians have left',
    patches: [
      {
        file: 'cluster/leaving/leave.ts',
        search: 'isSealed && ',
        replace: 'isSealed && !state.booted && ',
      },
    ],
    test: ['cluster/leaving/leave.test.ts', 'although its own writes have no quorum'],
  },
  {
    name: 'retiredLeftRunning',
    says: 'the advice force-forgets a retired member without first powering it off',
    patches: [
      {
        file: 'cluster/reducer/remedies.ts',
        search: ' || isRetired(env.replica, each)',
        replace: '',
      },
    ],
    situation: 'owedAndLeftOn',
  },
  {
    name: 'reclaimOutlivesGuardians',
    says: 'a reclaim is never collected once its owner stores its register alone',
    patches: [
      { file: 'cluster/recovery/servingOwn.ts', search: '!isSoleGuardian', replace: 'true' },
    ],
    situation: 'leavesBesideOpenReclaim',
  },
  {
    name: 'wipedRefusesGrants',
    says: 'a node that lost its run directory accepts no grant, so a healthy donor cannot leave',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: ' && message.promisedTo !== undefined) return;',
        replace: ') return;',
      },
    ],
    situation: 'leavesBesideWiped',
  },
  {
    name: 'wipedKeepsGuardians',
    says: 'a node that lost its run directory does not replace a guardian that leaves',
    patches: [
      {
        file: 'cluster/register/guardians.ts',
        search: '!mayOpenBlocks(state) ||',
        replace: '!mayOpenBlocks(state) || state.quarantined ||',
      },
    ],
    situation: 'leavesBesideWiped',
  },
  {
    name: 'leaverAwaitsDelivered',
    says: 'a leave waits for a register without a quorum, although all its transfers are delivered',
    patches: [
      {
        file: 'cluster/leaving/guarded.ts',
        search: '!isDelivered(turn, owner, entry)',
        replace: 'true',
      },
    ],
    situation: 'leavesBesideDeliveredOutbox',
  },
  mutantNamed('drainEnlistsDead'),
  mutantNamed('cordonLeavesOneGuardian'),
  {
    name: 'drainKeepsAwaitedBlock',
    says: 'a draining node keeps an empty block for a container that the drain evicts',
    fix: '05924cb7',
    patches: [
      {
        file: 'cluster/leaving/drainSpace.ts',
        search: 'openedAtMs >= (state.drains?.beganAtMs ?? 0)',
        replace: 'true',
      },
    ],
    test: ['cluster/leaving/drainSpace.test.ts', 'is withdrawn when a drain begins'],
  },
];
