/** The wording of a failed allocation, which the plugin and the agent's allocator share. */
export { noSpaceMessage } from '../claims/whyNoSpace.ts';
