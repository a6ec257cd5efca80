// Mutants of the rules for nodes that have no guardians, or that cannot accept space.
import { type Mutant, mutant, withSituation } from './types.ts';

export const unguardedMutants: readonly Mutant[] = [
  withSituation(
    'secondHostReplaced',
    mutant(
      'awaitsGuardiansForever',
      'a third host gets no space while one of two is unreachable',
      'cluster/register/unguarded.ts',
      'if (shortfall <= 0) return',
      'return',
    ),
  ),
  withSituation(
    'requesterNeverAccepts',
    mutant(
      'grantsToStalledRequester',
      'a requester that accepts nothing drains its donor',
      'cluster/exchange/donor.ts',
      'if (hasStalledGrant(turn, from))',
      'if (false)',
    ),
  ),
];
