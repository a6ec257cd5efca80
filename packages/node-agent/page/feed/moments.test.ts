import { expect, test } from 'vitest';
import { type Moment, momentAt, positionOf, recordedMoment } from './moments.ts';

const endMs = 5_000_000;
const step = (from: Moment | undefined, by: number, startMs = 0) =>
  momentAt(positionOf(from) + by, startMs, endMs);

test('on the timeline, a step forward undoes a step back', () => {
  const back = step(undefined, -1);
  expect(back?.atMs).toBe(endMs - 10_000);
  expect(step(step(back, -1), 1)).toEqual(back);
  expect(step(back, 1)).toBeUndefined();
});

test.each([0, 4000, 25_000])(
  'the timeline steps forward from the start of a history of %i ms',
  (lengthMs) => {
    const startMs = endMs - lengthMs;
    const oldest = momentAt(0, startMs, endMs);
    expect(oldest?.atMs).toBe(startMs);
    expect(step(oldest, 1, startMs)?.atMs).toBe(lengthMs > 10_000 ? endMs - 20_000 : undefined);
  },
);

test('the map shows no moment that the history lacks', () => {
  const chosen = { atMs: endMs - 60_000, endMs };
  expect(recordedMoment(chosen, 0, 0)).toEqual(chosen);
  const [expiredUntilMs, restartMs] = [endMs - 50_000, endMs + 5000];
  expect(recordedMoment(chosen, 0, expiredUntilMs)?.atMs).toBe(expiredUntilMs);
  expect(recordedMoment(chosen, restartMs, restartMs)).toBeUndefined();
});
