// Mutants of ranges, the static area and disabled pools.
import { type Mutant, mutant, withSituation } from './types.ts';

const automaticFile = 'book/automatic.ts';

export const restrictionMutants: readonly Mutant[] = [
  mutant(
    'rangeIgnored',
    'a node allocates outside the ranges',
    automaticFile,
    '[...withoutSpans(whole, ranges), ...statics]',
    'statics',
  ),
  mutant(
    'staticAllocated',
    'a static address inside a range is allocated automatically',
    automaticFile,
    '[...withoutSpans(whole, ranges), ...statics]',
    'withoutSpans(whole, ranges)',
  ),
  mutant(
    'disabledAllocates',
    'a disabled pool still allocates',
    automaticFile,
    'if (isDisabled === true) return whole;',
    '',
  ),
].map((each) => withSituation('restricted', each));
