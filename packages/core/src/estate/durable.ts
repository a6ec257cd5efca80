/**
 * Durable addresses. The register binds each one to the key of a name, so the owner's guardians know them as well as
 * its own disk.
 *
 * Guarantee: a block with a binding is never reserve. A seal ends its bindings only if the operator confirmed their
 * number.
 */
import { prefixOf, sizeOf } from '../address/index.ts';
import { sha256Hex, utf8 } from '../crypto/bytes.ts';
import { ok, type Result, refuse } from '../result.ts';
import type { ChangeRefusal, ChangeResult, DurableBinding, DurableChange } from './changes.ts';
import type { DurableFields, Estate, Holding } from './types.ts';

/** The most durable addresses of one member. */
export const maxDurableAddresses = 16_384;

/** A name's key: 60 bits of its SHA-256, in 12 characters. */
export function durableKey(name: string): string {
  return BigInt(`0x${sha256Hex(utf8(name)).slice(0, 15)}`)
    .toString(32)
    .padStart(12, '0');
}

/** Returns the hash of the name in a binding's key, without the suffix of a duplicate. */
export function nameHashOf(key: string): string {
  return key.slice(0, 12);
}

/** Escapes the separator of `durableNames`, and the byte order mark, which a decoder could drop. */
export function escapeName(name: string): string {
  return name.replace(/[% \ufeff]/g, encodeURIComponent);
}

/** Returns the `key:offset` entries of one block. */
function bindingEntries({ durableKeys }: DurableFields): readonly string[] {
  return durableKeys?.split(' ') ?? [];
}

/** Returns the durable addresses of one block, each with the key of its name. */
export function bindingsOf(
  holding: Pick<Holding, 'pool' | 'prefix' | 'durableKeys'>,
): readonly DurableBinding[] {
  return bindingEntries(holding).map((entry) => {
    const [key = '', offset = ''] = entry.split(':');
    return { pool: holding.pool, block: holding.prefix, key, offset };
  });
}

/** Returns a block's names in the order of `bindingsOf`. An unknown name is empty or missing. */
export function namesOf({ durableNames }: DurableFields): readonly string[] {
  const names = durableNames?.split(' ') ?? [];
  return names.map((name) => name.replace(/%25|%20|%EF%BB%BF/g, decodeURIComponent));
}

const bindingCountCache = new WeakMap<DurableFields, number>();
const durableBytesCache = new WeakMap<DurableFields, number>();

/** How many durable addresses these holdings or transfers have. */
export function countBindings(blocks: readonly DurableFields[]): number {
  let sum = 0;
  for (const block of blocks)
    sum += bindingCountCache.getOrInsertComputed(block, () => bindingEntries(block).length);
  return sum;
}

/** How many durable addresses a member has. */
export function durableAddressCount({ holdings, durableSerial }: Estate): number {
  return durableSerial === undefined ? 0 : countBindings(holdings);
}

/** The approximate sizes of an encoded holding, and of one entry in `durableKeys`. */
const approxHoldingBytes = 192;
const approxBindingBytes = 16;

/** The size of these holdings with their durable addresses and names, in units of one plain holding. */
export function holdingsWeight(blocks: readonly DurableFields[]): number {
  let bytes = 0;
  for (const block of blocks)
    if (block.durableKeys) bytes += durableBytesCache.getOrInsertComputed(block, durableBytes);
  return blocks.length + bytes / approxHoldingBytes;
}

function durableBytes(block: DurableFields): number {
  return countBindings([block]) * approxBindingBytes + utf8(block.durableNames ?? '').length;
}

/** Returns an estate's size, where each holding counts as 1, and durable addresses and names add to that. */
export function estateWeight({ holdings, durableSerial }: Estate): number {
  return durableSerial === undefined ? holdings.length : holdingsWeight(holdings);
}

