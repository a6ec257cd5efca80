// Breakages of arithmetic on holdings, of pacing, and of asking.
import { type Mutant, mutant, withSituation } from './types.ts';

const holdingsFile = 'estate/holdings.ts';
const requesterFile = 'cluster/exchange/requester.ts';

export const estates: readonly Mutant[] = [
  mutant(
    'mergeCommitted',
    'open blocks are merged with their neighbours',
    holdingsFile,
    " && a.use !== 'committed'",
    '',
  ),
  mutant(
    'mergeStrangers',
    'prefixes of different records are merged',
    holdingsFile,
    ' && a.record === b.record',
    '',
  ),
  mutant(
    'loseRest',
    'the remainder of a split holding is lost',
    holdingsFile,
    '        remaining.push({ ...holding, prefix: formatPrefix(rest) });',
    '        if (rest.length < 0) remaining.push({ ...holding, prefix: formatPrefix(rest) });',
  ),
  mutant(
    'waitForEver',
    'a requester waits indefinitely for a silent donor',
    'cluster/reducer/routes.ts',
    '  expireDonorRequests(turn);',
    '',
  ),
  withSituation(
    'neverOpens',
    mutant(
      'waitForDraining',
      'a block that an earlier start was draining stalls its pool',
      'cluster/reducer/routes.ts',
      '  markLateBlocks(turn);',
      '',
    ),
  ),
  mutant(
    'neverPause',
    'failed request rounds do not back off',
    requesterFile,
    'demand.pauseMs = Math.min(Math.max(roundPauseMs, demand.pauseMs * 2), roundPauseMaxMs);',
    'demand.pauseMs = Math.min(1, roundPauseMs, roundPauseMaxMs);',
  ),
];
