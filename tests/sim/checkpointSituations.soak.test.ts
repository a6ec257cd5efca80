// Checkpoints beside a member that lies, and for nodes that were away. The mutants of checkpoints die in the same situations.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { catchingUp } from './mutants/catchingUp.ts';
import { deciding } from './mutants/deciding.ts';
import { keptByBase } from './mutants/keptByBase.ts';
import { owedToRetired } from './mutants/owedToRetired.ts';

it.each(Object.entries({ ...deciding, ...catchingUp, ...keptByBase, ...owedToRetired }))(
  '%s',
  (_, play) => {
    expect(play(testing)).toBe(undefined);
  },
);
