import { acceptMutants } from './accepting.ts';
import { adviceMutants } from './advising.ts';
import { batchMutants } from './batching.ts';
import { bursts } from './bursts.ts';
import { checkpoints } from './checkpoints.ts';
import { coalescingMutants } from './coalescing.ts';
import { copyMutants } from './copies.ts';
import { drains } from './drains.ts';
import { durable } from './durable.ts';
import { ephemeral } from './ephemeral.ts';
import { estates } from './estates.ts';
import { fenceMutants } from './fencing.ts';
import { floorMutants } from './floors.ts';
import { grantMutants } from './granting.ts';
import { growthMutants } from './growing.ts';
import { guardians } from './guardians.ts';
import { handover } from './handover.ts';
import { inheritanceMutants } from './inheriting.ts';
import { limits } from './limits.ts';
import { nameLog } from './nameLog.ts';
import { nameLogSleepMutants } from './nameLogSleep.ts';
import { names } from './names.ts';
import { nameValues } from './nameValues.ts';
import { offline } from './offline.ts';
import { orderingMutants } from './ordering.ts';
import { pins } from './pins.ts';
import { ranges } from './ranges.ts';
import { laterStartMutants, recoveryMutants } from './recovering.ts';
import { registers } from './registers.ts';
import { poolRemovalMutants } from './removingPools.ts';
import { requests } from './requests.ts';
import { restrictionMutants } from './restricting.ts';
import { runDirectory } from './runDirectory.ts';
import { sharedNames } from './sharedNames.ts';
import { sharedWrites } from './sharedWrites.ts';
import { staleStateMutants } from './staleState.ts';
import { starvation } from './starvation.ts';
import type { Mutant } from './types.ts';
import { unguardedMutants } from './unguarded.ts';
import { views } from './views.ts';
import { zones } from './zones.ts';

/** All mutants. */
export const mutants: readonly Mutant[] = [
  ...orderingMutants,
  ...batchMutants,
  ...acceptMutants,
  ...grantMutants,
  ...estates,
  ...floorMutants,
  ...views,
  ...registers,
  ...sharedWrites,
  ...guardians,
  ...ephemeral,
  ...poolRemovalMutants,
  ...recoveryMutants,
  ...laterStartMutants,
  ...inheritanceMutants,
  ...staleStateMutants,
  ...fenceMutants,
  ...restrictionMutants,
  ...adviceMutants,
  ...offline,
  ...pins,
  ...ranges,
  ...runDirectory,
  ...starvation,
  ...requests,
  ...growthMutants,
  ...coalescingMutants,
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
  ...unguardedMutants,
  ...copyMutants,
];
