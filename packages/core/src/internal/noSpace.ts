/** Waiting for a block, and the wording of a failed allocation: what the plugin and the agent share. */
export { shorten } from '../claims/shorten.ts';
export { type BlockStock, blockStock } from '../claims/stock.ts';
export { renewMsOf, wishId } from '../claims/wanted.ts';
export { isLasting, noSpaceMessage, shortageFor } from '../claims/whyNoSpace.ts';
