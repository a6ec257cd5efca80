// Parses and validates the excluded and requested addresses of a CNI configuration. One invalid item refuses the whole
// list, with the reason.

import {
  bitsOf,
  contains,
  formatAddress,
  formatPrefix,
  parseAddress,
  quote,
} from '../address/index.ts';
import type { Address, Prefix } from '../address/types.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { formatSpan, parseSpan, prefixesOf } from '../spans/spans.ts';
import { wrongTypeMessage } from '../wrongType.ts';
import { reservedReason } from './candidates.ts';
import { blockOf } from './subnet.ts';
import type { BookPool, Place, ReservedReason } from './types.ts';

/** Codes of `checkRequested`. */
export type RequestRefusal = Refusal<
  'bad-request' | 'outside' | 'reserved' | 'excluded' | 'two-in-one-pool'
>;

/** Reads a list of addresses, prefixes and ranges (`FIRST-LAST`) that pods must not have. */
export function parseExcluded(
  texts: readonly string[],
): Result<readonly Prefix[], Refusal<'bad-exclude'>> {
  const excluded: Prefix[] = [];
  for (const text of texts) {
    const parsed = parseSpan(text);
    if (!parsed.ok) return refuse('bad-exclude', `excluded: ${parsed.error.message}`);
    excluded.push(...prefixesOf(parsed.value));
  }
  return ok(excluded);
}

/**
 * Parses a requested address, with or without a prefix length. The length must be valid for the family, and is then
 * ignored, because the pool determines it.
 */
export function parseRequested(text: string): Result<Address, Refusal<'bad-request'>> {
  if (typeof text !== 'string')
    return refuse('bad-request', wrongTypeMessage('requested address', 'a string', text));
  const [head = '', length, rest] = text.split('/', 3);
  const parsed = parseAddress(head);
  if (!parsed.ok) return refuse('bad-request', `requested address: ${parsed.error.message}`);
  const bits = bitsOf(parsed.value.family);
  const isValidLength =
    length === undefined || (/^(0|[1-9]\d{0,2})$/.test(length) && Number(length) <= bits);
  if (isValidLength && rest === undefined) return ok(parsed.value);
  const advice = `write ${head} alone or with a prefix length from 0 to ${bits}`;
  return refuse(
    'bad-request',
    `requested address ${quote(text)} has no valid prefix length: ${advice}`,
  );
}

/**
 * Finds the pool and block of each requested address, in the order of the request. Duplicates count once, and two
 * addresses in one pool are refused. The caller checks whether each is free, and whether its block is open.
 * `explain` words the refusal of a reserved address.
 */
export function checkRequested(
  pools: readonly BookPool[],
  requested: readonly string[],
  excluded: readonly Prefix[] = [],
  explain: typeof explainReserved = explainReserved,
): Result<readonly Place[], RequestRefusal> {
  const places: Place[] = [];
  for (const text of requested) {
    const parsed = parseRequested(text);
    if (!parsed.ok) return parsed;
    const address = parsed.value;
    if (places.some((place) => isSameAddress(place.address, address))) continue;
    const found = locateAddress(pools, address, excluded, explain);
    if (!found.ok) return found;
    const conflicting = places.find((place) => place.pool === found.value.pool);
    if (conflicting) return refuseTwoInOnePool(found.value, conflicting);
    places.push(found.value);
  }
  return ok(places);
}

function isSameAddress(a: Address, b: Address): boolean {
  return a.family === b.family && a.value === b.value;
}

function locateAddress(
  pools: readonly BookPool[],
  address: Address,
  excluded: readonly Prefix[],
  explain: typeof explainReserved,
): Result<Place, RequestRefusal> {
  const text = formatAddress(address);
  const pool = pools.find(({ prefix }) => contains(prefix, address));
  if (!pool) {
    const known = pools.map(({ name, prefix }) => `${name} (${formatPrefix(prefix)})`).join(', ');
    const problem = `${text} is outside the pools of this network: ${known || 'none'}`;
    return refuse(
      'outside',
      `${problem}; request an address in one of these, or add its pool to the network or the request`,
    );
  }
  const block = blockOf(pool, address);
  const reason = reservedReason(pool, block, address, excluded);
  if (!reason) return ok({ pool, block, address });
  const code = reason === 'excluded' ? reason : 'reserved';
  return refuse(code, `${text} cannot be allocated: ${explain(pool, block, reason)}`);
}

/** Explains why an address cannot be allocated and what to do, as a clause for an error message. */
export function explainReserved(pool: BookPool, block: Prefix, reason: ReservedReason): string {
  if (reason === 'excluded')
    return 'this network excludes it; request another, or change the exclusions';
  const poolText = `pool ${pool.name} (${formatPrefix(pool.prefix)})`;
  if (reason === 'pool-excluded')
    return `a container or machine uses it without an allocation, or ${poolText} excludes it for all networks; \`hedgerow addr show ADDRESS\` says which; request another`;
  if (reason === 'outside-range')
    return `it is outside the ranges of ${poolText}, which are ${pool.ranges?.map(formatSpan).join(', ')}; request another, or add it to the static area with \`hedgerow pool set ${pool.name} static+=ADDRESS\``;
  if (reason === 'gateway' && pool.gateway === 'none')
    return `a bridge takes the first address of ${poolText} as its own, even with gateway=none; request another, or, if no bridge uses it, run \`hedgerow pool set ${pool.name} static+=ADDRESS\``;
  if (reason === 'fenced')
    return `it is fenced, because ${poolText} is being migrated and the old allocator may use it; request another, or see \`hedgerow migration status\``;
  if (reason === 'perhaps-router')
    return `routers often use this address, and ${poolText} has no gateway set: run \`hedgerow pool set ${pool.name} gateway=ADDRESS\`, or request another`;
  const owner = pool.subnet === 'pool' ? poolText : `block ${formatPrefix(block)} of ${poolText}`;
  const role = {
    network: 'network address',
    broadcast: 'broadcast address',
    'router-anycast': 'subnet-router anycast address',
    last: 'last address',
    gateway: 'gateway',
  }[reason];
  return `it is the ${role} of ${owner}; request another`;
}

function refuseTwoInOnePool(place: Place, conflicting: Place): Result<never, RequestRefusal> {
  const addressPairText = `${formatAddress(conflicting.address)} and ${formatAddress(place.address)}`;
  const problem = `${addressPairText} are both in pool ${place.pool.name}, and an attachment gets one address per pool`;
  return refuse('two-in-one-pool', `${problem}; request one of them`);
}
