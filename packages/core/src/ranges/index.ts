/** The ranges of a peer, without waiting or I/O. `openRanges` and the simulator both drive this code. */
export { RangeKeeper, type RangeRecord, type Settlement } from './keeper.ts';
export { type ListedRange, listRanges } from './list.ts';
export { RangeAttempt, type RangeWant } from './request.ts';
export { wantOfPools, wantOfPrefixes } from './want.ts';
