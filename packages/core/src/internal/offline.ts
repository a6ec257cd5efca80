/** Offline blocks, for the agent and for tests. */
export { blocksWithRoom, departedPins, isStaticBlock } from '../cluster/blocks/index.ts';
export type { Piece } from '../cluster/contract/index.ts';
export {
  findChoosableBlock,
  isServingOffline,
  lacksPeersToConfirm,
  maxAutoOfflineBlocks,
  membersBlockingPins,
  offlineBlocksOf,
  offlineValidity,
  pinnedBlocksOf,
  unchoosableBlocks,
  usableChosenBlocks,
  wantedOfflineBlockCount,
} from '../cluster/supply/index.ts';
export { maxPins, signPins } from '../membership/pins.ts';
