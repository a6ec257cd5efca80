/** The cluster options under which simulated nodes behave like the agents of this release. */
import { checkpointTuning, maxOfflineBlocks } from '../../cluster/contract/tuning.ts';
import { featureLevel } from '../../membership/levels.ts';
import { createYjsReplica, yjsEncoding } from '../../replica/index.ts';
import type { ClusterOptions, RunOptions } from '../contract/index.ts';

/**
 * Returns what `check` runs without a preset: hosts as `hedgerow up` sets them up, or peers with the option `ranges`. It omits
 * the features that conflict with the options in `given`, and does not return those options themselves.
 */
export function shippedOptions(given: RunOptions = {}): ClusterOptions {
  const { offlineBlocks, replica, areReplicasShared, tuning = {} } = given;
  const { checkpointEntries: entries, checkpointMs: everyMs } = checkpointTuning(tuning);
  const hasYjsReplica = replica === undefined && !areReplicasShared;
  return {
    featureLevels: [featureLevel],
    countsWaiters: true,
    probesHoldDowns: true,
    pinsBlocks: true,
    ...(offlineBlocks === undefined && {
      offlineBlocks: maxOfflineBlocks,
      fitsOfflineBlocks: true,
    }),
    ...(hasYjsReplica && { replica: createYjsReplica, encoding: yjsEncoding }),
    ...(!areReplicasShared && { checkpoints: { entries, everyMs } }),
  };
}
