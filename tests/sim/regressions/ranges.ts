// Fixed bugs that runs with ranges have found.
import { mutant } from '../mutants/types.ts';
import { mutantNamed, type Regression } from './regression.ts';

export const ranges: readonly Regression[] = [
  {
    ...mutant(
      'drawsMissRunningMembers',
      'a joining peer draws dead members as guardians again and again',
      'cluster/register/guardians.ts',
      'if (isUrgent && register.drawn.length > 0) dialGuardiansOfPeers(turn);',
      '',
    ),
    situation: 'pollAmongDead',
  },
  {
    ...mutant(
      'grantsWaitForSilentCandidate',
      'donors grant nothing for half a minute, because they enlist a guardian that has lost power',
      'cluster/proposing/proposing.ts',
      'isWriteWaiting && isEnlistStalled(turn, proposing)',
      'false',
    ),
    situation: 'silentCandidate',
  },
  {
    ...mutant(
      'newcomerWaitsForDeadCandidate',
      'a joining host waits half a minute for a first guardian that has disconnected',
      'cluster/proposing/proposing.ts',
      'const isFirstMove = set.epoch === 1;',
      'const isFirstMove = false;',
    ),
    situation: 'firstGuardianKilled',
  },
  {
    ...mutant(
      'longHistoryIsCrowd',
      'a joining peer waits 12 s for dead guardians, because it took old members for newcomers when it drew them',
      'cluster/register/guardians.ts',
      'if (isLarge || isUrgent) register.lookAtMs = env.nowMs + connectTimeoutMs;',
      'if (isLarge || isUrgent) register.lookAtMs = env.nowMs + stretchInCrowd(state, connectTimeoutMs);',
    ),
    situation: 'manyDeadPeers',
  },
  {
    ...mutant(
      'deadMembersCrowdPinPoll',
      'the poll of a new range asks dead members, and never reaches a guardian',
      'cluster/supply/pinning.ts',
      'state.offline?.chosen ? isReachable(state, member) : mayBeReachable(turn, member)',
      'mayBeReachable(turn, member)',
    ),
    situation: 'pollAmongDead',
  },
  {
    ...mutant(
      'deadMajorityKeepsReserve',
      'no reserve is reclaimed once dead members outnumber running ones',
      'cluster/members/reachability.ts',
      'silentMs(turn, silent) >= 2 * tuning.reclaimMs',
      'false',
    ),
    situation: 'deadMajority',
  },
  {
    ...mutant(
      'refusedNewcomerGuards',
      'a newcomer that found the pool full stays a guardian, so three peers survive no outage',
      'cluster/register/newcomers.ts',
      'state.offline?.chosen === undefined ||',
      'true ||',
    ),
    situation: 'refusedNewcomer',
  },
  {
    ...mutant(
      'standDownIgnored',
      'a refused newcomer stays a guardian until it has stopped',
      'cluster/register/guardians.ts',
      'markStandingDown(turn, member);',
      '',
    ),
    situation: 'newcomerStandsDown',
  },
  {
    ...mutant(
      'delayedSpaceIsNoSpace',
      'a peer without a quorum reports its spare blocks as held, so a request fails with no-space',
      'cluster/exchange/surveyAnswer.ts',
      'return !quarantined && offline?.chosen !== undefined;',
      'return false;',
    ),
    situation: 'donorWithoutQuorum',
  },
  {
    ...mutant(
      'reservedOnlyBlockUsable',
      'a block with only its broadcast address left counts as usable, so a node opens and withdraws it without end',
      'book/automatic.ts',
      '      .filter(isInUsableBlock)\n',
      '',
    ),
    test: ['book/automatic.test.ts', 'only the addresses that its own subnet reserves'],
  },
  {
    ...mutant(
      'rangeOnEndingPin',
      'a request right after a return takes the block whose pin is being erased, so own() then refuses',
      'ranges/keeper.ts',
      ' && listsBlock(writing?.pinned, block)',
      '',
    ),
    situation: 'requestedAfterReturn',
  },
  {
    ...mutant(
      'gapFetchLimited',
      'the limit on requests for entries drops the one for the gap before a direct update, so a watcher stalls until the next sync',
      'cluster/replication/compare.ts',
      'gapsAskedAtHash.get(from) !== hash',
      'false',
    ),
    situation: 'statementAfterGap',
  },
  {
    ...mutant(
      'refusedRangeRepeated',
      'a host whose named range another host has requests it without a pause',
      'cluster/requests/namedRanges.ts',
      'request.repeatAtMs = env.nowMs + pauseMs;',
      '',
    ),
    situation: 'namedRangeRefused',
  },
  {
    ...mutant(
      'namedRangeLiftsStatic',
      'a host allocates from the static part of a range that it names',
      'pool/namedRanges.ts',
      'withoutSpans([range], statics).length === 0',
      'true',
    ),
    situation: 'namedStaticRanges',
  },
  {
    ...mutant(
      'rangeForOfflineBlock',
      'a host opens a second range only to have an offline block',
      'cluster/supply/plan.ts',
      'opensSpares && lacksOfflineBlocks(state, pool)',
      'mayOpenAhead && lacksOfflineBlocks(state, pool)',
    ),
    test: ['cluster/supply/plan.test.ts', 'only to be an offline block'],
  },
  {
    ...mutant(
      'returnEndsAfterRestore',
      'S11 blames a restored peer for a return that it proposed before the restore',
      'testing/checkers/offline.ts',
      'if (!wasReturnedBeforeRestore(node, prefix)) return problem;',
      'return problem;',
    ),
    test: ['testing/checkers/restoredReturn.test.ts', 'seed 62828186'],
  },
  {
    ...mutant(
      'lostRangeReported',
      'S24 reports a range whose statement only force-forgotten members stored (seed 1700257)',
      'testing/checkers/pins.ts',
      'if (isLost) this.lost.add(key);',
      '',
    ),
    situation: 'statementLostInCensus',
  },
  {
    ...mutant(
      'storedRangeReusedAfterCensus',
      'an heir frees the range of a force-forgotten peer although it has the statement, which that exemption must not hide',
      'cluster/blocks/pinned.ts',
      'subtract(prefixOf(prefix), pinsOfOthers(turn, pool))',
      'subtract(prefixOf(prefix), [])',
    ),
    situation: 'statementKeptInCensus',
  },
  {
    ...mutant(
      'unusableRangeWanted',
      'a host forever lacks an offline block, because it counts a named range without a usable address',
      'cluster/supply/offlineCount.ts',
      '?.usable !== 0',
      ' !== undefined',
    ),
    situation: 'namedRangeWithheld',
  },
  {
    ...mutant(
      'replacedPinReported',
      'S24 counts the pin of a replaced peer, although an operator has freed the range of its replacement',
      'testing/checkers/pins.ts',
      'if (isPinnedByReplacement(pinner, block)) continue;',
      '',
    ),
    situation: 'replacementDestroyed',
  },
  {
    ...mutant(
      'returnAfterReplacementReported',
      'S1 counts the hold-down of a range that a replacement has opened, and then returns (seed 2300011)',
      'testing/checkers/reclaimedBlocks.ts',
      'program?.replaces?.former === reclaimed.member',
      'false',
    ),
    test: [
      'testing/checkers/exemptions.test.ts',
      "only if it replaces the former owner: { replaced: 'other'",
    ],
  },
  {
    ...mutant(
      'lateRangeReplaced',
      'a host opens and keeps another range whenever its last one is late',
      'cluster/blocks/ranges.ts',
      "['late', 'withdrawing', 'closed']",
      "['withdrawing', 'closed']",
    ),
    situation: 'rangeCannotOpen',
  },
  {
    ...mutant(
      'wipedRangeReplaced',
      'a host opens and keeps a second range after a wipe of its run directory',
      'cluster/supply/watermarks.ts',
      'return closedRangesOf(state, pool).length === 0;',
      'return true;',
    ),
    situation: 'rangeWiped',
  },
  {
    ...mutant(
      'doubtedRangeDrains',
      'a range that closed for a changed machine id stays closed until its last container stops',
      'cluster/blocks/open.ts',
      'mayReopen && !wasAbsent',
      'false',
    ),
    situation: 'rangeAfterNewMachineId',
  },
  {
    ...mutant(
      'replacementAllocatesAtOnce',
      'a reinstalled peer gives a new name the address of a lost one',
      '../../node-agent/src/ranges/replace.ts',
      'mayHaveNames ? ranges',
      'false ? ranges',
    ),
    test: [
      '../../../tests/agents/reinstalledPeer.slow.test.ts',
      'inherits ranges that it could not request',
    ],
  },
  mutantNamed('forcedReplacementFrees'),
  {
    ...mutant(
      'replacementFounds',
      'the only listed peer founds a second cluster although it has `replaces`',
      '../../node-agent/src/library/replicas/answer.ts',
      'role.isReplacement === true',
      'false',
    ),
    test: ['../../../tests/agents/reinstalledPeer.slow.test.ts', 'founds no second cluster'],
  },
  {
    ...mutant(
      'refusedRangeAsksGuardians',
      'a host asks all guardians for its named range, although the owner answers each request',
      'cluster/requests/requests.ts',
      '!wasAnswered && waitedMs >= limitMs',
      'waitedMs >= limitMs',
    ),
    situation: 'namedRangeRefused',
  },
  {
    ...mutant(
      'disabledPoolSearched',
      'a host without a range keeps searching for one in a disabled pool',
      'cluster/requests/freeRanges.ts',
      '  if (pool.disabled) return undefined;\n',
      '',
    ),
    situation: 'rangeInDisabledPool',
  },
];
