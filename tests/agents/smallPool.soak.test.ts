// A range of 51 addresses on 12 agents.
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { exhaustSlice, startSlice } from '../support/lanSlice.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('12 agents fill a range of 51 addresses, refuse a 52nd container, and move 25 addresses between nodes', {
  timeout: 900_000,
}, async ({ annotate }) => {
  const durations = await exhaustSlice(await startSlice(cleanup, 12, 51), 51);
  expect(durations).toHaveLength(76);
  for (const [phase, times] of [
    ['filling', durations.slice(0, 51)],
    ['moving, with the cooldown', durations.slice(51)],
  ] as const) {
    const sorted = times.map(Math.round).sort((a, b) => a - b);
    await annotate(
      `ADD in ms, ${phase}: median ${sorted[sorted.length >> 1]}, slowest ${sorted.at(-1)}`,
    );
  }
});
