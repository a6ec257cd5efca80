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
];
