// Mutants of pools by zone.
import { type Mutant, mutant, withSituation } from './types.ts';

const zonesFile = 'cluster/supply/zones.ts';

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
    'if (isOutsideZone(state, pool.name) || namedRangesOf(',
    'if (namedRangesOf(',
  ),
  mutant(
    'zoneRequests',
    "a node requests an address outside a pool's zones",
    'cluster/supply/specificBlocks.ts',
    ' || isOutsideZone(state, pool.name)',
    '',
  ),
  mutant(
    'zoneKeepsReserve',
    "reserve stays outside a pool's zones",
    zonesFile,
    'grantReserve(turn, pool);',
    '',
  ),
  mutant(
    'zoneKeepsBlocks',
    "empty blocks stay open outside a pool's zones",
    zonesFile,
    'closeEmptyOutOfZoneBlocks(turn);',
    '',
  ),
  mutant(
    'zoneKeepsOffline',
    "offline blocks stay outside a pool's zones",
    'cluster/supply/offlineRecord.ts',
    'if (isOutsideZone(state, name)) return [];',
    '',
  ),
  mutant(
    'zoneWrongRecipient',
    'space is granted to other zones',
    zonesFile,
    ': servesZone(pool, zone)',
    ': !servesZone(pool, zone)',
  ),
].map((each) => withSituation('rezoned', each));
