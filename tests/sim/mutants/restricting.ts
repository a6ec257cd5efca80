// Mutants of ranges, the static area and disabled pools.
import { type Mutant, mutant, shownIn } from './types.ts';

const automatic = 'book/automatic.ts';

export const restricting: readonly Mutant[] = [
  mutant(
    'rangeIgnored',
    'a node allocates outside the ranges',
    automatic,
    '[...withoutSpans(whole, ranges), ...statics]',
    'statics',
  ),
  mutant(
    'staticAllocated',
    'a static address inside a range is allocated automatically',
    automatic,
    '[...withoutSpans(whole, ranges), ...statics]',
    'withoutSpans(whole, ranges)',
  ),
  mutant(
    'disabledAllocates',
    'a disabled pool still allocates',
    automatic,
    'if (isDisabled === true) return whole;',
    '',
  ),
].map((each) => shownIn('restricted', each));
