/**
 * Why this node does not allocate an address. The pool file, the reducer's input and every view read the result of
 * `unavailablePrefixes`. Allocations and cooldowns are not part of it: the run directory has those.
 */

import {
  type Address,
  contains,
  mergePrefixes,
  overlaps,
  type Prefix,
  prefixOf,
} from '@hedgerow/core/address';
import {
  blockOf,
  bookPool,
  type ReservedReason,
  reservedReason,
} from '@hedgerow/core/internal/book';
import type { Env } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Holding } from '@hedgerow/core/internal/estate';
import { clipToPool, type Fence, stageOf } from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/internal/pool';
import { servesZone } from '@hedgerow/core/internal/pool';
import { prefixesOf, spanOf, withoutSpans } from '@hedgerow/core/internal/spans';
import { hostPrefix } from '../../support/addresses.ts';

/** The category under which totals count each cause. Only `static` addresses can still be allocated, on request. */
const categoryByCause = {
  subnet: 'never',
  'pool-excluded': 'never',
  'outside-range': 'never',
  held: 'withheld',
  foreign: 'withheld',
  'host-or-router': 'withheld',
  'member-host': 'withheld',
  fenced: 'withheld',
  closed: 'withheld',
  'outside-zone': 'withheld',
  disabled: 'withheld',
  unisolated: 'withheld',
  'hold-down': 'heldDown',
  static: 'static',
} as const;

export type UnavailableCause = keyof typeof categoryByCause;
export type UnavailableCategory = (typeof categoryByCause)[UnavailableCause];

type DetailedCause =
  | { readonly cause: 'subnet'; readonly role: ReservedReason }
  | { readonly cause: 'held'; readonly where: string }
  | { readonly cause: 'foreign'; readonly mac: string; readonly device: string };

type PlainCause = Exclude<UnavailableCause, DetailedCause['cause']>;

/** A prefix from which this node allocates nothing automatically, and why. */
export type UnavailablePrefix = { readonly prefix: Prefix } & (
  | DetailedCause
  | { readonly cause: PlainCause }
);

/**
 * The facts, besides a pool's settings, that decide which of its addresses are unavailable on one node. Addresses
 * outside the pool are ignored.
 */
export interface PoolFacts {
  readonly self: MemberId;
  readonly zone: string;
  readonly fence: Fence | undefined;
  readonly holdings: readonly (Pick<Holding, 'prefix' | 'use'> & { readonly isClosed: boolean })[];
  /** The addresses of this host and of its routers. */
  readonly hostAndRouters: readonly Address[];
  /** The addresses of members' hosts, from their announcements. No container may get one of them. */
  readonly memberHosts: readonly Prefix[];
  readonly foreign: readonly { address: Address; mac: string; device: string }[];
  /** The addresses that are live on this host without a claim. */
  readonly held: readonly { address: Address; where: string }[];
  /** Present if this host cannot separate isolated pools from the others. */
  readonly isolationObstacle?: object | undefined;
}

/** The addresses that were found in use on the machine or on its networks. */
export interface MachineFindings {
  readonly addresses: readonly Address[];
  readonly localNetwork: { readonly routers: readonly Address[] };
  readonly foreign: { readonly machines: PoolFacts['foreign'] };
  readonly held: PoolFacts['held'];
  /** Like `held`, but in the space of other members. */
  readonly inOtherSpace?: PoolFacts['held'];
  readonly isolationObstacle?: PoolFacts['isolationObstacle'];
  /** Reads the addresses of the machine's interfaces again. */
  readAddresses(): void;
}

/**
 * The unavailable prefixes of a pool. They may overlap, and the most specific cause comes first. Only `causesAt`
 * reports the cause `subnet`, because a pool can have a gateway in each of millions of blocks.
 */
