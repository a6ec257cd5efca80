/**
 * Durable addresses. The register binds each one to the key of a name, so the owner's guardians know them as well as
 * its own disk.
 *
 * Guarantee: a block with a binding stays committed. A seal ends its bindings only if the operator confirmed their
 * number.
 */
import { prefixOf, sizeOf } from '../address/index.ts';
import { sha256Hex, utf8 } from '../crypto/bytes.ts';
import { ok, refuse } from '../result.ts';
import type { Changed, DurableBinding, DurableChange } from './changes.ts';
import type { Estate, Holding } from './types.ts';

/** The most durable addresses of one member. */
export const maxDurable = 16_384;

/** A name's key: 60 bits of its SHA-256, in 12 characters. */
export function durableKey(name: string): string {
  return BigInt(`0x${sha256Hex(utf8(name)).slice(0, 15)}`)
    .toString(32)
    .padStart(12, '0');
}

function entriesOf({ durableKeys }: Holding): readonly string[] {
  return durableKeys?.split(' ') ?? [];
}

/** Returns the durable addresses of one block, each with the key of its name. */
export function bindingsOf(holding: Holding): readonly DurableBinding[] {
  return entriesOf(holding).map((entry) => {
    const [key = '', offset = ''] = entry.split(':');
    return { pool: holding.pool, block: holding.prefix, key, offset };
  });
}

const counts = new WeakMap<Holding, number>();

/** How many durable addresses a member has. */
export function durableCount({ holdings, durableSerial }: Estate): number {
  let sum = 0;
  for (const holding of durableSerial === undefined ? [] : holdings) {
    if (!counts.has(holding)) counts.set(holding, entriesOf(holding).length);
    sum += counts.get(holding) ?? 0;
  }
  return sum;
}

/** The size of an estate, in holdings. Twelve durable addresses take as many bytes as one holding. */
export function weightOf(estate: Estate): number {
  return estate.holdings.length + durableCount(estate) / 12;
}

/**
 * Adds or removes one binding. Codes: `nothing` if that is already done, `not-committed`, and `overlap` if another name
 * has the address.
 */
export function applyDurable(estate: Estate, change: DurableChange): Changed {
  const { kind, pool, block, key, offset } = change;
  const holding = estate.holdings.find((each) => each.prefix === block && each.pool === pool);
  if (holding?.use !== 'committed' || holding.promisedTo !== undefined)
    return refuse('not-committed', `${block} of pool ${pool} is not open on this node`);
  if (BigInt(`0x${offset}`) >= sizeOf(prefixOf(block)))
    return refuse('not-committed', `the address is outside ${block}`);
  const entry = `${key}:${offset}`;
  const before = entriesOf(holding);
  const isNew = kind === 'bindDurable';
  if (before.includes(entry) === isNew) return refuse('nothing', 'the change was already made');
  if (isNew && before.some((each) => each.endsWith(`:${offset}`)))
    return refuse('overlap', 'another name has the address');
  const after = isNew ? [...before, entry] : before.filter((each) => each !== entry);
  const { durableKeys: _, ...plain } = holding;
  const next = after.length === 0 ? plain : { ...plain, durableKeys: after.join(' ') };
  const holdings = estate.holdings.map((each) => (each === holding ? next : each));
  return ok({ ...estate, holdings, durableSerial: (estate.durableSerial ?? 0) + 1 });
}

/** True if there are no durable addresses, or the operator named their number. */
export function isReleaseConfirmed(count: number, confirmed: number | undefined): boolean {
  return count === 0 || count === confirmed;
}
