/**
 * Moves durable addresses between estates, together with their block.
 *
 * Guarantees: a block that arrives with bindings is never reserve, and an estate has each key at most once per pool.
 */
import { bindingsOf, nameHashOf } from './durable.ts';
import { normalise } from './holdings.ts';
import type { DurableFields, Estate, Holding } from './types.ts';

/**
 * Returns the fields that list durable addresses, to copy into a holding, a grant or an outbox entry. If there are such
 * addresses, the result includes `durableNames` even if it is empty, to show that it needs feature level 4.
 */
export function durableFieldsOf({ durableKeys, durableNames = '' }: DurableFields): DurableFields {
  return durableKeys === undefined ? {} : { durableKeys, durableNames };
}

/** Returns the estate's next `durableSerial` if the block that arrives or leaves has durable addresses. */
export function nextDurableSerial(
  estate: Estate,
  moved: DurableFields,
): Pick<Estate, 'durableSerial'> {
  return moved.durableKeys === undefined ? {} : { durableSerial: (estate.durableSerial ?? 0) + 1 };
}

/** Commits a holding that has durable addresses and would otherwise be reserve. */
export function openIfHasBindings(holding: Holding): Holding {
  const mustOpen = holding.durableKeys !== undefined && holding.use === 'reserve';
  return mustOpen ? { ...holding, use: 'committed' } : holding;
}

/** Adds a holding that was accepted or taken back, with any durable addresses that it has. */
export function addHolding(estate: Estate, holding: Holding): Estate {
  const newHolding = openIfHasBindings(withUniqueKeys(estate, holding));
  const holdings = normalise([...estate.holdings, newHolding]);
  return { ...estate, holdings, ...nextDurableSerial(estate, holding) };
}

/**
 * Adds a suffix to each binding key of an arriving holding that the estate already uses in the same pool. The durable
 * name thus keeps both its existing address and the arriving one.
 */
function withUniqueKeys({ holdings }: Estate, holding: Holding): Holding {
  if (holding.durableKeys === undefined) return holding;
  const ownBindings = holdings.filter(({ pool }) => pool === holding.pool).flatMap(bindingsOf);
  const usedKeys = new Set(ownBindings.map(({ key }) => key));
  const entries = bindingsOf(holding).map(({ key, offset }) => {
    let uniqueKey = key;
    for (let copy = 2; usedKeys.has(uniqueKey); copy++) uniqueKey = `${nameHashOf(key)}-${copy}`;
    usedKeys.add(uniqueKey);
    return `${uniqueKey}:${offset}`;
  });
  return { ...holding, durableKeys: entries.join(' ') };
}
