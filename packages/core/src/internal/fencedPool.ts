/** What plugins and allocators need to know of fenced and restricted pools, without the protocol. */
export { withoutFence } from '../claims/poolFile.ts';
export { allocatesNothing } from '../claims/whyNoSpace.ts';
