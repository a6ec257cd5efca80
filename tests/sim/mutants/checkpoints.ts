// Weakened variants of checkpoints.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, shownIn } from './types.ts';

const vote = 'cluster/checkpoints/vote.ts';
const compute = 'cluster/checkpoints/vote.ts';
const trust = 'cluster/checkpoints/trust.ts';
const notices = 'cluster/checkpoints/notices.ts';
const fold = 'replica/fold.ts';

const one = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  shownIn(situation, mutant(...parts));

const deciding: readonly Mutant[] = [
  one(
    'offForLong',
    'ownBlocksContradicted',
    'a node reports that a checkpoint gives away blocks that are still its own',
    'cluster/blocks/disputes.ts',
    "each.use === 'committed' && isContradicted(state, env.replica.view, each)",
    "each.use === 'committed'",
  ),
  one(
    'falseRows',
    'checkpointUnchecked',
    'a member supports a base without comparing its id',
    compute,
    'base !== undefined && baseId(base) === id',
    'base !== undefined',
  ),
  one(
    'cutBeforeRuling',
    'checkpointHarmful',
    'a member supports a base that changes its view',
    vote,
    'computed.isHarmless = verdict',
    'computed.isHarmless = true',
  ),
  one(
    'twoInOneRound',
    'checkpointSupportTwice',
    'a member supports two bases in one round',
    vote,
    'each.round > round && isAcceptable',
    '!each.supporters.has(state.member) && isAcceptable',
  ),
  one(
    'voteKeptBack',
    'checkpointUnlocked',
    'a member that has voted supports another base',
    vote,
    'voted && canStillWin(turn, voted) ? voted : undefined',
    'undefined',
  ),
  one(
    'splitBesideDead',
    'checkpointOneRound',
    'a member that has supported a base begins no further round',
    vote,
    'hasAnswered(state.member) && !isQuorum(turn, voters, hasAnswered)',
    'round > 0 && hasAnswered(state.member)',
  ),
  one(
    'votesWithBothSides',
    'checkpointMajority',
    'a plain majority decides a checkpoint',
    'checkpoint/votes.ts',
    'Math.floor((voters + 1) / 2) + 1',
    'Math.floor(voters / 2) + 1',
  ),
  one(
    'cutWithoutVoter',
    'checkpointFewerVoters',
    'a cut may leave out living members',
    vote,
    '!livingMembers(turn).every(has)',
    'false',
  ),
  one(
    'cutOfNothing',
    'checkpointEmptyCut',
    'a cut need not remove most entries',
    vote,
    '2 * entriesLeftBy(replica, computed.base) > entriesAfterCut(replica)',
    'false',
  ),
  {
    name: 'checkpointNewQuorum',
    says: 'a quorum needs none of the previous voters',
    situation: 'minorityGrows',
    patches: [
      { file: vote, search: 'if (previous === undefined) return true;', replace: 'return true;' },
      { file: vote, search: ' && hasPreviousMajority(turn, passes)', replace: '' },
    ],
  },
  one(
    'wrongCutFirst',
    'checkpointOnePause',
    "one proposer's wrong cut delays the cuts of all",
    compute,
    '(computeAtMs.get(proposer) ?? 0)',
    'Math.max(0, ...computeAtMs.values())',
  ),
  one(
    'wrongCutsWithoutEnd',
    'checkpointTurnPostponed',
    'every new round postpones the turns to propose',
    vote,
    'Math.min(round, proposals.roundOf(state.member) + 1)',
    'round',
  ),
];

