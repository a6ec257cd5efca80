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
  {
    name: 'logUndecidedVotersReported',
    says: 'S23 reports an unverified table although most voters of the undecided entry are lost',
    patches: [
      {
        file: '../../node-agent/src/testing/nameLog/safety.ts',
        search: 'this.#recordProposal(rows);',
        replace: '',
      },
    ],
    test: ['../../../tests/sim/sharedNames.slow.test.ts', 'was to become the third'],
  },
  {
    name: 'logIgnoresUndecidedVoters',
    says: 'a census trusts its table although most voters of the undecided entry are lost',
    patches: [
      {
        file: 'nameLog/census.ts',
        search: 'isMajorityLost(replica, votersIn(inheritedRows) ?? []) ||',
        replace: '',
      },
    ],
    test: ['../../../tests/sim/nameLog/situations.test.ts', 'may have added another'],
  },
  {
    name: 'ephemeralAwaitsVote',
    says: 'an ephemeral member never becomes ready, because it waits for a vote in the name log',
    patches: [{ file: 'nameLog/status.ts', search: ' || isNonVoter(replica)', replace: '' }],
    test: ['../../../tests/sim/nameLog/situations.test.ts', 'takes the votes of ephemeral members'],
  },
];
