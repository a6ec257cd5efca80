// Fixed bugs in the census.
import type { Regression } from './regression.ts';

export const census: readonly Regression[] = [
  {
    name: 'grantInFencingWrite',
    says: 'a member is granted space in the write that fences it',
    fix: '173f3635',
    patches: [
      {
        file: 'cluster/commit/applyIntents.ts',
        search: "intent.kind === 'grant' && barredMembers.has(intent.to)",
        replace: 'false',
      },
    ],
    test: [
      'cluster/commit/applyIntents.test.ts',
      'grant nothing to a member that the same write bars',
    ],
  },
  {
    name: 'censusMissesPool',
    says: 'a census ignores a pool addition that only guardians know of',
    fix: 'c44d7b57',
    patches: [
      {
        file: 'cluster/census/heir.ts',
        search: 'if (publishPoolAdditions(turn, census))',
        replace: 'if (false)',
      },
    ],
    test: ['cluster/census/poolAdditions.test.ts', 'a census recovers a new pool'],
  },
  {
    name: 'censusIgnoresMove',
    says: 'a census keeps trying to return the register of a member that is no longer stuck',
    fix: 'ec99d4af',
    patches: [
      {
        file: 'cluster/census/heir.ts',
        search: 'if (overrides.length < unrestoredRegisters.length) return startRound(census, []);',
        replace: '',
      },
    ],
    test: [
      'cluster/census/rounds.test.ts',
      'a census returns no register to a member that has regained its quorum, and starts a new round',
    ],
  },
  {
    name: 'censusWriteStorm',
    says: 'a census retries a failed write in every step',
    fix: '6a8fd969',
    patches: [
      {
        file: 'cluster/census/participant.ts',
        search: 'env.nowMs >= poll.fencesAtMs',
        replace: 'true',
      },
    ],
    test: [
      'cluster/census/rounds.test.ts',
      'a guardian with a full disk pauses before it retries the write that a census requires',
    ],
  },
  {
    name: 'censusWaitsAfterHeir',
    says: 'a census pauses when the heir is the last to answer',
    fix: '66718122',
    patches: [
      {
        file: 'cluster/census/heir.ts',
        search: 'if (isComplete) census.nextAtMs = turn.env.nowMs;',
        replace: '',
      },
    ],
    test: ['cluster/census/rounds.test.ts', "the last missing answer is the heir's own"],
  },
  {
    name: 'noSyncBeforeBoot',
    says: 'a node that cannot start never compares its set, which blocks a census',
    fix: '4c290142',
    patches: [
      {
        file: 'cluster/reducer/routes.ts',
        search: 'if (turn.env.nowMs - startedAtMs >= tuning.syncMs) syncIfDue(turn);',
        replace: '',
      },
    ],
    test: ['cluster/register/start.test.ts', 'a starting node without a quorum'],
  },
  {
    name: 'abstainsAgain',
    says: 'a rolled-back owner stops voting in each register that a census returns',
    fix: '3981bc59',
    patches: [
      {
        file: 'cluster/register/adopt.ts',
        search: 'if (bootNonce === turn.state.register.value.estate.bootNonce) return;',
        replace: '',
      },
    ],
    test: ['cluster/register/adopt.test.ts', 'completes its start'],
  },
  {
    name: 'acceptedSpaceLeaked',
    says: 'a census undoes the write in which a member accepted the space of a forgotten donor',
    patches: [
      {
        file: 'cluster/census/contradiction.ts',
        search: 'if (unreportedPiece === undefined) continue;',
        replace: 'continue;',
      },
    ],
    test: ['cluster/census/contradiction.test.ts', 'space that the owner had accepted is missing'],
  },
  {
    name: 'remainderLeaked',
    says: 'a member that gets its register back drops a whole holding of which it had granted a part',
    patches: [
      {
        file: 'cluster/register/restored.ts',
        search: 'stillOwnedParts(view, estate.member, each)',
        replace: 'each',
      },
    ],
    test: ['cluster/register/restored.test.ts', 'holding that was granted in part'],
  },
  {
    name: 'reclaimedKeptAfterCheckpoint',
    says: 'a member that gets its register back keeps reclaimed space whose record a checkpoint has removed',
    patches: [
      {
        file: 'cluster/register/restored.ts',
        search: 'view.isOld(holding) === true',
        replace: 'false',
      },
    ],
    test: ['cluster/register/restored.test.ts', 'whose record the checkpoint has removed'],
  },
  {
    name: 'lostEpochUnanswered',
    says: 'a guardian that lost an epoch ignores its seed, so the owner never starts or answers a census',
    patches: [
      {
        file: 'cluster/guarding/acceptors.ts',
        search: "return refuse(turn, from, request, 'abstains');",
        replace: 'return;',
      },
    ],
    test: ['cluster/guarding/acceptors.test.ts', 'an epoch that its store has no record of'],
  },
  {
    name: 'takeBackUnfinished',
    says: 'a published take-back is never completed once the recipient is retired',
    patches: [
      {
        file: 'cluster/recovery/settleGrants.ts',
        search: 'if (!isRetired(turn.env.replica, entry.to)) return false;',
        replace: 'return false;',
      },
    ],
    test: ['cluster/recovery/settleGrants.test.ts', 'completes a take-back'],
  },
  {
    name: 'takeBackTrustedEarly',
    says: 'a donor trusts a take-back record below the floor, which no honest member publishes',
    patches: [
      {
        file: 'cluster/recovery/settleGrants.ts',
        search: 'if (!isRetired(turn.env.replica, entry.to)) return false;',
        replace: 'if (!isAcceptanceUnknowable(turn, estate.member, entry)) return false;',
      },
    ],
    test: ['cluster/recovery/settleGrants.test.ts', 'completes a take-back'],
  },
  {
    name: 'heldGrantUnpublished',
    says: 'space stays listed under a force-forgotten donor because its holder lacks the record',
    patches: [
      {
        file: 'cluster/census/participant.ts',
        search: 'for (const owner of owners) publishAcceptedGrants(turn, owner);',
        replace: '',
      },
    ],
    test: ['cluster/census/participant.test.ts', 'publishes the grant that it has accepted'],
  },
  {
    name: 'heldGrantNotRelayed',
    says: 'a holder that does not guard its force-forgotten donor never gets the lost record',
    patches: [{ file: 'cluster/reducer/timers.ts', search: 'relayGrants(turn);', replace: '' }],
    test: ['cluster/census/lostRecords.test.ts', 'gets a lost record'],
  },
  {
    name: 'censusBeforeSync',
    says: 'a node that has never synchronized takes the space of members that it does not know',
    patches: [
      {
        file: 'cluster/census/conditions.ts',
        search: '!hasSynchronized(turn)',
        replace: 'false',
      },
    ],
    test: ['cluster/census/joining.test.ts', 'refuses a census'],
  },
  {
    name: 'censusStrandsTakeBack',
    says: 'a census drops a grant whose take-back is published, so no register has the block',
    patches: [
      {
        file: 'cluster/census/participant.ts',
        search: 'publishedTakeBacks(turn, estate, member)',
        replace: '[]',
      },
    ],
    test: ['cluster/census/takeBack.test.ts', 'completes a published take-back'],
  },
  {
    name: 'fencedReclaimUnproven',
    says: 'an owner cannot publish a reclaim by a force-forgotten member, so it never answers the census',
    patches: [
      {
        file: 'cluster/replication/published.ts',
        search: 'to === heir && !isCompleteRecord(record)',
        replace: 'false',
      },
    ],
    test: ['cluster/recovery/takeBack.test.ts', 'never accepted, with 1 of 5 members lost'],
  },
  {
    name: 'fencingOvertakesReclaim',
    says: 'a fencing write that was queued earlier drops an unpublished reclaim from the outbox',
    patches: [
      {
        file: 'cluster/commit/applyIntents.ts',
        search: 'unprovenReclaims(turn, estate, barredMember).length > 0',
        replace: 'false',
      },
    ],
    test: ['cluster/recovery/takeBack.test.ts', 'while a write that bars the heir is queued'],
  },
  {
    name: 'grantToRetiredUnadvised',
    says: "no node advises the census that a forgotten donor's grant to a retired member needs",
    patches: [
      {
        file: 'cluster/census/conditions.ts',
        search: 'if (hasGrantToRetired(turn, member)) return true;',
        replace: '',
      },
    ],
    test: ['cluster/census/stranded.test.ts', 'can only be recovered by a census'],
  },
  {
    name: 'takeBackWhileFencing',
    says: 'a donor publishes a take-back during the write that drops the grant',
    patches: [
      {
        file: 'cluster/recovery/checkGuarded.ts',
        search: "isChangePending(state, 'shut', ({ member }) => member === to)",
        replace: 'false',
      },
    ],
    test: ['cluster/census/takeBack.test.ts', 'publishes no take-back'],
  },
  {
    name: 'checkpointUndoesCensus',
    says: 'an heir takes the checkpoint of a force-forgotten machine, and loses its records and pools',
    patches: [
      {
        file: 'cluster/checkpoints/forgotten.ts',
        search: 'registers.isOverridden(peer)',
        replace: 'false',
      },
      {
        file: 'cluster/checkpoints/undone.ts',
        search: '!undoesCensus(turn, base)',
        replace: 'true',
      },
    ],
    test: [
      'cluster/checkpoints/forgotten.test.ts',
      'the first checkpoint > does not undo the census',
    ],
  },
  {
    name: 'forgottenAheadUntold',
    says: 'a force-forgotten machine with a later checkpoint does not learn that it was forgotten',
    patches: [
      {
        file: 'cluster/checkpoints/notices.ts',
        search: 'return offerEntries(turn, from, id);',
        replace: 'return;',
      },
    ],
    test: [
      'cluster/checkpoints/forgotten.test.ts',
      'the first checkpoint > learns that it was forgotten',
    ],
  },
  {
    name: 'emptyCensusWaits',
    says: 'a census with nothing to inherit ends only at the next unrelated input',
    patches: [
      {
        file: 'cluster/census/heir.ts',
        search: '  finishCensus(turn, census, census.inherits);',
        replace: '',
      },
    ],
    test: ['cluster/census/repeated.test.ts', 'ends at once'],
  },
  {
    name: 'undoneCheckpointToJoining',
    says: 'a force-forgotten machine passes its checkpoint to a joining node',
    patches: [
      {
        file: 'cluster/checkpoints/forgotten.ts',
        search: '!registers.isGone(peer)',
        replace: 'false',
      },
    ],
    test: [
      'cluster/checkpoints/forgotten.test.ts',
      'the first checkpoint > does not make a joining node',
    ],
  },
  {
    name: 'undoneCheckpointFromJoining',
    says: 'an heir takes an undone checkpoint from a joining node, and loses its records and pools',
    patches: [
      {
        file: 'cluster/checkpoints/undone.ts',
        search: '!undoesCensus(turn, base)',
        replace: 'true',
      },
    ],
    test: ['cluster/checkpoints/forgotten.test.ts', '(the node has an earlier checkpoint: false)'],
  },
  {
    name: 'abandonedGrantUnadvised',
    says: 'no node advises a census for a grant that its force-forgotten donor did not take back (seed 1700211)',
    patches: [
      {
        file: 'cluster/census/conditions.ts',
        search: 'if (hasAbandonedGrant(turn, member)) return true;',
        replace: '',
      },
    ],
    situation: 'donorLostInTakeBack',
  },
  {
    name: 'abandonedGrantInCheckpoint',
    says: 'that advice ends once a checkpoint has dropped the record that names the donor (seed 1700211)',
    patches: [
      {
        file: 'cluster/census/conditions.ts',
        search: 'if (isDonorUnknown && ',
        replace: 'if (false && ',
      },
    ],
    situation: 'donorLostBeforeCheckpoint',
  },
  {
    name: 'abandonedGrantDiscountedTwice',
    says: 'S3 subtracts a grant between two force-forgotten members twice, and reports that no member owns the block',
    patches: [
      {
        file: 'testing/checkers/ownerCounts.ts',
        search: 'Math.max(1, (this.counts[block] ?? 0) - 1)',
        replace: '(this.counts[block] ?? 0) - 1',
      },
    ],
    situation: 'donorLostInTakeBack',
  },
  {
    name: 'nowFreesTradedBlock',
    says: '`--now` for one of the members that a census removed frees a block that it had granted to another',
    patches: [
      {
        file: 'membership/pins.ts',
        search: 'waivers.length === 0 || this.unconfirmedWith(member).length === 0',
        replace: 'true',
      },
    ],
    test: ['cluster/census/removedTogether.test.ts', 'until --now has named both'],
  },
  {
    name: 'nowForEmptyMemberLost',
    says: '`--now` publishes nothing for a member without space, so the others of its census keep waiting',
    patches: [
      {
        file: 'cluster/recovery/confirmations.ts',
        search: ' || env.replica.registers.overriddenWith(member).length > 0',
        replace: '',
      },
    ],
    test: ['cluster/census/removedTogether.test.ts', 'without any known space'],
  },
  {
    name: 'undoneGrantToHeirReported',
    says: 'S2 reports a grant to the heir that the census has undone',
    patches: [
      {
        file: 'testing/checkers/risingVersions.ts',
        search: 'member === heir ? [heirEstate] :',
        replace: '',
      },
    ],
    test: ['testing/checkers/risingVersions.test.ts', 'was undone'],
  },
];
