// A range of 51 addresses on 12 agents.
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { startSlice, useUpSlice } from '../support/lanSlice.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('51 containers start on random nodes, the 52nd is refused, and 25 move', {
  timeout: 900_000,
}, async ({ annotate }) => {
  const durations = await useUpSlice(await startSlice(cleanup, 12, 51), 51);
  expect(durations).toHaveLength(76);
  const sorted = durations.map(Math.round).sort((a, b) => a - b);
  await annotate(`ADD in ms: median ${sorted[38]}, slowest ${sorted.at(-1)}`);
});
