/**
 * One more pool. Whoever owns the keystone adds it: one change gives the keystone's holding a new record, which names the pool,
 * and puts the whole pool into the reserve. So no two additions follow from the same state of things. A pool grows in the same way,
 * by the addresses that it did not have.
 */
import { overlaps, prefixOf } from '../address/index.ts';
import { addedRoots } from '../entries/addition.ts';
import { recordId } from '../entries/names.ts';
import type { RecordBody } from '../entries/types.ts';
import { ok, refuse } from '../result.ts';
import { toPublish } from './census.ts';
import type { Changed, Pooling } from './changes.ts';
import { normalise } from './holdings.ts';
import type { Estate, Holding } from './types.ts';

/** Adds a pool. That it shares no address with others, and who wants it, is known to whoever proposes this. */
export function applyAddPool(estate: Estate, { record }: Pooling): Changed {
  const { body } = record;
  const { pool, prefix, version, owner } = body;
  const kept = estate.holdings.find((each) => each.pool === pool && each.prefix === prefix);
  const follows = version === (kept?.version ?? 0) + 1 && body.predecessors.join() === kept?.record;
  const roots = addedRoots(record).map(holdingOf);
  if (kept === undefined || !follows || owner !== estate.member || roots.length === 0) {
    return refuse('record', `the record does not add a pool on the word of who owns ${prefix}`);
  }
  const clash = estate.holdings.find((each) => roots.some((root) => meet(each, root)));
  if (clash !== undefined) {
    return refuse('overlap', `the pool overlaps ${clash.prefix} of pool ${clash.pool}`);
  }
  const others = estate.holdings.filter((each) => each !== kept);
  const holdings = normalise([...others, { ...kept, version, record: recordId(body) }, ...roots]);
  return ok({ ...toPublish(estate, [record]), holdings });
}

function holdingOf(body: RecordBody): Holding {
  const { pool, prefix, version } = body;
  return { pool, prefix, version, record: recordId(body), use: 'reserve' };
}

function meet(one: Holding, other: Holding): boolean {
  return overlaps(prefixOf(one.prefix), prefixOf(other.prefix));
}
