/** The wording of a failed allocation, which the plugin and the agent's allocator share. */
export { shorten } from '../claims/shorten.ts';
export { noSpaceMessage } from '../claims/whyNoSpace.ts';
