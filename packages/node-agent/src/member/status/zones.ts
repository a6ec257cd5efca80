/** What reports say about the zones of pools. */

import type { Pool } from '@hedgerow/core/internal/pool';
import { servesZone } from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../../contract/pools.ts';
import { formatList, nameOrId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';

/** A warning names at most this many members. */
const maxMembersInMessage = 8;

/** Returns the field `outsideZone` of a pool's report, if the pool does not serve this node's zone. */
export function outsideZoneField(
  { options }: Pick<Parts, 'options'>,
  pool: Pool,
): Pick<PoolReport, 'outsideZone'> {
  if (pool.zone === undefined || servesZone(pool, options.zone)) return {};
  return { outsideZone: { node: options.zone ?? '', pool: pool.zone } };
}

/** Returns the field `emptyZones` of a pool's report, if some of the pool's zones have no member. */
export function emptyZonesField(
  { env }: Pick<Parts, 'env'>,
  { zone = [] }: Pool,
): Pick<PoolReport, 'emptyZones'> {
  const emptyZones = zone.filter((each) => !env.replica.zones.has(each));
  return emptyZones.length === 0 ? {} : { emptyZones };
}

/** Returns a warning that names the members which a pool no longer serves after a change of its zones. */
export function zoneChangeWarnings(
  { env }: Pick<Parts, 'env'>,
  before: Pool,
  after: Pool,
): readonly string[] {
  if (after.zone === undefined) return [];
  const names = [...env.replica.present.values()]
    .filter(({ zone }) => servesZone(before, zone) && !servesZone(after, zone))
    .map(nameOrId);
  if (names.length === 0) return [];
  return [
    `warning: the pool no longer serves ${formatList(names.sort(), maxMembersInMessage)}. Running containers there keep their addresses.`,
  ];
}
