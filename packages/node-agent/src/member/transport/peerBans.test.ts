import { expect, it } from 'vitest';
import { PeerBlocklist } from './connectionAdmission.ts';

const minuteMs = 60_000;

it('a peer that breaks the protocol is banned for twice as long each time, up to ten minutes', () => {
  let nowMs = 5;
  const standing = new PeerBlocklist(() => nowMs);
  const pauses = Array.from({ length: 12 }, () => {
    const pauseMs = standing.recordOffence('a');
    expect(standing.isBlocked('a')).toBe(true);
    nowMs += pauseMs;
    expect(standing.isBlocked('a')).toBe(false);
    return pauseMs;
  });
  expect(pauses.slice(0, 4)).toEqual([1000, 2000, 4000, 8000]);
  expect(pauses.at(-1)).toBe(10 * minuteMs);
  expect(standing.isBlocked('b')).toBe(false);
  nowMs += 61 * minuteMs;
  expect(standing.recordOffence('a')).toBe(1000);
});

it('the list of banned peers drops the oldest beyond 4096', () => {
  const standing = new PeerBlocklist(() => 1);
  for (let n = 0; n <= 4096; n += 1) standing.recordOffence(`${n}`);
  expect(['0', '1', '4096'].map((member) => standing.isBlocked(member))).toEqual([
    false,
    true,
    true,
  ]);
});
