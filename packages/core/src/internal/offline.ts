/** Offline blocks, for the agent and for tests. */
export {
  isServingOffline,
  maxOfflineBlocks,
  offlineBlocksOf,
  offlineTerm,
} from '../cluster/supply/index.ts';
