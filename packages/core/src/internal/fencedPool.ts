/** What plugins and allocators need to know of fenced and restricted pools, without the protocol. */

export { allocatesNothing } from '../claims/allocation/whyNoSpace.ts';
export { withoutFence } from '../claims/layout/poolFile.ts';
