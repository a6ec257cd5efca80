// Mutants of requested addresses, and of the reclaim of single blocks.
import { type Mutant, mutant, withSituation } from './types.ts';

const donorFile = 'cluster/exchange/donor.ts';
const specificBlockFile = 'cluster/exchange/specificBlock.ts';
const voterFile = 'cluster/guarding/justification.ts';

export const requests: readonly Mutant[] = [
  withSituation(
    'spareRequested',
    mutant(
      'spareReopened',
      'an owner closes a requested block and opens it again as its spare',
      donorFile,
      'if (shouldClose) closeForRequester(turn, to, pool, block);',
      "if (shouldClose) closeBlock(turn, 'spare', pool.name, block);",
    ),
  ),
  withSituation(
    'beyondQuota',
    mutant(
      'quotaStopsRequest',
      'the default quota keeps a node from a requested address',
      'cluster/exchange/donor.ts',
      'if (hasDefaultQuota(turn.state, pool)) return true;',
      '',
    ),
  ),
  withSituation(
    'keptBack',
    mutant(
      'staticUnderQuota',
      'a quota keeps a node from a static address',
      'cluster/exchange/donor.ts',
      'capacityOf(pool).usable) === 0n) return true;',
      'capacityOf(pool).usable) < 0n) return true;',
    ),
  ),
  withSituation(
    'usedThenFree',
    mutant(
      'closedInCooldown',
      'a request that fails takes the address from its owner too',
      specificBlockFile,
      '(block?.usable ?? 0) > 1',
      'true',
    ),
  ),
  withSituation(
    'founderOff',
    mutant(
      'guardiansNotAsked',
      "a node does not ask an unreachable owner's guardians",
      'cluster/requests/requests.ts',
      'if (!request.isUnanswered) return;',
      'if (request.isUnanswered) return;',
    ),
  ),
  withSituation(
    'founderOff',
    mutant(
      'ownerNotProbed',
      'guardians wait until the connection to an owner without power ends',
      'cluster/members/reachability.ts',
      "? 'probing' : 'absent';",
      "? 'probing' : 'probing';",
    ),
  ),
  withSituation(
    'founderOff',
    mutant(
      'reclaimedBlockKept',
      "a reclaimed block also stays in its owner's reserve",
      'estate/recovery.ts',
      'holdings = without(holdings, part.pool, prefixOf(part.prefix));',
      '',
    ),
  ),
  withSituation(
    'requesterCutFromOwner',
    mutant(
      'blockTakenFromReachable',
      'a guardian votes to reclaim a block from an owner that answers it',
      voterFile,
      "return probeContact(turn, owner) === 'absent';",
      'return true;',
    ),
  ),
];
