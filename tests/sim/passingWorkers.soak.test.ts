// What a joining node must verify does not grow with the number of ephemeral workers that have passed.

import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { checkpointTuning } from '../../packages/core/src/cluster/contract/index.ts';
import { passBatch, startPeers } from './mutants/earlyCheckpoints.ts';
import { nodeAt } from './mutants/helpers.ts';

it('keeps the entries, the listed members and the base small while 300 workers pass', () => {
  const { checkpointEntries: entries, checkpointMs: everyMs } = checkpointTuning({});
  const cluster = startPeers(testing, 3, { checkers: () => [], checkpoints: { entries, everyMs } });
  for (let batch = 1; batch <= 30; batch += 1) {
    const workers = passBatch(testing, cluster, { count: 10 });
    expect(workers.map(({ program }) => program?.ranges.length)).toEqual(Array(10).fill(1));
    const { replica } = nodeAt(cluster, 0);
    expect(replica?.checkpoint?.generation).toBe(batch);
    expect(replica?.size).toBeLessThan(250);
    expect(replica?.members.size).toBeLessThanOrEqual(3 + 4 * 10);
    expect(replica?.checkpoint?.bytes.length).toBeLessThan(120_000);
  }
}, 600_000);
