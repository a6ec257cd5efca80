/** Offline blocks, for the agent and for tests. */
export {
  isServingOffline,
  offlineBlocksOf,
  offlineCount,
  offlineTerm,
} from '../cluster/supply/index.ts';
