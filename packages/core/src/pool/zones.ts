/** The zones of a pool. They decide which nodes ask for its space, and never how space moves. */
import { quote } from '../address/index.ts';
import { ok, type Result, refuse } from '../result.ts';
import { splitList } from '../spans/spans.ts';
import type { Pool } from './types.ts';

type Zones = readonly string[];

/** The most zones of one pool. */
export const maxZones = 32;

/** True if a node of this zone may use the pool. The empty string stands for a node without a zone. */
export function servesZone(pool: Pick<Pool, 'zone'>, zone: string = ''): boolean {
  return pool.zone === undefined || pool.zone.includes(zone);
}

/** Returns the total number of members in `zones`, given the number of members in each zone (`counts`). */
export function countInZones(zones: Zones, counts: ReadonlyMap<string, number>): number {
  return zones.reduce((sum, zone) => sum + (counts.get(zone) ?? 0), 0);
}

/** Why a value is not a list of zones, or undefined. */
export function zonesProblem(zones: unknown): string | undefined {
  if (!Array.isArray(zones) || zones.length === 0)
    return 'name a zone, as in zone=rack1, or write zone=default to serve all hosts';
  if (zones.length > maxZones) return `a pool can have at most ${maxZones} zones`;
  for (const zone of zones) {
    if (typeof zone !== 'string' || !/^[\w.-]{1,63}$/.test(zone) || /^default$/i.test(zone))
      return `${quote(zone)} cannot be the zone of a pool: use 1 to 63 letters, digits, ".", "_" or "-", and not "default"`;
  }
  return new Set(zones).size < zones.length ? 'a zone is listed twice; keep one' : undefined;
}

/** Reads the text after `zone=`. */
export function parseZones(text: string): Result<Zones> {
  return editZones([], '+', splitList(text).filter(Boolean));
}

/** Applies `zone+=` or `zone-=`. Removing the last zone is refused, because the pool would then serve all nodes. */
export function editZones(
  current: Zones | undefined,
  sign: '+' | '-',
  operand: Zones,
): Result<Zones> {
  const zones = new Set(current);
  for (const zone of operand) {
    if (sign === '+') zones.add(zone);
    else if (!zones.delete(zone))
      return refuse('bad-pool', `the pool has no zone ${quote(zone)}; see "hedgerow pool ls"`);
  }
  const problem = zonesProblem([...zones]);
  if (problem === undefined) return ok([...zones].sort());
  return refuse('bad-pool', sign === '-' ? `no zone would be left; ${problem}` : problem);
}
