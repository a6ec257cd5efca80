import { ok, refuse } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Redialer } from './redial.ts';
import type { DialFault } from './types.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** Seconds between the last two dials of the first member, after ten minutes in which only the `connected` answer. */
async function lastPause(members: number, connected: number, fault: DialFault): Promise<number> {
  const names = Array.from({ length: members }, (_, index) => `member-x${index}`);
  const there = new Set(names.slice(members - connected));
  const attempts: number[] = [];
  const redialer = new Redialer({
    self: 'member-m',
    dial: async ([name = '']) => {
      if (name === names[0]) attempts.push(performance.now());
      return there.has(name) ? ok(name) : refuse(fault, fault);
    },
    isConnected: (member) => there.has(member),
    freeSlot: () => true,
    onFault: () => undefined,
    random: () => 1,
  });
  redialer.setMembers(new Map(names.map((name) => [name, [name]])));
  redialer.start();
  await vi.advanceTimersByTimeAsync(600_000);
  redialer.stop();
  const [before = 0, last = 0] = attempts.slice(-2);
  return Math.round((last - before) / 1000);
}

// A host that took over an address is silent until the neighbour cache has let go of the old one, some 40 s later.
it('an isolated node of a small cluster redials within seconds, even after ten minutes', async () => {
  expect(await lastPause(1, 0, 'no-answer')).toBe(4);
  expect(await lastPause(2, 0, 'no-answer')).toBe(8);
});

it('the redial pause grows to 30 s if many members are unreachable, a peer is connected, or the key is wrong', async () => {
  expect(await lastPause(20, 0, 'no-answer')).toBe(30);
  expect(await lastPause(2, 1, 'no-answer')).toBe(30);
  expect(await lastPause(1, 0, 'wrong-key')).toBe(30);
});
