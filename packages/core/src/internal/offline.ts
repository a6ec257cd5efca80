/** Offline blocks, for the agent and for tests. */
export {
  isServingOffline,
  offlineBlocksOf,
  offlineTerm,
} from '../cluster/supply/index.ts';
