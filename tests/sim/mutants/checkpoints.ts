// Weakened variants of checkpoints.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, withSituation } from './types.ts';

const voteFile = 'cluster/checkpoints/vote.ts';
const computeFile = 'cluster/checkpoints/vote.ts';
const trustFile = 'cluster/checkpoints/trust.ts';
const noticesFile = 'cluster/checkpoints/notices.ts';
const foldFile = 'replica/fold.ts';

const situationMutant = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  withSituation(situation, mutant(...parts));

const votingMutants: readonly Mutant[] = [
  situationMutant(
    'offForLong',
    'ownBlocksContradicted',
    'a node reports that a checkpoint gives away blocks that are still its own',
    'cluster/blocks/disputes.ts',
    "each.use === 'committed' && isContradictedByView(state, env.replica.view, each)",
    "each.use === 'committed'",
  ),
  situationMutant(
    'falseRows',
    'checkpointUnchecked',
    'a member supports a base without comparing its id',
    computeFile,
    'base !== undefined && baseId(base) === id',
    'base !== undefined',
  ),
  situationMutant(
    'cutBeforeResolution',
    'checkpointHarmful',
    'a member supports a base that changes its view',
    voteFile,
    'computed.isHarmless = verdict',
    'computed.isHarmless = true',
  ),
  situationMutant(
    'twoInOneRound',
    'checkpointSupportTwice',
    'a member supports two bases in one round',
    voteFile,
    'each.round > round && maySupportProposal',
    '!each.supporters.has(state.member) && maySupportProposal',
  ),
  situationMutant(
    'voteWithheld',
    'checkpointUnlocked',
    'a member that has voted supports another base',
    voteFile,
    'lastVote && canStillWin(turn, lastVote) ? lastVote : undefined',
    'undefined',
  ),
  situationMutant(
    'splitBesideDead',
    'checkpointOneRound',
    'a member that has supported a base begins no further round',
    voteFile,
    'hasAnswered(state.member) && !isQuorum(turn, voters, hasAnswered)',
    'round > 0 && hasAnswered(state.member)',
  ),
  situationMutant(
    'votesWithBothSides',
    'checkpointMajority',
    'a plain majority decides a checkpoint',
    'checkpoint/votes.ts',
    'Math.floor((voters + 1) / 2) + 1',
    'Math.floor(voters / 2) + 1',
  ),
  situationMutant(
    'cutWithoutVoter',
    'checkpointFewerVoters',
    'a cut may leave out living members',
    voteFile,
    '!currentMembers(turn).every(has)',
    'false',
  ),
  situationMutant(
    'cutOfNothing',
    'checkpointEmptyCut',
    'a cut need not remove most entries',
    voteFile,
    '2 * entriesAfterBase(replica, computed.base) > entriesAfterCut(replica)',
    'false',
  ),
  {
    name: 'checkpointNewQuorum',
    says: 'a quorum needs none of the previous voters',
    situation: 'minorityGrows',
    patches: [
      {
        file: voteFile,
        search: 'if (previous === undefined) return true;',
        replace: 'return true;',
      },
      { file: voteFile, search: ' && hasPreviousMajority(turn, passes)', replace: '' },
    ],
  },
  situationMutant(
    'wrongCutFirst',
    'checkpointOnePause',
    "one proposer's wrong cut delays the cuts of all",
    computeFile,
    '(computeAtMs.get(proposer) ?? 0)',
    'Math.max(0, ...computeAtMs.values())',
  ),
  situationMutant(
    'wrongCutsWithoutEnd',
    'checkpointTurnPostponed',
    'every new round postpones the turns to propose',
    voteFile,
    'Math.min(round, proposals.roundOf(state.member) + 1)',
    'round',
  ),
];