/**
 * An estate of this size (see `estateWeight`) stores no more durable names, so that `maxDurableAddresses` addresses still fit.
 * Guardians apply this limit too, so changing it or the weights needs a feature level.
 */
export const maxEstateWeightForNames = 2048;

/**
 * Adds or removes one durable binding, or stores the readable name beside its key. Codes: `nothing` if there is nothing
 * to change, `not-committed` if the address is not in an open block, and `overlap` if another name has the address, or
 * the name already has an address in a block with `durableNames`.
 */
export function applyDurableChange(estate: Estate, change: DurableChange): ChangeResult {
  const { kind, pool, block, offset } = change;
  const holding = estate.holdings.find((each) => each.prefix === block && each.pool === pool);
  const isOpen = holding?.use === 'committed' && holding.promisedTo === undefined;
  const isHeldDown = holding?.use === 'resting' && kind !== 'bindDurable';
  if (!isOpen && !isHeldDown)
    return refuse('not-committed', `${block} of pool ${pool} is not open on this host`);
  if (BigInt(`0x${offset}`) >= sizeOf(prefixOf(block)))
    return refuse('not-committed', `the address is outside ${block}`);
  const next = changedHolding(estate, holding, change);
  if (!next.ok) return next;
  const holdings = estate.holdings.map((each) => (each === holding ? next.value : each));
  return ok({ ...estate, holdings, durableSerial: (estate.durableSerial ?? 0) + 1 });
}

function changedHolding(
  estate: Estate,
  holding: Holding,
  { kind, pool, key, offset, durableName }: DurableChange,
): Result<Holding, ChangeRefusal> {
  const entry = `${key}:${offset}`;
  const oldEntries = bindingEntries(holding);
  const at = oldEntries.indexOf(entry);
  if (at >= 0 === (kind === 'bindDurable')) return refuse('nothing', 'the change was already made');
  const storedNames = holding.durableNames?.split(' ') ?? [];
  const names = oldEntries.map((_, index) => storedNames[index] ?? '');
  if (kind === 'unbindDurable')
    return ok(withBindingEntries(holding, oldEntries.toSpliced(at, 1), names.toSpliced(at, 1)));
  const name = durableName && estateWeight(estate) < maxEstateWeightForNames ? durableName : '';
  if (kind === 'nameDurable') {
    if (name === '' || names[at] === name) return refuse('nothing', 'there is no name to store');
    return ok(withBindingEntries(holding, oldEntries, names.with(at, name)));
  }
  if (oldEntries.some((each) => each.endsWith(`:${offset}`)))
    return refuse('overlap', 'another name has the address');
  if (hasDurableKey(estate, pool, key)) return refuse('overlap', 'the name has another address');
  return ok(withBindingEntries(holding, [...oldEntries, entry], [...names, name]));
}

/**
 * True if the estate has a durable binding with this key in the pool. Only blocks with the field `durableNames`, such
 * as inherited ones, are searched. Guardians of feature level 3 lack this check, and must reach the same result for
 * estates without that field.
 */
function hasDurableKey({ holdings }: Estate, pool: string, key: string): boolean {
  return holdings.some(
    (each) =>
      each.durableNames !== undefined &&
      each.pool === pool &&
      each.durableKeys?.includes(`${key}:`),
  );
}

function withBindingEntries(
  { durableKeys: _, durableNames, ...bareHolding }: Holding,
  entries: readonly string[],
  names: readonly string[],
): Holding {
  if (entries.length === 0) return bareHolding;
  const withKeys = { ...bareHolding, durableKeys: entries.join(' ') };
  const hasNames = durableNames !== undefined || names.some(Boolean);
  return hasNames ? { ...withKeys, durableNames: names.join(' ') } : withKeys;
}

/** True if there are no durable addresses to release, or the operator has confirmed how many there are. */
export function isReleaseConfirmed(count: number, confirmedCount: number | undefined): boolean {
  return count === 0 || count === confirmedCount;
}
