/** Offline blocks, for the agent and for tests. */
export { departedPins, isStatic } from '../cluster/blocks/index.ts';
export type { Piece } from '../cluster/contract/index.ts';
export {
  eligibleBlock,
  ineligibleBlocks,
  isCutOff,
  isServingOffline,
  membersBlockingPins,
  offlineBlocksOf,
  offlineCount,
  offlineValidity,
  pinnedBlocksOf,
  usableChosenBlocks,
} from '../cluster/supply/index.ts';
export { maxPins, signPins } from '../membership/pins.ts';