const retentionMutants: readonly Mutant[] = [
  situationMutant(
    'writtenAfterCut',
    'checkpointDropsTail',
    'entries after the cut are dropped',
    'replica/adopt.ts',
    '!tombstones.has(position.publisher) && UnsharedContent.keep(content, position)',
    'false',
  ),
  situationMutant(
    'positionUsedTwice',
    'checkpointLosesEntries',
    'entries that the base lacks are not published again',
    'replica/adopt.ts',
    'return lost;',
    'return [];',
  ),
  situationMutant(
    'replayedAcross',
    'checkpointNothingOld',
    'no record counts as passed by a base',
    'ownership/records.ts',
    'this.base?.hasVersionAtLeast(pool, prefixOf(prefix), version) === true',
    'false',
  ),
  situationMutant(
    'coalescedAcross',
    'checkpointNothingVoid',
    'a base record still owns what it had given away',
    'ownership/lineage.ts',
    ' && claims.every(didParentOwnRegion)',
    '',
  ),
  situationMutant(
    'admittedAgain',
    'baseDropsTombstones',
    'a base drops earlier tombstones',
    foldFile,
    '(previous?.base.tombstones ?? new Tombstones())',
    'new Tombstones()',
  ),
  situationMutant(
    'admittedAgain',
    'baseDropsRevocations',
    'a base drops revocations',
    foldFile,
    '    default:\n      return true;',
    "    default:\n      return entry.type !== 'revocation';",
  ),
  situationMutant(
    'offForLong',
    'baseDropsMembers',
    'a base drops the announcements of living members',
    foldFile,
    'sequence >= latestSequence',
    'sequence > latestSequence',
  ),
  situationMutant(
    'pendingAcross',
    'baseDropsPending',
    'a base drops records that wait for a predecessor',
    foldFile,
    "status === 'pending' || ",
    '',
  ),
  situationMutant(
    'grantedTwiceAcross',
    'checkpointLeavesOpen',
    'blocks that a base gives to another member stay open',
    'cluster/blocks/disputes.ts',
    "for (const { pool, prefix } of blocks) closeBlock(turn, 'doubt', pool, prefix);",
    '',
  ),
];

const trustMutants: readonly Mutant[] = [
  situationMutant(
    'sponsorWithNewKeys',
    'checkpointOneWitness',
    'one witness confirms a checkpoint',
    trustFile,
    'const minWitnesses = 2;',
    'const minWitnesses = 1;',
  ),
  situationMutant(
    'sponsorWithKnownKeys',
    'checkpointOwnWitnesses',
    'members that a sponsor admitted count beside it as witnesses',
    'replica/checkpoints.ts',
    'sponsor === undefined || authoritiesAndFounders.has(sponsor) ? member : sponsor',
    'member',
  ),
  situationMutant(
    'founderAgainstWorking',
    'checkpointOverGuardians',
    'guardians cannot object to a checkpoint',
    trustFile,
    'dissentingGuardians.length < neededWitnessCount && ',
    '',
  ),
  situationMutant(
    'founderAgainstLastOther',
    'checkpointAsIfJoining',
    'a node that no longer has guardians trusts its sponsor, as a joining node does',
    trustFile,
    'if (epoch === 1)',
    'if (members.every((member) => member === state.member))',
  ),
  situationMutant(
    'sponsorAgainstJoining',
    'checkpointFromAnySponsor',
    'a joining node takes any signed checkpoint',
    trustFile,
    'offered.independent >= minWitnesses',
    'true',
  ),
  situationMutant(
    'offeredToAll',
    'checkpointOfferStops',
    'any offered checkpoint stops a node from voting',
    trustFile,
    'offered !== undefined && hasEnoughWitnesses(turn, offered)',
    'offered !== undefined',
  ),
  {
    name: 'checkpointUnfairDownload',
    says: 'a peer that changes its report keeps the turn to be downloaded from',
    situation: 'reportsWithoutEnd',
    patches: [
      { file: noticesFile, search: 'Math.max(lastReport?.askAtMs ?? 0, earliestMs)', replace: '0' },
      {
        file: 'cluster/checkpoints/download.ts',
        search: 'if (report !== undefined)',
        replace: 'if (report?.id === slice.download?.id)',
      },
    ],
  },
  situationMutant(
    'retiredDiskOfTwo',
    'checkpointConfirmsStart',
    'a hello from another generation confirms a start',
    'cluster/reducer/routes.ts',
    'if (!isDropped)',
    "if (!isDropped || message.type === 'hello')",
  ),
];

/** L11 excuses votes without a checkpoint only if too many voters are dead. */
const neverAdopted = situationMutant(
  'oneVoterDown',
  'checkpointNeverTaken',
  'a quorum of living members votes for a base, and no member takes it',
  'cluster/checkpoints/vote.ts',
  'if (base !== undefined)\n    beginCheckpointAdoption(',
  'if (false) beginCheckpointAdoption(',
);

export const checkpoints: readonly Mutant[] = [
  ...votingMutants,
  ...retentionMutants,
  ...trustMutants,
  neverAdopted,
];
