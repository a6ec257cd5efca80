/** The ranges of a peer, and the list of all members' ranges, without waiting or I/O. `openRanges` and the simulator both drive this code. */

export {
  announcedRanges,
  isRangeGateway,
  maxListedRanges,
  mayOmitRanges,
  withoutRangeGateways,
  withRangeGateways,
} from '../cluster/blocks/index.ts';
export { RangeKeeper, type RangeRecord } from './keeper.ts';
export { announcesRanges, type ListedRange, listRanges, publishedRanges } from './list.ts';
export { RangeListFollower } from './listChanges.ts';
export { freeingCall, freesRanges } from './removal.ts';
export { RangeAttempt, type RangeWant } from './request.ts';
export { Succession } from './succession.ts';
export { countBlocks, countRanges, freeRangeSpace } from './use.ts';
export { wantOfPools, wantOfPrefixes } from './want.ts';
