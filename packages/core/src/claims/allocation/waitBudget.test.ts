import { expect, test } from 'vitest';
import { bookPool } from '../../book/index.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import type { Host } from '../messages/host.ts';
import { BlockRequester } from '../messages/tickets.ts';
import { createTestbed, smallPool } from '../testbed.ts';
import { WaitBudget } from './waitBudget.ts';

test('fallback pools share waitMs, and leave time for a last attempt that may use a sticky address', () => {
  const bed = createTestbed({ pools: [smallPool()] });
  const host = { files: bed.files, nowMs: bed.nowMs, wallMs: bed.nowMs, randomId: () => 'id' };
  const patience = new WaitBudget(
    host as unknown as Host,
    bed.nowMs,
    new BlockRequester(host),
    400,
  );
  const wait = (name: string, isFreeOnly: boolean): number => {
    const pool = { ...bookPool(smallPool().pool), name, restMs: 0 };
    const request: PoolRequest = { pool, excluded: [], isFreeOnly };
    const pause = () => patience.pause(bed.place, undefined, request, { resting: 0, leftMs: 0 });
    const leftMs = pause()?.leftMs ?? 0;
    bed.advanceClock(leftMs);
    patience.recordWake();
    expect(pause()).toBeUndefined();
    return leftMs;
  };
  const free = ['a', 'b', 'c'].map((name) => wait(name, true));
  expect([...free, wait('a', false)]).toEqual([200, 100, 50, 50]);
});
