// Mutants of the ranges of peers and hosts.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, withSituation } from './types.ts';

const pinningFile = 'cluster/supply/pinning.ts';
const keeperFile = 'ranges/keeper.ts';
const pollsFile = 'membership/poolPolls.ts';

const situationMutant = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  withSituation(situation, mutant(...parts));

const mainMixMutant = (fault: string, ...parts: Parameters<typeof mutant>): Mutant => ({
  ...mutant(...parts),
  mainMixWith: ['ranges', fault],
});

const hostMutant = (features: readonly string[], ...parts: Parameters<typeof mutant>): Mutant => ({
  ...mutant(...parts),
  mainMixWith: ['hostRanges', ...features],
});

export const ranges: readonly Mutant[] = [
  hostMutant(
    ['smallPool'],
    'idleRangeCloses',
    'a host closes its idle range like any other block',
    'cluster/blocks/close.ts',
    ' || isKeptRange(state, { pool, prefix })',
    '',
  ),
  hostMutant(
    ['drains'],
    'cordonEndsRange',
    'a cordoned host gives up its range',
    'cluster/state/state.ts',
    ' && !drains.cordoned.has(member);',
    ';',
  ),
  hostMutant(
    ['smallPool'],
    'spareRangeOpens',
    'a host with few free addresses opens another range ahead of need',
    'cluster/supply/plan.ts',
    'mayOpenAhead && !keepsRanges(state, pool);',
    'mayOpenAhead;',
  ),
  mainMixMutant(
    'restore',
    'restoreDropsRange',
    'a restored peer ignores its later statement, and gives away a range that it got since',
    keeperFile,
    'const ranges = isDiskOlder',
    'const ranges = false',
  ),
  situationMutant(
    'crowdJoins',
    'opensUnguarded',
    'a peer in a crowd gets its first range before its guardians',
    'ranges/request.ts',
    'if (this.#awaitsGuardians()) return undefined;',
    '',
  ),
  situationMutant(
    'crowdJoins',
    'guardiansGrowInSteps',
    'a peer in a crowd moves its register to the first members that connect',
    'cluster/register/guardians.ts',
    'members !== undefined && mayGetMoreGuardiansSoon(turn, current, members)',
    'false',
  ),
  situationMutant(
    'crowdStaysAway',
    'arrivalsAwaitedTooLong',
    'a peer keeps waiting for members that were admitted and never start',
    'cluster/members/arrivals.ts',
    'if (nowMs >= arrivals.untilMs) arrivals.newcomerCount = 0;',
    '',
  ),
  situationMutant(
    'restoredAfterReturn',
    'restoreKeepsReturned',
    'a restored peer keeps the ranges that it has returned since',
    keeperFile,
    'const ranges = this.#rangesAfter(statement);',
    'const ranges = blocksWith(this.stored, this.#rangesAfter(statement));',
  ),
  mainMixMutant(
    'churn',
    'reusedNameRemoved',
    'the name of a departed peer means its replacement, so a repeated removal takes that one',
    'membership/memberNames.ts',
    "return { kind: 'reused', departed, current };",
    "return { kind: 'unique', member: current[0] as MemberId };",
  ),
  mainMixMutant(
    'crash',
    'listSkipsPeer',
    'a list leaves out the ranges of one peer',
    'ranges/list.ts',
    '    .inForce()\n    .flatMap(',
    '    .inForce()\n    .slice(1)\n    .flatMap(',
  ),
  situationMutant(
    'removedWhileStopped',
    'plainRemoveFrees',
    'a removal without `now` frees the ranges of a peer that is only stopped',
    'ranges/removal.ts',
    'return now === true;',
    'return now !== false;',
  ),
  situationMutant(
    'poolSetInPartition',
    'poolSetWithoutMajority',
    'a peer confirms its change of a pool without a majority',
    pollsFile,
    'agreeing.length >= proposer.majority()',
    'agreeing.length >= 1',
  ),
  situationMutant(
    'poolSetAtOnce',
    'poolSetIgnoresPromise',
    'a change of a pool is confirmed although a higher ballot has been promised',
    pollsFile,
    'state.sequence === ballot && isPromised(state, scope, ballot)',
    'state.sequence === ballot',
  ),
  situationMutant(
    'poolSetAtOnce',
    'poolSetOnOutdatedList',
    'a peer edits a list before it has the changes that its majority has',
    pollsFile,
    'isOurs(state) && isKnown(state)',
    'isOurs(state)',
  ),
  situationMutant(
    'chosenWhileCutOff',
    'rangeWithoutQuorum',
    'a chosen block is pinned before any guardian has stored the pin',
    pinningFile,
    'isGuardianQuorum(node.state, pinPoll.storedBy)',
    'true',
  ),
  situationMutant(
    'chosenWhileOneIsOff',
    'rangeAwaitsAll',
    'the pin of a chosen block waits for every member',
    pinningFile,
    'isGuardianQuorum(node.state, pinPoll.storedBy)',
    'false',
  ),
  situationMutant(
    'leaveWhileOneIsOff',
    'leaveKeepsAbsentGuardian',
    'a peer keeps an unreachable guardian, and so cannot replace one that has left',
    'cluster/register/guardianChoice.ts',
    'hasLeavingRangeGuardian(turn, current) ? seemsAlive : isRecentlyReachable',
    'isRecentlyReachable',
  ),
  situationMutant(
    'leaveWhileOneIsOff',
    'leaveAwaitsAbsentOwner',
    'a leaving peer does not move the register of an unreachable one',
    'cluster/recovery/duringLeave.ts',
    'return planGuardianReplacement(turn, owner, set);',
    'return undefined;',
  ),
  situationMutant(
    'powerCutsInRequest',
    'rangePinUnsynced',
    'the pin of a stored range waits for a later sync',
    keeperFile,
    ' && blocksWithout(added, this.#pending).length === 0;',
    ';',
  ),
  situationMutant(
    'callsWithoutTimers',
    'statementOnlyGossiped',
    'a peer leaves its updates to gossip',
    'cluster/replication/gossip.ts',
    ' && sendDirectly(turn, update);',
    ' && false;',
  ),
  situationMutant(
    'callsWithoutTimers',
    'firstReadAwaitsTimer',
    'a starting peer asks a guardian that has connected only after a timeout',
    'cluster/reducer/connections.ts',
    'repeatFirstRead(turn, member);',
    '',
  ),
  situationMutant(
    'callsWithoutTimers',
    'leaveAwaitsTimer',
    'a message does not advance the leave of a peer',
    'cluster/reducer/step.ts',
    ' || isLeavingPeer(state)',
    '',
  ),
  situationMutant(
    'pairWithoutTimers',
    'pairAwaitsTimer',
    'a peer in a cluster of two listens on although it has synchronized',
    'cluster/reducer/connections.ts',
    'if (isListening) sendHello(turn, member, { asks: true });',
    '',
  ),
  situationMutant(
    'chosenUnderFaults',
    'rangeLosesMark',
    'a chosen block loses its mark although the program keeps it',
    'cluster/supply/offlineRecord.ts',
    'block.prefix)) return !isYielded(turn, block);',
    'block.prefix)) return false;',
  ),
];
