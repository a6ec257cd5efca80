import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EventQueue } from './queue.ts';

describe('EventQueue', () => {
  it('returns events by time, and those with equal times in order of insertion', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(20)), (times) => {
        const queue = new EventQueue<readonly [number, number]>();
        for (const [order, atMs] of times.entries()) queue.push(atMs, [atMs, order]);
        const popped = times.map(() => queue.pop());
        const sorted = times.map((atMs, order) => [atMs, order] as const);
        expect(popped).toEqual(sorted.sort((a, b) => a[0] - b[0] || a[1] - b[1]));
        expect(queue.pop()).toBe(undefined);
      }),
    );
  });
});
