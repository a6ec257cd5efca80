import { accepting } from './accepting.ts';
import { advising } from './advising.ts';
import { batching } from './batching.ts';
import { believing } from './believing.ts';
import { bursts } from './bursts.ts';
import { checkpoints } from './checkpoints.ts';
import { coalescing } from './coalescing.ts';
import { copies } from './copies.ts';
import { drains } from './drains.ts';
import { durable } from './durable.ts';
import { encryption } from './encryption.ts';
import { estates } from './estates.ts';
import { fencing } from './fencing.ts';
import { floors } from './floors.ts';
import { grantMutants } from './giving.ts';
import { growing } from './growing.ts';
import { guardians } from './guardians.ts';
import { handover } from './handover.ts';
import { inheriting } from './inheriting.ts';
import { limits } from './limits.ts';
import { nameLog } from './nameLog.ts';
import { nameLogSleepMutants } from './nameLogRest.ts';
import { names } from './names.ts';
import { nameValues } from './nameValues.ts';
import { offline } from './offline.ts';
import { ordering } from './ordering.ts';
import { pins } from './pins.ts';
import { recovering } from './recovering.ts';
import { registers } from './registers.ts';
import { requests } from './requests.ts';
import { restricting } from './restricting.ts';
import { runDirectory } from './runDirectory.ts';
import { sharedNames } from './sharedNames.ts';
import { sharedWrites } from './sharedWrites.ts';
import { starvation } from './starvation.ts';
import type { Mutant } from './types.ts';
import { unguarded } from './unguarded.ts';
import { views } from './views.ts';
import { zones } from './zones.ts';

/** All mutants. */
export const mutants: readonly Mutant[] = [
  ...ordering,
  ...batching,
  ...accepting,
  ...grantMutants,
  ...estates,
  ...floors,
  ...views,
  ...registers,
  ...sharedWrites,
  ...guardians,
  ...recovering,
  ...inheriting,
  ...believing,
  ...fencing,
  ...restricting,
  ...advising,
  ...offline,
  ...pins,
  ...runDirectory,
  ...starvation,
  ...requests,
  ...growing,
  ...coalescing,
  ...checkpoints,
  ...bursts,
  ...limits,
  ...names,
  ...nameLog,
  ...nameLogSleepMutants,
  ...nameValues,
  ...sharedNames,
  ...handover,
  ...zones,
  ...drains,
  ...durable,
  ...unguarded,
  ...copies,
  ...encryption,
];
