import { checkpointTuning } from '../contract/index.ts';
import { type CheckpointState, sliceOf, type Turn } from '../state/index.ts';

/** This module's writable state, created at its first use. */
export function checkpointState({ state, env }: Turn): CheckpointState {
  const slice = sliceOf(state, 'checkpoints');
  slice.checkpoints ??= {
    reports: new Map(),
    computed: new Map(),
    voters: new Map(),
    wrongCuts: new Set(),
    computeAtMs: new Map(),
    retryAtMs: 0,
    notBeforeMs:
      env.nowMs + Math.min(state.tuning.heartbeatMs, checkpointTuning(state.tuning).checkpointMs),
    regularAtMs: 0,
    recentMembers: new Set(),
    earlierMembers: new Set(),
    lookedAtSize: -1,
    lookAtMs: 0,
    pausedUntilMs: 0,
    refusedIds: new Set(),
    jobs: [],
    itemsPerStep: 1024,
  };
  return slice.checkpoints;
}
