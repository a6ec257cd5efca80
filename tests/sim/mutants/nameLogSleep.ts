// Mutants of the name log's sleep, and of the syncs that it runs on another thread.
import { type Mutant, mutant } from './types.ts';

type MutantArgs = [test: string, name: string, says: string, search: string, replace: string];
const writer = '../../node-agent/src/member/store/backgroundWriter';

function sleepMutant(...[test, name, description, search, replace]: MutantArgs): Mutant {
  return {
    ...mutant(name, description, 'nameLog/sleep.ts', search, replace),
    test: ['../../../tests/sim/nameLog/sleep.test.ts', test],
  };
}

function writerMutant(...[test, name, description, search, replace]: MutantArgs): Mutant {
  return {
    ...mutant(name, description, `${writer}.ts`, search, replace),
    test: [`${writer}.test.ts`, test],
  };
}

export const nameLogSleepMutants: readonly Mutant[] = [
  sleepMutant(
    'the member a notice',
    'logRestsForever',
    'a rest never ends',
    'sleep.remainingMs -= sleptMs;',
    '',
  ),
  sleepMutant(
    'ignores the offer',
    'logRestsUnagreed',
    'the leader rests although a member has not agreed',
    'followers(replica).every(',
    'followers(replica).some(',
  ),
  sleepMutant(
    'a dead leader',
    'logRestsWithCall',
    'a replica rests while a call waits',
    ' || hasWork(replica)',
    '',
  ),
  sleepMutant(
    'only a follower wakes',
    'logWakesAlone',
    'a follower that wakes gives up its resting leader',
    'nowMs - following.lastContactMs >= peerTimeoutMs / 2',
    'false',
  ),
  sleepMutant(
    'a member that was not a voter',
    'logRestsWithSpare',
    'a rest delays the replacement of a voter',
    'standbyReadySinceMs !== undefined',
    'false',
  ),
  sleepMutant(
    'a leaving voter',
    'logTrustsRestedContact',
    'the leader changes the voters by what it knew before its rest',
    'sleep.pausedAtMs = replica.nowMs',
    '',
  ),
  writerMutant(
    'a power cut',
    'logVotesBeforeSync',
    'a write is reported before its sync',
    'await this.#files.log.sync();',
    'void this.#files.log.sync();',
  ),
  writerMutant(
    'a power cut',
    'logRestartUnsynced',
    'the write-ahead log is overwritten before its new header is synced',
    'await file.sync();',
    'if (file === this.#files?.main) await file.sync();',
  ),
  writerMutant(
    'another transaction',
    'logMergeOvertaken',
    'a transaction overtakes the sync of a merge',
    'this.#fileToSync?.syncNow();',
    '',
  ),
];
