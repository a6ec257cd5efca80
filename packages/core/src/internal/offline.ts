/** Offline blocks, for the agent and for tests. */
export { departedPins, isStatic } from '../cluster/blocks/index.ts';
export {
  awaitedByPins,
  isServingOffline,
  offlineBlocksOf,
  offlineCount,
  offlineTerm,
  pinnedBlocksOf,
} from '../cluster/supply/index.ts';
export { signPins } from '../membership/pins.ts';
