/** The words that differ between the messages of `openIpam` and those of `openRanges`. */
import type { LibraryKind } from '@hedgerow/core/internal/diagnostics';

/** The function that opens each kind of member. */
export const openFunctions: Readonly<Record<LibraryKind, string>> = {
  replica: 'openIpam',
  peer: 'openRanges',
};
