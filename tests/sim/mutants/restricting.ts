// Mutants of ranges, the static area and disabled pools.
import { type Mutant, mutant, withSituation } from './types.ts';

const automaticFile = 'book/automatic.ts';

export const restrictionMutants: readonly Mutant[] = [
  mutant(
    'rangeIgnored',
    'a node allocates outside the ranges',
    automaticFile,
    '[...withoutSpans(wholePoolSpans, ranges), ...statics]',
    'statics',
  ),
  mutant(
    'staticAllocated',
    'a static address inside a range is allocated automatically',
    automaticFile,
    '[...withoutSpans(wholePoolSpans, ranges), ...statics]',
    'withoutSpans(wholePoolSpans, ranges)',
  ),
  mutant(
    'disabledAllocates',
    'a disabled pool still allocates',
    automaticFile,
    'if (isDisabled === true) return wholePoolSpans;',
    '',
  ),
].map((each) => withSituation('restricted', each));
