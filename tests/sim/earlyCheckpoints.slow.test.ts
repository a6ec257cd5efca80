// Checkpoints follow the departures of ephemeral workers, unless something needs more time.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { earlyCheckpointSituations } from './mutants/earlyCheckpoints.ts';

it.each(Object.entries(earlyCheckpointSituations))('early checkpoints: %s', (_, play) => {
  expect(play(testing)).toBe(undefined);
});
