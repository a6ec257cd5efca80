// Fixed bugs in recovering the space of dead members.
import { mutantNamed, type Regression } from './regression.ts';

export const recovery: readonly Regression[] = [
  { ...mutantNamed('outvoteReclaim'), fix: 'b49caee4' },
  { ...mutantNamed('bootNonceIgnored'), situation: 'returnsDuringForget' },
  mutantNamed('forwardedAfterStart'),
  {
    name: 'reclaimWithoutVotes',
    says: 'an owner publishes a reclaim without its votes, and then drops it',
    fix: '2b3fd7a0',
    patches: [
      {
        file: 'cluster/replication/published.ts',
        search: "return body.kind !== 'reclaim' || certificate !== undefined;",
        replace: 'return true;',
      },
    ],
    test: ['cluster/recovery/acceptTransfers.test.ts', 'is not published without votes'],
  },
  {
    name: 'heirLosesVotes',
    says: 'an heir does not keep the votes for a reclaim until they are published',
    fix: 'd73756f7',
    patches: [
      {
        file: 'estate/change.ts',
        search: 'isCertified ? withUnpublishedRecords(next, [record]) : next',
        replace: 'next',
      },
    ],
    test: ['estate/recovery.test.ts', 'lists it as unpublished only if it has a certificate'],
  },
  {
    name: 'formerGuardianWatches',
    says: 'a replaced guardian keeps watching the owner',
    fix: '6b615cc2',
    patches: [
      {
        file: 'cluster/guarding/acceptors.ts',
        search: ' || provenEpoch > acceptor.record.set.epoch',
        replace: '',
      },
    ],
    test: ['cluster/recovery/openingCases.test.ts', 'once a later epoch is proven'],
  },
  {
    name: 'lookUpEveryHeartbeat',
    says: 'a donor reads the register of a dead recipient at every heartbeat',
    fix: 'a3e8773e',
    patches: [
      {
        file: 'cluster/recovery/checkGuarded.ts',
        search: ' && isAtReclaimDelayMultiple(turn, absentMs)',
        replace: '',
      },
    ],
    test: [
      'cluster/recovery/openingCases.test.ts',
      'a donor reads the register of a dead recipient once per reclaim delay',
    ],
  },
  {
    name: 'heirAwaitsOwnRecord',
    says: 'an heir waits for a grant that it must publish itself',
    fix: 'ff0156d3',
    patches: [
      {
        file: 'cluster/recovery/nextStep.ts',
        search: 'recordAcceptedGrants(turn, read);',
        replace: "if (recovery.kind === 'lookUp') recordAcceptedGrants(turn, read);",
      },
    ],
    test: ['cluster/recovery/nextStep.test.ts', 'publishes its own earlier grant'],
  },
  {
    name: 'settleAfterReturn',
    says: 'a guardian keeps settling grants after the owner has returned',
    fix: 'b69e21a3',
    patches: [
      {
        file: 'cluster/recovery/nextStep.ts',
        search: 'isOwnerBack(turn, recovery.owner) ? undefined : settleGrantsToOthers()',
        replace: 'settleGrantsToOthers()',
      },
    ],
    test: ['cluster/recovery/nextStep.test.ts', 'when the owner returns'],
  },
  {
    name: 'abstainerWatches',
    says: 'a guardian that has stopped voting acts on its outdated copy at every heartbeat',
    fix: 'b69e21a3',
    patches: [
      {
        file: 'cluster/recovery/checkGuarded.ts',
        search: 'record?.abstains === undefined || isRecheckDue(turn, owner)',
        replace: 'true',
      },
    ],
    test: ['cluster/recovery/openingCases.test.ts', 'a guardian that has stopped voting'],
  },
  {
    name: 'forgottenDelivers',
    says: 'a recipient expects a forgotten but connected donor to deliver its grants',
    fix: '36b28cad',
    patches: [
      {
        file: 'cluster/recovery/ownTransfers.ts',
        search: 'const ownerDelivers =\n    isOwnerBack(turn, owner)',
        replace: 'const ownerDelivers = turn.state.peers.get(owner)?.connected === true',
      },
    ],
    test: ['cluster/recovery/nextStep.test.ts', 'although that owner is still connected'],
  },
  {
    name: 'pendingRepublished',
    says: 'a pending reclaim is published again with each new set of votes',
    fix: '3b9ea668',
    patches: [
      {
        file: 'cluster/replication/published.ts',
        search: ' || replica.view.isVouched(record)',
        replace: '',
      },
    ],
    test: [
      'cluster/recovery/acceptTransfers.test.ts',
      'is not published again with the votes of a later read while it is pending',
    ],
  },
  {
    name: 'fallenRepublished',
    says: 'a record that lost a dispute is published again with each new set of votes',
    fix: '6846ca68',
    patches: [{ file: 'cluster/replication/published.ts', search: ' || isOverruled', replace: '' }],
    test: [
      'cluster/recovery/acceptTransfers.test.ts',
      'a record that lost a dispute is not published again with other votes',
    ],
  },
  {
    name: 'acceptedByDeadStays',
    says: 'a grant that a dead member accepted is settled only once that member is forgotten',
    fix: 'f72a1ba5',
    patches: [
      {
        file: 'cluster/recovery/settleGrants.ts',
        search: 'if (counter <= accepted) return true;',
        replace: '',
      },
    ],
    test: ['cluster/recovery/nextStep.test.ts', 'that a dead recipient had accepted'],
  },
  {
    name: 'ownWaitBlocksOthers',
    says: 'a guardian that waits for its own grant settles no other grant in that register',
    fix: 'f72a1ba5',
    patches: [
      {
        file: 'cluster/recovery/nextStep.ts',
        search: "if (collectStep?.kind === 'write') return collectStep;",
        replace: 'if (collectStep !== undefined) return collectStep;',
      },
    ],
    test: ['cluster/recovery/nextStep.test.ts', 'while it cannot yet accept the grant to itself'],
  },
  {
    name: 'missedSealNotRead',
    says: 'a guardian that missed a seal never reads the register',
    fix: '44ec4d33',
    patches: [
      { file: 'cluster/recovery/checkGuarded.ts', search: 'mustReadMissedSeal || ', replace: '' },
    ],
    test: ['cluster/recovery/openingCases.test.ts', 'a seal that its own copy lacks'],
  },
  {
    name: 'unpublishedSealIgnored',
    says: 'guardians ignore a sealed register until the seal is published',
    fix: 'a26b66ce',
    patches: [
      {
        file: 'cluster/recovery/checkGuarded.ts',
        search: ' || estate.sealed === true;',
        replace: ';',
      },
    ],
    test: ['cluster/recovery/openingCases.test.ts', 'an unpublished seal'],
  },
  {
    name: 'reclaimNotTakenBack',
    says: 'an owner never takes back a reclaim whose heir departed before accepting it',
    fix: 'e9daf826',
    patches: [
      {
        file: 'cluster/recovery/checkGuarded.ts',
        search: 'withOwnGuardiansVotes(turn, record),',
        replace: 'record,',
      },
    ],
    test: [
      'cluster/recovery/takeBack.test.ts',
      'an owner takes back a reclaim whose heir was forgotten before accepting it',
    ],
  },
  {
    name: 'futileMoveContinues',
    says: 'a reconfiguration that gets no votes blocks all other recovery of the register',
    fix: '97838038',
    patches: [
      {
        file: 'cluster/recovery/rounds.ts',
        search: 'if (isReconfigurationStalled(turn, recovery))',
        replace: 'if (false)',
      },
    ],
    test: [
      'cluster/recovery/rounds.test.ts',
      'a recovery case abandons a change of guardians that gets no votes, and starts again',
    ],
  },
  {
    name: 'overtakenMoveContinues',
    says: 'a guardian repeats a reconfiguration that another has completed, and never seals the register of a deleted member',
    patches: [
      {
        file: 'cluster/recovery/rounds.ts',
        search: ' || hasNewerGuardians(turn, proposing);',
        replace: ';',
      },
    ],
    test: ['cluster/recovery/rounds.test.ts', 'that another guardian has completed'],
  },
  {
    name: 'sameAnswerStorm',
    says: 'a forwarded read is repeated without a pause although its answer is unchanged',
    fix: '33934f0c',
    patches: [
      {
        file: 'cluster/recovery/forwardedRequests.ts',
        search: ' && request.seen !== digest',
        replace: '',
      },
    ],
    test: [
      'cluster/recovery/forwardedRequests.test.ts',
      'a node pauses before it repeats a forwarded read whose answer has not changed',
    ],
  },
  {
    name: 'survivorWithoutAdvice',
    says: 'the only survivor of a partial mesh has no guardians, cannot start, and gives no advice',
    patches: [
      {
        file: 'cluster/reducer/connections.ts',
        search: 'if (isStarting || isUnguardedInDoubt) dialAllIfIsolated(turn);',
        replace: '',
      },
    ],
    test: [
      'cluster/reducer/remedies.test.ts',
      'the only survivor of a cluster too large for a full mesh',
    ],
  },
  {
    name: 'runningMemberNamed',
    says: 'the advised force-forget names a departed member that still runs, and no step stops it',
    patches: [
      { file: 'cluster/reducer/remedies.ts', search: ' || isReachable(state, each)', replace: '' },
    ],
    situation: 'departedGuardianRuns',
  },
  {
    name: 'sealedDuringOwnCensus',
    says: 'a leaving node seals its register during its own census, which then fails',
    patches: [
      {
        file: 'cluster/leaving/leave.ts',
        search: 'if (state.censuses.taken !== undefined) return;',
        replace: '',
      },
    ],
    situation: 'departedGuardianRuns',
  },
  {
    name: 'forgottenPoolUnseen',
    says: 'the simulator overlooks addresses in a pool that a rolled-back agent does not know',
    fix: 'e3d07057',
    patches: [
      {
        file: '../../node-agent/src/testing/claimsRunDir.ts',
        search: ', ...held.map(({ pool }) => pool)]',
        replace: ']',
      },
    ],
    test: ['../../../tests/sim/runDirs.test.ts', 'a pool that the agent no longer knows'],
  },
  {
    name: 'inheritedOpenedEarly',
    says: 'an heir opens a block after its hold-down, before the commit is stored',
    patches: [
      {
        file: 'cluster/commit/commit.ts',
        search: "if (isChangePending(state, 'commit', ({ block }) => block === prefix)) return;",
        replace: '',
      },
    ],
    test: [
      'cluster/commit/afterCommit.test.ts',
      'the end of a hold-down does not open a block whose commit is not stored yet',
    ],
  },
  {
    name: 'inheritedOpenedTwice',
    says: 'an heir opens a block twice, and releases it while it is open',
    patches: [
      {
        file: 'cluster/commit/commit.ts',
        search: "if (phase === 'opening' || phase === 'withdrawing') return;",
        replace: '',
      },
    ],
    test: ['cluster/commit/afterCommit.test.ts', 'in the same write'],
  },
  {
    name: 'withdrawnReopened',
    says: 'the run directory reopens a block that the node is about to release',
    patches: [
      {
        file: '../../node-agent/src/containers/rundir/keeper.ts',
        search: 'advancePublish(context, block, false)',
        replace: 'advancePublish(context, block, wasWithdrawn)',
      },
    ],
    test: ['../../../tests/sim/runDirs.test.ts', 'does not reopen'],
  },
  {
    name: 'deadRecipientPolled',
    says: 'each donor reads the register of a dead recipient once per reclaim delay, forever',
    patches: [
      {
        file: 'cluster/recovery/checkGuarded.ts',
        search: 'turn.state.accepted.has(member) && !isLookupDue',
        replace: 'false',
      },
    ],
    test: ['cluster/recovery/checkGuarded.test.ts', 'reads the register of a dead recipient'],
  },
  {
    name: 'openedAfterAcceptedLoss',
    says: 'an accepted loss overtakes a delayed opening, which then opens a released block',
    patches: [
      ...mutantNamed('staleAnswerTaken').patches,
      ...mutantNamed('overtakenOpeningRuns').patches,
    ],
    test: ['../../../tests/sim/slowScans.test.ts', 'opens no released block'],
  },
  {
    name: 'joinAdvisedInCircle',
    says: 'a new node whose checkpoint awaits the operator advises to join again',
    patches: [
      {
        file: 'cluster/reducer/remedies.ts',
        search: '!hasSynchronized(node) && hasUnadoptedCheckpoint(state)',
        replace: 'false',
      },
    ],
    test: ['cluster/census/joining.test.ts', 'while a checkpoint awaits the operator'],
  },
  {
    name: 'forgetAwaitsPublished',
    says: 'a forget waits for a transfer that its heir has already published',
    fix: '25ac2a95',
    patches: [
      {
        file: 'cluster/recovery/nextStep.ts',
        search: '!isPublished(turn, record)',
        replace: 'true',
      },
    ],
    test: ['cluster/recovery/nextStep.test.ts', 'once that heir has published the transfer'],
  },
  {
    name: 'forgetOutbidsHeir',
    says: 'the reads of a waiting forget keep outbidding the heir',
    fix: '25ac2a95',
    patches: [
      {
        file: 'cluster/recovery/nextStep.ts',
        search: 'turn.state.tuning.registerMaxMs / 4',
        replace: '0',
      },
    ],
    test: [
      'cluster/recovery/nextStep.test.ts',
      'pauses for seconds while it waits for another heir',
    ],
  },
  {
    name: 'wipedBlockStaysCommitted',
    says: 'a block that leaves the run directory before its loss is accepted is neither released nor opened',
    patches: [
      {
        file: 'cluster/blocks/reopenRanges.ts',
        search: '  reopenUnreleasedBlocks(turn);\n',
        replace: '',
      },
    ],
    test: ['cluster/blocks/reopenRanges.test.ts', 'an ordinary block that left the run directory'],
  },
];
