import { expect, test } from 'vitest';
import { waitUntil } from './waitUntil.ts';

test('waitUntil resolves to true as soon as the condition holds', async () => {
  let checks = 0;
  expect(await waitUntil(() => ++checks === 3, { timeoutMs: 60_000, intervalMs: 1 })).toBe(true);
  expect(checks).toBe(3);
});

test.each([-1, 0, 1.5])('waitUntil checks once more when %d ms are up', async (timeoutMs) => {
  const patience = { timeoutMs, intervalMs: 60_000 };
  let checks = 0;
  expect(await waitUntil(() => ++checks === 2, patience)).toBe(true);
  expect(await waitUntil(() => false, patience)).toBe(false);
});
