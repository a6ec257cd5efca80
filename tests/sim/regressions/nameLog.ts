// Fixed bugs in the name log.
import { existing, type Regression } from './regression.ts';

export const nameLog: readonly Regression[] = [
  existing('logKeepsAbsent'),
  existing('logNeverCurrent'),
  existing('logLateCall'),
  existing('logResendsCancelled'),
  existing('logLongerWins'),
  existing('logTakesAnySnapshot'),
  existing('logLeaveBlocked'),
  {
    name: 'logMissesCensus',
    says: 'a forgotten voter that outlives all other members allocates from its outdated table',
    patches: [
      { file: 'nameLog/census.ts', search: 'mayHaveMissedCensus(replica) ||', replace: '' },
    ],
    test: ['../../../tests/sim/sharedNames.slow.test.ts', 'forgotten unawares'],
  },
];
