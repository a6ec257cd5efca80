import { expect, it } from 'vitest';
import type { BlockAvailability } from '../../containers/blockAvailability.ts';
import { Retry } from './retry.ts';

it('container start retries back off, run immediately when more addresses are available, and stop after a success until requested', async () => {
  let supply: BlockAvailability = 'none';
  let now = 0;
  const attempts: number[] = [];
  const retry = new Retry(
    () => supply,
    async () => {
      attempts.push(now);
      return supply === 'all';
    },
  );
  for (now = 1; now < 200; now++) {
    if (now === 40) supply = 'offline';
    if (now === 50) supply = 'all';
    if (now === 150) retry.request();
    await retry.tick();
  }
  expect(attempts).toEqual([30, 40, 42, 46, 50, 150]);
});
