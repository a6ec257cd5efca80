/** Offline blocks, for the agent and for tests. */
export { departedPins, isStatic } from '../cluster/blocks/index.ts';
export type { Piece } from '../cluster/contract/index.ts';
export {
  awaitedByPins,
  eligibleBlock,
  ineligibleBlocks,
  isCutOff,
  isServingOffline,
  offlineBlocksOf,
  offlineCount,
  offlineTerm,
  pinnedBlocksOf,
  usableChosen,
} from '../cluster/supply/index.ts';
export { maxPins, signPins } from '../membership/pins.ts';