const keeping: readonly Mutant[] = [
  one(
    'writtenAfterCut',
    'checkpointDropsTail',
    'entries after the cut are dropped',
    'replica/adopt.ts',
    '!tombstones.has(place.publisher) && OwnContent.keep(content, place)',
    'false',
  ),
  one(
    'positionUsedTwice',
    'checkpointLosesEntries',
    'entries that the base lacks are not published again',
    'replica/adopt.ts',
    'return lost;',
    'return [];',
  ),
  one(
    'replayedAcross',
    'checkpointNothingOld',
    'no record counts as passed by a base',
    'ownership/records.ts',
    'this.base?.hasReached(pool, prefixOf(prefix), version) === true',
    'false',
  ),
  one(
    'coalescedAcross',
    'checkpointNothingVoid',
    'a base record still owns what it had given away',
    'ownership/lineage.ts',
    ' && claims.every(wasOwned)',
    '',
  ),
  one(
    'admittedAgain',
    'baseDropsTombstones',
    'a base drops earlier tombstones',
    fold,
    '(previous?.base.tombstones ?? new Tombstones())',
    'new Tombstones()',
  ),
  one(
    'admittedAgain',
    'baseDropsRevocations',
    'a base drops revocations',
    fold,
    '    default:\n      return true;',
    "    default:\n      return entry.type !== 'revocation';",
  ),
  one(
    'offForLong',
    'baseDropsMembers',
    'a base drops the announcements of living members',
    fold,
    'sequence >= known',
    'sequence > known',
  ),
  one(
    'pendingAcross',
    'baseDropsPending',
    'a base drops records that wait for a predecessor',
    fold,
    "status === 'pending' || ",
    '',
  ),
  one(
    'grantedTwiceAcross',
    'checkpointLeavesOpen',
    'blocks that a base gives to another member stay open',
    'cluster/blocks/disputes.ts',
    "for (const { pool, prefix } of blocks) shut(turn, 'doubt', pool, prefix);",
    '',
  ),
];

const trusting: readonly Mutant[] = [
  one(
    'sponsorWithNewKeys',
    'checkpointOneWitness',
    'one witness confirms a checkpoint',
    trust,
    'const leastWitnesses = 2;',
    'const leastWitnesses = 1;',
  ),
  one(
    'sponsorWithKnownKeys',
    'checkpointOwnWitnesses',
    'members that a sponsor admitted count beside it as witnesses',
    'replica/checkpoints.ts',
    'sponsor === undefined || trusted.has(sponsor) ? member : sponsor',
    'member',
  ),
  one(
    'founderAgainstWorking',
    'checkpointOverGuardians',
    'guardians cannot object to a checkpoint',
    trust,
    'opposed.length < needed && ',
    '',
  ),
  one(
    'founderAgainstLastOther',
    'checkpointAsIfJoining',
    'a node that no longer has guardians trusts its sponsor, as a joining node does',
    trust,
    'if (epoch === 1)',
    'if (members.every((member) => member === state.member))',
  ),
  one(
    'sponsorAgainstJoining',
    'checkpointFromAnySponsor',
    'a joining node takes any signed checkpoint',
    trust,
    'offered.independent >= leastWitnesses',
    'true',
  ),
  one(
    'offeredToAll',
    'checkpointOfferStops',
    'any offered checkpoint stops a node from voting',
    trust,
    'offered !== undefined && isWitnessed(turn, offered)',
    'offered !== undefined',
  ),
  {
    name: 'checkpointUnfairDownload',
    says: 'a peer that changes its report keeps the turn to be downloaded from',
    situation: 'reportsWithoutEnd',
    patches: [
      { file: notices, search: 'Math.max(known?.askAtMs ?? 0, firstMs)', replace: '0' },
      {
        file: 'cluster/checkpoints/download.ts',
        search: 'if (report !== undefined)',
        replace: 'if (report?.id === slice.download?.id)',
      },
    ],
  },
  one(
    'retiredDiskOfTwo',
    'checkpointConfirmsStart',
    'a hello from another generation confirms a start',
    'cluster/reducer/routes.ts',
    'if (!isDropped)',
    "if (!isDropped || message.type === 'hello')",
  ),
];

/** L11 excuses votes without a checkpoint only if too many voters are dead. */
const neverTaken = one(
  'oneVoterDown',
  'checkpointNeverTaken',
  'a quorum of living members votes for a base, and no member takes it',
  'cluster/checkpoints/vote.ts',
  'if (base !== undefined) take(',
  'if (false) take(',
);

export const checkpoints: readonly Mutant[] = [...deciding, ...keeping, ...trusting, neverTaken];
