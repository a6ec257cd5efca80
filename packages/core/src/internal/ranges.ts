/** The ranges of a peer, for `openRanges`. */
export {
  type ListedRange,
  listRanges,
  RangeAttempt,
  RangeKeeper,
  type RangeRecord,
  type RangeWant,
  type Settlement,
  wantOfPools,
  wantOfPrefixes,
} from '../ranges/index.ts';
