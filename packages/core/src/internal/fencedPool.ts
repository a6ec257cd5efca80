/** Exports the helpers for fenced and restricted pools, so that plugins and allocators need not load the protocol. */

export { allocatesNothing } from '../claims/allocation/whyNoSpace.ts';
export { withoutFence } from '../claims/layout/poolFile.ts';
