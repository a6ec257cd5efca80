// Mutants of what a node does for a burst of containers.
import type { Mutant } from './types.ts';

export const bursts: readonly Mutant[] = [
  {
    name: 'blockByBlock',
    says: 'a node opens one block at a time, however many containers wait',
    situation: 'burstFromReserve',
    patches: [
      {
        file: 'cluster/supply/blockRequests.ts',
        search: 'const maxBlocksAtOnce = 64;',
        replace: 'const maxBlocksAtOnce = 1;',
      },
    ],
  },
  {
    name: 'burstCountedTwice',
    says: 'free addresses are not subtracted from the containers that wait',
    situation: 'burstFromReserve',
    patches: [
      {
        file: 'cluster/supply/watermarks.ts',
        search: 'env.nowMs - justOpenedWindowMs) >= count;',
        replace: 'env.nowMs - justOpenedWindowMs) < 0;',
      },
      {
        file: 'cluster/supply/blockRequests.ts',
        search: 'count - countFreeNotExcluded(state, pool, excluded) : 0;',
        replace: 'count : 0;',
      },
    ],
  },
  {
    name: 'fairShareForBurst',
    says: 'a node asks only for its fair share when its containers need more',
    situation: 'burstFromDonors',
    patches: [
      {
        file: 'cluster/exchange/requester.ts',
        search: 'Math.min(backlogLength, fairLength);',
        replace: 'Math.min(pool.blockLength, fairLength);',
      },
    ],
  },
  {
    name: 'batchNotAwaited',
    says: 'a node writes the first part of a batch without the rest',
    situation: 'burstInSmallPool',
    patches: [
      { file: 'cluster/commit/commit.ts', search: 'env.nowMs < untilMs', replace: 'false' },
    ],
  },
  {
    name: 'recordPerBlock',
    says: 'a donor signs one record for each block of a batch',
    situation: 'burstInSmallPool',
    patches: [
      {
        file: 'cluster/commit/commit.ts',
        search: 'withMergedGrants(turn, intents)',
        replace: 'intents',
      },
    ],
  },
  {
    name: 'batchAwaitedForever',
    says: 'a donor waits without limit for a lost request',
    situation: 'batchWithoutEnd',
    patches: [
      {
        file: 'cluster/exchange/batches.ts',
        search: 'atMs + grantBatchWaitMs',
        replace: 'Infinity',
      },
    ],
  },
];
