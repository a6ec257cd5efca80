// A new peer knows no start of the peer that it replaces, so a slow first read of that register looks like a restart.
import { expect, it, vi } from 'vitest';
import type * as knownStarts from '../../packages/core/src/cluster/recovery/knownStarts.ts';
import { own, pods, stop, useRangePeers } from '../support/rangePeers.ts';

const reads = vi.hoisted(() => ({ count: 0 }));
vi.mock('../../packages/core/src/cluster/recovery/knownStarts.ts', async (original) => {
  const real = await original<typeof knownStarts>();
  const { forgetRefusal } = await import(
    '../../packages/core/src/cluster/recovery/forgetProblems.ts'
  );
  const laterStartRefusal: typeof real.laterStartRefusal = (turn, estate) => {
    const refusal = real.laterStartRefusal(turn, estate);
    reads.count += 1;
    return reads.count === 1 ? forgetRefusal('restarted', { member: estate.member }) : refusal;
  };
  return { ...real, laterStartRefusal };
});

const { found, add } = useRangePeers();

it('a reinstalled host keeps its ranges although its first order to forget is refused', async () => {
  const a = await found(pods);
  await add('b', a);
  const lost = await add('host', a);
  const ranges = own(lost);
  await stop(lost, a);
  expect(own(await add('host-again', a, { replaces: lost.id }))).toEqual(ranges);
  expect(reads.count).toBeGreaterThan(1);
});
