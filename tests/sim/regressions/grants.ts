// Fixed bugs in granting, accepting and opening space.
import { mutantNamed, type Regression } from './regression.ts';

export const grants: readonly Regression[] = [
  mutantNamed('fencedBlockCirculates'),
  {
    name: 'requestedBlockGrantedBack',
    says: "a requested block refills its donor's reserve before the requester can open it",
    patches: [
      {
        file: 'cluster/commit/applyIntents.ts',
        search: 'grantableEstate(turn, estate, batch)',
        replace: 'grantableEstate(turn, estate, [])',
      },
    ],
    test: ['cluster/commit/applyIntents.test.ts', 'do not grant a block that the same write opens'],
  },
  {
    ...mutantNamed('staleProvesRollback'),
    fix: '20c7a26d',
    test: [
      'cluster/exchange/donor.test.ts',
      '"rolled-back", without an alarm: the counter is below an acknowledged one, as in a delayed request',
    ],
  },
  {
    ...mutantNamed('lastBlocksCirculate'),
    fix: '76f04afa',
    test: [
      'cluster/exchange/donor.test.ts',
      'refuses a requester that is only refilling its reserve',
    ],
  },
  { ...mutantNamed('waitForDraining'), fix: '2defd884' },
  {
    ...mutantNamed('acceptSpent'),
    fix: '31c740d7',
    test: ['cluster/exchange/recipient.test.ts', 'the record was accepted before'],
  },
  { ...mutantNamed('dropBeforeInSet'), fix: 'd046eac5' },
  {
    name: 'acceptSpentInForce',
    says: 'an accepted grant is accepted again while the view still shows it in force',
    fix: 'c2a86a4d',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: "isPublished(turn, record) ? 'void'",
        replace:
          "isPublished(turn, record) && env.replica.view.lookup(record.body.pool, record.body.prefix)?.version !== record.body.version ? 'void'",
      },
    ],
    test: [
      'cluster/exchange/recipient.test.ts',
      'refuses a replayed grant whose space was reclaimed, before the view shows the reclaim',
    ],
  },
  {
    name: 'forgeryBlocksGrant',
    says: 'a forged record with the body of a valid grant makes that grant count as spent',
    fix: 'b53a9075',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: "isPublished(turn, record) ? 'void'",
        replace: "env.replica.view.status(recordId(record.body)) !== undefined ? 'void'",
      },
      {
        file: 'cluster/exchange/recipient.ts',
        search: 'type Grant =',
        replace: "import { recordId } from '../../entries/idsAndSignatures.ts';\ntype Grant =",
      },
    ],
    test: [
      'cluster/exchange/recipient.test.ts',
      'accepts a grant although another member has published a forgery with the same body',
    ],
  },
  {
    name: 'ackBeforeOwnDisk',
    says: 'a repeated grant is acknowledged when only the guardians have stored its acceptance',
    fix: '253df52e',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: 'const storedCounter = storedAcceptCounter(turn.state, from);',
        replace: 'const storedCounter = accepted;',
      },
    ],
    test: [
      'cluster/exchange/recipient.test.ts',
      'does not acknowledge a repeated grant that only its guardians have stored',
    ],
  },
  {
    name: 'resendStorm',
    says: 'every early grant triggers a request for the missing ones',
    fix: 'e9c5a11c',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: 'partner.askedAgainAtMs = env.nowMs;',
        replace: '',
      },
    ],
    test: ['cluster/exchange/recipient.test.ts', 'triggers at most one resend request per second'],
  },
  {
    name: 'republishDoubles',
    says: 'the list of entries to republish grows with every failed write',
    fix: 'd376d95e',
    patches: [
      {
        file: 'cluster/writes/queue.ts',
        search: '[...new Set([...other.ids, ...intent.ids])]',
        replace: '[...other.ids, ...intent.ids]',
      },
    ],
    test: [
      'cluster/writes/queue.test.ts',
      'queued republish intents merge into one, without duplicate entries',
    ],
  },
  {
    name: 'returnedSpaceRefused',
    says: 'returning space is refused until its first recipient acknowledges it',
    fix: 'c3de446f',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: 'ackReturnedGrants(turn, record);',
        replace: '',
      },
    ],
    test: [
      'cluster/exchange/recipient.test.ts',
      'a donor treats its grant as acknowledged when the recipient grants the same space back',
    ],
  },
  {
    name: 'grantUnpublished',
    says: 'space is granted although its record is not in the replicated set',
    fix: '9da46f63',
    patches: [
      {
        file: 'cluster/blocks/usableEstate.ts',
        search: 'view.status(record) !== undefined',
        replace: 'true',
      },
    ],
    test: ['cluster/exchange/donor.test.ts', 'only once the record of its own ownership'],
  },
  {
    name: 'grantToDeparted',
    says: 'a donor handles the request of a forgotten member',
    fix: '36b28cad',
    patches: [
      {
        file: 'cluster/exchange/donor.ts',
        search: 'env.replica.registers.isGone(to) || ',
        replace: '',
      },
    ],
    test: ['cluster/exchange/donor.test.ts', '"not-ready": the requester has departed'],
  },
  {
    name: 'grantDuringCensus',
    says: 'a donor handles the request of a member that a census has fenced',
    fix: '385bf9de',
    patches: [
      { file: 'cluster/exchange/donor.ts', search: ' || isBarredByCensus(state, to)', replace: '' },
    ],
    test: [
      'cluster/exchange/donor.test.ts',
      'a donor refuses a member that a census has barred, and does not suspect a rollback',
    ],
  },
  {
    name: 'departedDonorAccused',
    says: 'a grant that waited while its donor was force-forgotten raises a dispute',
    fix: 'ceddf227',
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: 'if (env.replica.registers.isGone(from)) return;',
        replace: '',
      },
    ],
    test: [
      'cluster/exchange/recipient.test.ts',
      'drops an invalid grant of a departed donor without an alarm',
    ],
  },
  {
    name: 'doubtWithoutRead',
    says: 'a requester reports a rollback without reading its register again',
    fix: '97838038',
    patches: [
      {
        file: 'cluster/exchange/requester.ts',
        search: 'if (proposing === undefined) return true;',
        replace: 'if (proposing === undefined || isRead) return true;',
      },
    ],
    test: ['cluster/exchange/suspectedRollback.test.ts', 'reads its register again'],
  },
  {
    name: 'openAfterRuling',
    says: 'a delayed commit opens a block that a dispute resolution has taken away',
    fix: '2c29e704',
    patches: [
      {
        file: 'cluster/commit/commit.ts',
        search:
          'if (containing(estateOf(state).holdings, pool, prefixOf(block)) === undefined) return;',
        replace: '',
      },
    ],
    test: [
      'cluster/commit/afterCommit.test.ts',
      'a commit of a block that the register no longer holds does nothing',
    ],
  },
  {
    name: 'openWhileYielding',
    says: 'a block opens while the write that yields it is in progress',
    fix: '2c29e704',
    patches: [
      {
        file: 'cluster/blocks/open.ts',
        search: ' || isYielding(state, pool.name, prefix)',
        replace: '',
      },
    ],
    test: [
      'cluster/blocks/resolutions.test.ts',
      'is never opened, and leaves the register, if a dispute resolution assigns it to another member',
    ],
  },
  { ...mutantNamed('fullBeforeLastResort'), fix: '7e38bd01' },
  {
    name: 'fencedRequestsNeverEnd',
    says: 'a node keeps requesting unfenced blocks after the ADD has stopped waiting',
    patches: [
      {
        file: 'cluster/supply/blockRequests.ts',
        search: " && state.fences.get(pool)?.state !== 'open'",
        replace: '',
      },
    ],
    test: [
      'cluster/supply/unfenced.test.ts',
      'a node requests unfenced blocks only while an ADD waits',
    ],
  },
  mutantNamed('lastResortTwice'),
  mutantNamed('lastResortInherited'),
  mutantNamed('contendedAwaited'),
  mutantNamed('offlineCalledInUse'),
  mutantNamed('refusedLastResortFirst'),
  {
    name: 'fullWhileWithdrawn',
    says: 'a pool is called full while a free block returns to the reserve',
    patches: [
      {
        file: 'cluster/exchange/surveyAnswer.ts',
        search: "block.phase === 'withdrawn' ? 0 : block.used",
        replace: 'block.used',
      },
    ],
    test: [
      'cluster/exchange/surveyAnswer.test.ts',
      'a survey reply counts a withdrawn block as soon available, although it was full at the last usage report',
    ],
  },
  {
    name: 'fullWhileOpening',
    says: 'a pool is called full while a free block is about to open',
    patches: [
      { file: 'cluster/exchange/surveyAnswer.ts', search: ' + unopenedCount', replace: '' },
    ],
    test: [
      'cluster/exchange/surveyAnswer.test.ts',
      'a survey reply counts a committed block as soon available before it opens',
    ],
  },
  {
    name: 'assessIgnoresWaiting',
    says: 'a recipient accepts a grant that conflicts with a record that waits for it',
    fix: '242de46a',
    patches: [
      {
        file: 'ownership/view.ts',
        search: "if (hasConflict && !successor.isOverruled) return 'disputed';",
        replace: '',
      },
    ],
    test: ['ownership/view.test.ts', '10.0.128.0/18 is granted back and ann coalesces the pool'],
  },
  {
    name: 'plannedWithOldZones',
    says: 'a joining node requests space in the step in which it learns that the pool excludes its zone',
    patches: [
      {
        file: 'cluster/supply/watermarks.ts',
        search: '!== pool.zone?.join()) return;',
        replace: '!== pool.zone?.join());',
      },
    ],
    test: ['cluster/exchange/requester.test.ts', 'whose latest zones exclude it'],
  },
  {
    name: 'nameInUseAfterHandover',
    says: 'a name stays in use for as long as the target of its handover does not accept the grant',
    patches: [
      { file: 'cluster/names/schedule.ts', search: ' && !isHandedOver(turn, piece)', replace: '' },
    ],
    situation: 'targetNeverAccepts',
  },
  {
    name: 'smallPoolOpenedAtOnce',
    says: 'nodes that start together open more than half of a small pool as spares',
    patches: [
      {
        file: 'cluster/supply/plan.ts',
        search: '? 1 : maxBlocksAtOnce',
        replace: '? 64 : maxBlocksAtOnce',
      },
    ],
    test: ['cluster/supply/plan.test.ts', '2: the spare blocks of a small pool open one by one'],
  },
  {
    name: 'borrowedInQuarantine',
    says: 'a revoked node still gives a borrowed address to a migrating VM',
    patches: [
      { file: 'cluster/blocks/quarantine.ts', search: 'closeHandoverBlocks(turn);', replace: '' },
    ],
    test: ['cluster/blocks/quarantine.test.ts', 'except after a wipe: revoked'],
  },
  {
    name: 'pauseCountedAsWait',
    says: 'the time since the previous container was served counts as the wait of the next',
    fix: '82ae722a',
    patches: [
      {
        file: 'cluster/names/awaited.ts',
        search: 'env.nowMs - firstMs >= lastResortDelayMs',
        replace: 'env.nowMs - sinceMs >= lastResortDelayMs',
      },
    ],
    situation: 'waitAfterPause',
  },
  {
    name: 'exclusionsNotAdded',
    says: 'a full block with both fenced and excluded addresses ends the search for another block',
    patches: [
      {
        file: 'cluster/supply/blockRequests.ts',
        search: '[...excluded, ...unusablePrefixes(state, pool.name)]',
        replace: 'excluded',
      },
    ],
    test: ['cluster/supply/survey.test.ts', 'a full block: with 61 in use'],
  },
  {
    name: 'refusedAsBlockOpens',
    says: 'an ADD is refused its requested address when the block opens between two of its checks',
    patches: [
      {
        file: 'claims/allocation/claimInPool.ts',
        search: 'stateNow !== state',
        replace: 'false',
      },
    ],
    test: ['claims/allocation/movingBlock.test.ts', 'when the block opens meanwhile'],
  },
  mutantNamed('awaitsGuardiansForever'),
  mutantNamed('grantsToStalledRequester'),
  {
    name: 'requestsWhatItCannotAccept',
    says: 'a node requests space although it can accept none',
    patches: [
      {
        file: 'cluster/exchange/readiness.ts',
        search: 'if (whyNotAcceptingGrants(turn) === undefined) return false;',
        replace: 'return false;',
      },
    ],
    test: ['cluster/exchange/readiness.test.ts', 'waits 3 s for them'],
  },
  {
    name: 'outdatedOffersRequested',
    says: 'a search requests offered blocks that other nodes have taken, and waits for each until its containers fail',
    patches: [
      {
        file: 'cluster/supply/survey.ts',
        search: 'isOwner(turn, donor, pool.name, block)',
        replace: 'true',
      },
    ],
    test: ['cluster/supply/survey.test.ts', 'skips an offered block'],
  },
  {
    name: 'lastBlocksSwapped',
    says: 'two nodes with dual-stack containers keep swapping the last blocks of two pools',
    patches: [
      {
        file: 'cluster/blocks/close.ts',
        search: 'const minDualStackOpenMs = 1_500;',
        replace: 'const minDualStackOpenMs = 0;',
      },
    ],
    test: ['cluster/supply/survey.test.ts', 'other pool has a name that sorts later'],
  },
  {
    name: 'handoverTakenForRepeat',
    says: "after a double grant, the target acknowledges the grant of a VM's address without accepting it",
    patches: [
      {
        file: 'cluster/exchange/recipient.ts',
        search: 'message.counter <= lastCounter && endsHandover(turn, from, message)',
        replace: 'false',
      },
    ],
    situation: 'holderGrantedTwice',
  },
  {
    name: 'unrepeatedGrantReported',
    says: 'L1 expects the record of a grant that only a donor without a quorum has',
    patches: [
      {
        file: 'testing/checkers/convergence.ts',
        search: 'awaitsDonorWithoutQuorum(cluster, record)',
        replace: 'false',
      },
    ],
    test: ['../../../tests/sim/mainMix.slow.test.ts', 'cannot repeat its grant'],
  },
];
