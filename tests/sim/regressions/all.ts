import { census } from './census.ts';
import { checkpoints } from './checkpoints.ts';
import { grants } from './grants.ts';
import { leaving } from './leaving.ts';
import { nameLog } from './nameLog.ts';
import { names } from './names.ts';
import { pins } from './pins.ts';
import { ranges } from './ranges.ts';
import { recovery } from './recovery.ts';
import { registers } from './registers.ts';
import type { Regression } from './regression.ts';

/** The bugs that the simulator has found. */
export const regressions: readonly Regression[] = [
  ...grants,
  ...registers,
  ...recovery,
  ...leaving,
  ...pins,
  ...ranges,
  ...census,
  ...checkpoints,
  ...names,
  ...nameLog,
];
