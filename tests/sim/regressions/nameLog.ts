// Fixed bugs in the name log.
import { mutantNamed, type Regression } from './regression.ts';

export const nameLog: readonly Regression[] = [
  mutantNamed('logKeepsAbsent'),
  mutantNamed('logNeverCurrent'),
  mutantNamed('logLateCall'),
  mutantNamed('logResendsCancelled'),
  mutantNamed('logLongerWins'),
  mutantNamed('logTakesAnySnapshot'),
  mutantNamed('logLeaveBlocked'),
  mutantNamed('logVotersOvertakeSuspension'),
  mutantNamed('logCensusOvertakesSuspension'),
  {
    name: 'logMissesCensus',
    says: 'a forgotten voter that outlives all other members allocates from its outdated table',
    patches: [
      { file: 'nameLog/census.ts', search: 'mayHaveMissedCensus(replica) ||', replace: '' },
    ],
    test: ['../../../tests/sim/sharedNames.slow.test.ts', 'was forgotten while cut off'],
  },
];
