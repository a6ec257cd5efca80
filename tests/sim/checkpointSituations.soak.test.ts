// Checkpoints with a Byzantine member, and for nodes that were offline. The same situations kill the checkpoint mutants.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { acrossCheckpoints } from './mutants/acrossCheckpoints.ts';
import { catchUpSituations } from './mutants/catchingUp.ts';
import { votingSituations } from './mutants/deciding.ts';
import { owedToRetired } from './mutants/owedToRetired.ts';

it.each(
  Object.entries({
    ...votingSituations,
    ...catchUpSituations,
    ...acrossCheckpoints,
    ...owedToRetired,
  }),
)('checkpoints keep the invariants in the situation %s', (_, play) => {
  expect(play(testing)).toBe(undefined);
});
