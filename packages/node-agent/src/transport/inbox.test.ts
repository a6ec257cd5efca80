import { expect, it } from 'vitest';
import { FairPace } from './inbox.ts';

it('a peer that keeps the node busy for long gets a fifth of its time', () => {
  let nowMs = 0;
  const pace = new FairPace(() => nowMs);
  const work = (): number =>
    pace.work(() => {
      nowMs += 100;
    });
  let busyMs = 0;
  while (work() === 0) busyMs += 100;
  expect(busyMs).toBeGreaterThan(10_000);
  const begunMs = nowMs;
  for (busyMs = 0; busyMs < 10_000; busyMs += 100) nowMs += work();
  expect(busyMs / (nowMs - begunMs)).toBeCloseTo(0.2, 1);
});
