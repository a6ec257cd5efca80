// Mutants of requested addresses, and of the reclaim of single blocks.
import { type Mutant, mutant, shownIn } from './types.ts';

const donor = 'cluster/exchange/donor.ts';
const certain = 'cluster/exchange/certain.ts';
const voter = 'cluster/guarding/othersChanges.ts';

export const requests: readonly Mutant[] = [
  shownIn(
    'spareRequested',
    mutant(
      'spareReopened',
      'an owner closes a requested block and opens it again as its spare',
      donor,
      'if (closes) promise(turn, to, pool, block);',
      "if (closes) shut(turn, 'spare', pool.name, block);",
    ),
  ),
  shownIn(
    'beyondQuota',
    mutant(
      'quotaStopsRequest',
      'the default quota keeps a node from a requested address',
      'cluster/exchange/donor.ts',
      'if (hasDefaultQuota(turn.state, pool)) return true;',
      '',
    ),
  ),
  shownIn(
    'keptBack',
    mutant(
      'staticUnderQuota',
      'a quota keeps a node from a static address',
      'cluster/exchange/donor.ts',
      'capacityOf(pool).usable) === 0n) return true;',
      'capacityOf(pool).usable) < 0n) return true;',
    ),
  ),
  shownIn(
    'usedThenFree',
    mutant(
      'closedInCooldown',
      'a request that fails takes the address from its owner too',
      certain,
      '(block?.usable ?? 0) > 1',
      'true',
    ),
  ),
  shownIn(
    'founderOff',
    mutant(
      'guardiansNotAsked',
      "a node does not ask an unreachable owner's guardians",
      'cluster/requests/requests.ts',
      'if (!request.isUnanswered) return;',
      'if (request.isUnanswered) return;',
    ),
  ),
  shownIn(
    'founderOff',
    mutant(
      'ownerNotProbed',
      'guardians wait until the connection to an owner without power ends',
      'cluster/members/heard.ts',
      "? 'probing' : 'absent';",
      "? 'probing' : 'probing';",
    ),
  ),
  shownIn(
    'founderOff',
    mutant(
      'reclaimedBlockKept',
      "a reclaimed block also stays in its owner's reserve",
      'estate/recovery.ts',
      'holdings = without(holdings, part.pool, prefixOf(part.prefix));',
      '',
    ),
  ),
  shownIn(
    'ownerOnlyApart',
    mutant(
      'blockTakenFromReachable',
      'a guardian votes to reclaim a block from an owner that answers it',
      voter,
      " && contactWith(turn, owner) === 'absent';",
      ';',
    ),
  ),
  shownIn(
    'guardianOutdated',
    mutant(
      'partialReclaimUnread',
      'a block is reclaimed although a guardian cannot read that write',
      voter,
      '>= partialReclaimLevel',
      '>= 0',
    ),
  ),
];
