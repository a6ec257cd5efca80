// Mutants of addresses that follow names.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, shownIn } from './types.ts';

const [due, own] = ['cluster/names/due.ts', 'cluster/names/due.ts'];
const [spread, table] = ['cluster/names/spread.ts', 'cluster/names/table.ts'];

const one = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  shownIn(situation, mutant(...parts));

export const names: readonly Mutant[] = [
  one(
    'movesAround',
    'nameNotSent',
    'a node tells no peer of a new name',
    spread,
    "if (added.length > 0) sendAll(turn, { type: 'names', bindings: added });",
    '',
  ),
  one(
    'movesAround',
    'nameCoolsDown',
    'an address cools down before it follows its name',
    'cluster/blocks/shut.ts',
    "cause === 'moved' ?",
    'false ?',
  ),
  one(
    'movesInCrowd',
    'nameNotForwarded',
    'names are not forwarded in a large cluster',
    spread,
    'if (isLargeCluster(state))',
    'if (false)',
  ),
  one(
    'holderUnreachable',
    'nameNotStored',
    'a restart forgets all names',
    due,
    'merge(names, stored);',
    '',
  ),
  one(
    'learnedLater',
    'nameNotCompared',
    'a peer with another hash does not send its table',
    spread,
    'hash === hashOf(names)',
    'true',
  ),
  one(
    'holderForgotten',
    'nameExpiresHeldDown',
    'the time of a name runs during the hold-down',
    own,
    "if (holding?.use === 'resting') return heldDown(names, known);",
    '',
  ),
  one(
    'holderForgotten',
    'nameReserveOpened',
    'a kept address in the reserve counts as free space',
    'cluster/blocks/estateFor.ts',
    'containing(reserve, pool, address)',
    'false',
  ),
  one(
    'keptUntilFull',
    'nameNeverYields',
    'a kept address is withheld from a full pool',
    'cluster/names/awaited.ts',
    'if (oldest === undefined) return;',
    'return;',
  ),
  one(
    'lastResortAwaited',
    'fullBeforeLastResort',
    'a survey ends the wait while a kept address is being fetched',
    'cluster/supply/search.ts',
    '.filter(({ isLastResort }) => isLastResort)',
    '.filter(() => false)',
  ),
  one(
    'freeAfterSlowLastResort',
    'lastResortTwice',
    'two kept addresses are fetched for one container',
    'cluster/names/awaited.ts',
    'fetching(turn, names, pool) >=',
    '0 >=',
  ),
  one(
    'freeAfterLastResorts',
    'lastResortInherited',
    'the wait of earlier containers counts for the next one',
    'cluster/names/awaited.ts',
    ' || isServed',
    '',
  ),
  one(
    'freeAddressIsSlow',
    'lastResortBeforeOffer',
    'a kept address is taken while a free one is on its way',
    'cluster/names/awaited.ts',
    'if (isOfferPending(state, pool.name)) return;',
    '',
  ),
  one(
    'expiredOrDropped',
    'nameNeverExpires',
    'a name keeps its address for ever',
    table,
    "binding.key === '' || untilOf(turn.state, binding) <= wallOf(turn)",
    "binding.key === ''",
  ),
  one(
    'expiredOrDropped',
    'nameOldestWins',
    'of two addresses of a name, the older one counts',
    table,
    'binding.sinceMs - other.sinceMs',
    'other.sinceMs - binding.sinceMs',
  ),
];