export function unavailablePrefixes(pool: Pool, facts: PoolFacts): readonly UnavailablePrefix[] {
  const { self, zone, fence, holdings } = facts;
  const { prefix: poolPrefix, excluded = [], ranges, statics = [] } = bookPool(pool);
  const spansOutsideRanges =
    ranges === undefined ? [] : withoutSpans([spanOf(poolPrefix)], [...ranges, ...statics]);
  const held = facts.held
    .filter(({ address }) => !awaitsImport(fence, self, address))
    .map(
      ({ address, where }): UnavailablePrefix => ({
        prefix: hostPrefix(address),
        cause: 'held',
        where,
      }),
    );
  const foreign = facts.foreign
    .filter(({ address }) => !isInMigration(fence, address))
    .map(
      ({ address, mac, device }): UnavailablePrefix => ({
        prefix: hostPrefix(address),
        cause: 'foreign',
        mac,
        device,
      }),
    );
  return [
    ...withCause('pool-excluded', excluded),
    ...withCause('outside-range', spansOutsideRanges.flatMap(prefixesOf)),
    ...held,
    ...foreign,
    ...withCause('host-or-router', facts.hostAndRouters.map(hostPrefix)),
    ...withCause('member-host', facts.memberHosts),
    ...withCause('fenced', clipToPool(poolPrefix, fence?.fenced ?? [])),
    ...withCause('closed', mergedPrefixes(holdings.filter(({ isClosed }) => isClosed))),
    ...withCause('outside-zone', servesZone(pool, zone) ? [] : mergedPrefixes(holdings)),
    ...withCause('disabled', pool.disabled ? [poolPrefix] : []),
    ...withCause('unisolated', isUnisolated(pool, facts) ? [poolPrefix] : []),
    ...withCause('hold-down', mergedPrefixes(holdings.filter(({ use }) => use === 'resting'))),
    ...withCause('static', statics.flatMap(prefixesOf)),
  ].filter(({ prefix }) => overlaps(prefix, poolPrefix));
}

/** True if the pool asks for an isolation that this host cannot provide. No host filters a pool with `routes=none`. */
export function isUnisolated(pool: Pool, facts: Pick<PoolFacts, 'isolationObstacle'>): boolean {
  return pool.isolated === true && pool.routes !== 'none' && facts.isolationObstacle !== undefined;
}

function withCause(cause: PlainCause, prefixes: readonly Prefix[]): readonly UnavailablePrefix[] {
  return prefixes.map((prefix) => ({ prefix, cause }));
}

/** The prefixes of these holdings, merged. */
export function mergedPrefixes(holdings: readonly Pick<Holding, 'prefix'>[]): readonly Prefix[] {
  return mergePrefixes(holdings.map(({ prefix }) => prefixOf(prefix)));
}

/** Every cause that applies to one address of the pool, the most specific first. */
export function causesAt(
  pool: Pool,
  unavailable: readonly UnavailablePrefix[],
  address: Address,
): readonly UnavailablePrefix[] {
  const matchingPrefixes = unavailable.filter(({ prefix }) => contains(prefix, address));
  const selectionPool = bookPool(pool);
  const reason = reservedReason(selectionPool, blockOf(selectionPool, address), address);
  if (reason === undefined || reason === 'pool-excluded' || reason === 'outside-range')
    return matchingPrefixes;
  return [{ prefix: hostPrefix(address), cause: 'subnet', role: reason }, ...matchingPrefixes];
}

/** Returns the category under which a pool's address totals count an unavailable prefix. */
export function categoryOf({ cause }: UnavailablePrefix): UnavailableCategory {
  return categoryByCause[cause];
}

/** The prefixes that have one of these causes. */
export function prefixesWithCause(
  unavailable: readonly UnavailablePrefix[],
  ...causes: readonly UnavailableCause[]
): readonly Prefix[] {
  return unavailable.filter(({ cause }) => causes.includes(cause)).map(({ prefix }) => prefix);
}

/**
 * True if a container of the old allocator may have this address. Such a container is not a foreign machine, because
 * `hedgerow import` must be able to claim its address.
 */
export function isInMigration(fence: Fence | undefined, address: Address): boolean {
  return (
    fence !== undefined && (anyContains(fence.range, address) || anyContains(fence.fenced, address))
  );
}

/**
 * True if `hedgerow import` on this node may still claim the address. Until then, the address is protected by the fence
 * instead of being held.
 */
function awaitsImport(fence: Fence | undefined, self: MemberId, address: Address): boolean {
  if (fence === undefined) return false;
  return stageOf(fence, self) === 'imported'
    ? anyContains(fence.fenced, address)
    : isInMigration(fence, address);
}

function anyContains(prefixes: readonly Prefix[], address: Address): boolean {
  return prefixes.some((prefix) => contains(prefix, address));
}

/**
 * Returns the held addresses, except those that `hedgerow import` must still be able to claim for their containers. The
 * fence protects the omitted addresses.
 */
export function effectiveHeldAddresses<
  Held extends { readonly pool: string; readonly address: Address },
>({ replica, signer }: Env, held: readonly Held[]): readonly Held[] {
  const fences = held.length === 0 ? undefined : replica.fences.of(signer.member);
  return held.filter(
    ({ pool, address }) => !awaitsImport(fences?.get(pool), signer.member, address),
  );
}
