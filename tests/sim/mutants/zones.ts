// Mutants of pools by zone.
import { type Mutant, mutant, shownIn } from './types.ts';

const moving = 'cluster/supply/zones.ts';

export const zones: readonly Mutant[] = [
  mutant(
    'zoneAllocates',
    "plugins allocate outside a pool's zones",
    'claims/layout/poolFile.ts',
    'disabled: true, nodeZone',
    'nodeZone',
  ),
  mutant(
    'zoneOpens',
    "a node opens blocks outside a pool's zones",
    'cluster/supply/watermarks.ts',
    'if (isOutsideZone(state, pool.name)) {',
    'if (false) {',
  ),
  mutant(
    'zoneRequests',
    "a node requests an address outside a pool's zones",
    'cluster/supply/sought.ts',
    ' || isOutsideZone(state, pool.name)',
    '',
  ),
  mutant(
    'zoneKeepsReserve',
    "reserve stays outside a pool's zones",
    moving,
    'grantReserve(turn, pool);',
    '',
  ),
  mutant(
    'zoneKeepsBlocks',
    "empty blocks stay open outside a pool's zones",
    moving,
    'closeEmpty(turn);',
    '',
  ),
  mutant(
    'zoneKeepsOffline',
    "offline blocks stay outside a pool's zones",
    'cluster/supply/offlineMarks.ts',
    'if (isOutsideZone(state, name)) return [];',
    '',
  ),
  mutant(
    'zoneWrongRecipient',
    'space is granted to other zones',
    moving,
    '&& servesZone(pool, zone)',
    '&& !servesZone(pool, zone)',
  ),
].map((each) => shownIn('rezoned', each));
