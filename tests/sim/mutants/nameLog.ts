// Mutants of the name log. Its own simulation kills them, by random runs or by a scripted situation, or a unit test does.
import { type Mutant, mutant } from './types.ts';

const tests = '../../../tests/sim/nameLog';
type MutantArgs = Parameters<typeof mutant>;

export function killedBySeeds(...parts: MutantArgs): Mutant {
  return { ...mutant(...parts), test: [`${tests}/simulate.slow.test.ts`, 'keeps its invariants'] };
}

function killedBySituation(test: string, ...parts: MutantArgs): Mutant {
  return { ...mutant(...parts), test: [`${tests}/situations.test.ts`, test] };
}

function killedByLateCall(test: string, ...parts: MutantArgs): Mutant {
  return { ...mutant(...parts), test: [`${tests}/lateCalls.test.ts`, test] };
}

function killedByRestore(test: string, ...parts: MutantArgs): Mutant {
  return { ...mutant(...parts), test: [`${tests}/restores.test.ts`, test] };
}

function killedByUnitTest(test: string, ...parts: MutantArgs): Mutant {
  return { ...mutant(...parts), test: ['nameLog/nameLog.test.ts', test] };
}

export const nameLog: readonly Mutant[] = [
  killedBySeeds(
    'logLocalRead',
    'a read is answered without a quorum',
    'nameLog/nameLog.ts',
    'if (problem === undefined)',
    "if (command.type === 'read') replica.answers.push({ call, outcome: { ok: true, value: [] } }); else if (problem === undefined)",
  ),
  killedByLateCall(
    'is executed once',
    'logAppliedTwice',
    'a repeated batch is applied again',
    'nameLog/batches.ts',
    'mayBeAlreadyApplied(replica, batch) ||',
    '',
  ),
  killedBySeeds(
    'logInheritsNothing',
    'a new leader ignores the votes in its promises',
    'nameLog/election.ts',
    'role.promises.set(from, message.accepted)',
    'role.promises.set(from, undefined)',
  ),
  killedBySeeds(
    'logHalfIsMajority',
    'half of the voters count as a majority',
    'nameLog/voters.ts',
    '* 2 > voters.length',
    '* 2 >= Math.max(1, voters.length)',
  ),
  killedByUnitTest(
    'only once it is stored',
    'logVotesUnstored',
    'a vote is sent before it is on disk',
    'nameLog/voting.ts',
    'sendWhenStored(replica, following.member,',
    'send(replica, [following.member],',
  ),
  killedBySituation(
    'absent voter',
    'logKeepsAbsent',
    'a spare member does not replace an absent voter',
    'nameLog/voters.ts',
    '...lostVoters, ...absentVoters,',
    '...lostVoters,',
  ),
  killedBySituation(
    'has just lost its volume',
    'logFourthVoter',
    'a replica that lost its volume becomes a voter beside its former self',
    'nameLog/voters.ts',
    'lastContactMs(replica, voter) > standbyReadySinceMs',
    'isReachable(replica, voter)',
  ),
  killedBySituation(
    'absent fourth',
    'logKeepsFourth',
    'an absent fourth voter keeps raising the majority',
    'nameLog/voters.ts',
    'if (voters.length % 2 === 0) candidateVoterLists',
    'if (false) candidateVoterLists',
  ),
  killedBySituation(
    'member on a slow link',
    'logNeverCurrent',
    'a slow member never becomes a voter of a busy log',
    'nameLog/voters.ts',
    'nowMs - firstMissing.appliedMs < peerTimeoutMs',
    'false',
  ),
  killedBySeeds(
    'logTakenIgnored',
    'a requested address is bound although it has a name',
    'nameLog/workspace.ts',
    'if (holder === undefined) return',
    'return',
  ),
  killedBySeeds(
    'logNameIgnored',
    'a name that has an address gets another',
    'nameLog/execute.ts',
    'existingBinding(draft, request) ??',
    '',
  ),
  killedBySituation(
    'only member',
    'logLeavesEarly',
    'a voter leaves before it is replaced',
    'nameLog/status.ts',
    '&& !isSelfVoter && isVoterListStored(replica)',
    '',
  ),
  killedBySeeds(
    'logChunkSkipped',
    'a snapshot omits the first row of each chunk',
    'nameLog/catchUp.ts',
    'for (const row of rows) storage',
    'for (const row of rows.slice(1)) storage',
  ),
  killedBySituation(
    'may have lost',
    'logSilentLoss',
    'a census hides that it may have lost allocations',
    'nameLog/census.ts',
    'if (mayHaveLostChanges)',
    'if (false)',
  ),
  killedBySituation(
    'restored disk has forked',
    'logSilentFork',
    'a replica discards a conflicting history silently',
    'nameLog/discarded.ts',
    'hasForked: true,',
    '',
  ),
  killedByUnitTest(
    'a replica does not vote in a term below its own',
    'logOldTerm',
    'a replica votes for a deposed leader',
    'nameLog/step.ts',
    'message.term < storage.head.term',
    'false',
  ),
  killedByUnitTest(
    'lacks a decided entry',
    'logPromisesLaggard',
    'a candidate that lags gets a promise',
    'nameLog/election.ts',
    'isBehind || ',
    '',
  ),
  killedByUnitTest(
    'one candidate per term',
    'logPromisesTwice',
    'two candidates get a promise for one term',
    'nameLog/election.ts',
    'isPromisedToOtherStart || ',
    '',
  ),
  killedByUnitTest(
    'omits a member',
    'logPartialCensus',
    'a census may omit a member',
    'nameLog/election.ts',
    '!agreesOnMembers(replica, census)',
    'false',
  ),
  killedByUnitTest(
    'highest term',
    'logInheritsOldest',
    'a new leader proposes the vote with the lowest term',
    'nameLog/election.ts',
    'b.term - a.term',
    'a.term - b.term',
  ),
  killedByUnitTest(
    'a different database',
    'logEmptyDiskVotes',
    'a member with a new database counts as its former voter',
    'nameLog/voters.ts',
    ' && voter.store === store',
    '',
  ),
  killedByLateCall(
    'that changed nothing',
    'logLateCall',
    'an abandoned call takes effect after its repetition',
    'nameLog/batches.ts',
    'lastIndex > batch.seen',
    'false',
  ),
  killedByLateCall(
    'has inherited',
    'logLateCallInherited',
    'a new leader overlooks the commands of an inherited entry',
    'nameLog/election.ts',
    'inheritedEntry ?? replica.storage.head.at',
    'replica.storage.head.at',
  ),
  killedByLateCall(
    'no longer remembers',
    'logLateCallForgotten',
    'a name that the leader no longer remembers counts as untouched',
    'nameLog/lateCalls.ts',
    'this.#unknownUpTo = index;',
    '',
  ),
  killedByLateCall(
    'calls of its batch',
    'logResendsCancelled',
    'a cancelled call is sent again with its batch',
    'nameLog/calls.ts',
    'forwarded.commands = forwarded',
    'forwarded',
  ),
  killedByLateCall(
    'slow member',
    'logStarves',
    'fast members keep overtaking a renewed batch',
    'nameLog/batches.ts',
    'if (queued.isRenewed)',
    'if (false)',
  ),
  killedByRestore(
    'random restores from backups',
    'logLongerWins',
    'the longer history replaces that of a majority',
    'nameLog/forks.ts',
    'if (!isHistoryContested(replica)) return [];',
    'return rivalsOf(replica).filter((each) => lastReportedHeader(replica, each).at.index > replica.storage.head.at.index);',
  ),
  killedByUnitTest(
    'a replica does not adopt a conflicting snapshot from a single peer that has not announced the fork',
    'logTakesAnySnapshot',
    'a replica takes a contradicting snapshot from any peer',
    'nameLog/catchUp.ts',
    'isFork && !isFromWinningRival',
    'false',
  ),
  killedByRestore(
    'neither fork',
    'logSettlesEarly',
    'a fork is settled without a majority while a member is unreachable',
    'nameLog/forks.ts',
    'reports.length === members.length',
    'true',
  ),
  killedByRestore(
    'random restores from backups',
    'logErasesLoser',
    'the names that lose a fork are erased',
    'nameLog/storage.ts',
    'this.discarded = rows;',
    '',
  ),
  killedByRestore(
    'remembers how far',
    'logIgnoresMark',
    'a voter below its mark keeps voting',
    'nameLog/rollback.ts',
    ' switchToNewStoreId(replica);',
    ';',
  ),
  killedByRestore(
    'only peer',
    'logCopyVotes',
    'a copied store votes at once',
    'nameLog/replica.ts',
    'view.isCopied === true',
    'false',
  ),
  killedByRestore(
    'another copied replica',
    'logCopyWitness',
    'two copied stores confirm each other',
    'nameLog/confirmation.ts',
    'witness.isUnconfirmed ||',
    '',
  ),
  killedByRestore(
    'vote that it has lost',
    'logCopyForgetsVote',
    'a copied store does not take back its last vote',
    'nameLog/confirmation.ts',
    'storage.update({ accepted })',
    '',
  ),
  killedByRestore(
    'restores of files',
    'logCopiesAllocate',
    'a majority of copies allocates as if it were current',
    'nameLog/confirmation.ts',
    '!isVouchedFor(replica)',
    'false',
  ),
  killedByRestore(
    'restores of files',
    'logCallOvertakesSuspension',
    'a call is executed before the suspension that a copy has announced',
    'nameLog/execute.ts',
    ' || isSuspensionDue',
    '',
  ),
  killedByRestore(
    'keeps its vote until',
    'logVotersOvertakeSuspension',
    'the voters change before a copy has suspended allocation',
    'nameLog/leading.ts',
    'isSuspensionDue(replica) &&',
    'false &&',
  ),
  killedByRestore(
    'makes a census suspend',
    'logCensusOvertakesSuspension',
    'a census ignores the suspension that a copy has announced',
    'nameLog/census.ts',
    'isSuspensionDue(replica) ||',
    '',
  ),
  killedBySituation(
    'while two are off',
    'logLeaveBlocked',
    'two absent voters of five keep a third from leaving',
    'nameLog/voters.ts',
    'leavingVoters.length > 0',
    'false',
  ),
  killedByUnitTest(
    'follows entry 2',
    'logVotesBlindly',
    'a replica votes for an invalid entry',
    'nameLog/voting.ts',
    '!checkEntry(replica, following.member, entry)',
    'false',
  ),
];
