/** What this node knows about one address or one block. */

import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  compareAddress,
  contains,
  covers,
  formatAddress,
  formatPrefix,
  lastAddress,
  overlaps,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixOf,
  sizeNumber,
} from '@hedgerow/core/address';
import { blockOf, bookPool, explainReserved, lapSize } from '@hedgerow/core/internal/book';
import {
  blockState,
  keptLeft,
  namesIn,
  parseAddressName,
  poolPath,
  type RunPlace,
  restLeft,
} from '@hedgerow/core/internal/claims';
import {
  holdDownLeftMs,
  isClusterSticky,
  isHoldDownExtended,
  isPinnedInHoldDown,
  stickyBindingAt,
} from '@hedgerow/core/internal/cluster';
import { containing } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Host } from '../../containers/host.ts';
import { addressLocation, effectiveCooldownMs, runLocation } from '../../containers/locations.ts';
import { nodeFiles } from '../../containers/rundir/nodeFiles.ts';
import type {
  AddressDetail,
  AddressReport,
  BlockAddress,
  BlockReport,
} from '../../contract/addresses.ts';
import { holderOf, rangeAddresses, rangeDetail } from '../../ranges/views.ts';
import { validAddresses } from '../../support/addresses.ts';
import type { Parts } from '../runtime/parts.ts';
import { allPools, blockPools } from '../runtime/poolKinds.ts';
import { type PoolSources, unavailableOnNode } from './localPools.ts';
import { causesAt, type UnavailablePrefix } from './unavailable.ts';
import { durablePoolViews } from './durablePoolViews.ts';

/** The parts of the agent that the reports on an address or a block read. */
export type ViewSources = PoolSources & Pick<Parts, 'host' | 'ranges'>;

interface LocatedAddress {
  readonly address: Address;
  readonly pool: Pool | undefined;
}

/** Everything this node knows about an address. Refusals: `address`. */
export function showAddress(
  parts: ViewSources & Pick<Parts, 'audience' | 'features'>,
  text: string,
): Result<AddressDetail> {
  const located = locateAddress(parts, text);
  if (!located.ok) return located;
  const { address, pool } = located.value;
  const formatted = formatAddress(address);
  if (pool === undefined) return ok({ address: formatted });
  if (pool.durable) return ok(durablePoolViews(parts).show(pool, address));
  const place = addressLocation(pool, address);
  const {
    state,
    holder,
    cooldownLeftMs = 0,
    stickyLeftMs = 0,
  } = parts.host ? claimOf(parts.host, pool, address) : {};
  const stickyName = stickyBindingAt(parts.shell.state, pool.name, formatPrefix(place.block))?.key;
  const holdDownMs = holdDownLeftMs(parts.shell.state, pool.name, parts.env.nowMs, [place.block]);
  const owner = findOwner(parts, pool, address);
  // Skip the cause `hold-down`, which the report shows in separate fields.
  const cause = causesAt(pool, unavailableOnNode(parts, pool), address).find(
    (each) => each.cause !== 'hold-down',
  );
  const unavailableText = cause && explainUnavailable(pool, cause);
  return ok({
    address: formatted,
    pool: pool.name,
    block: formatPrefix(place.block),
    ...(typeof state === 'string' ? { blockState: state } : {}),
    ...(unavailableText === undefined ? {} : { reserved: unavailableText }),
    ...(holder === undefined ? {} : { holder }),
    ...(parts.ranges && rangeDetail(parts.ranges, address)),
    ...(holder === undefined && cooldownLeftMs > 0
      ? { restLeftMs: Math.round(cooldownLeftMs) }
      : {}),
    ...(holder === undefined && stickyLeftMs > 0 ? { keptLeftMs: Math.round(stickyLeftMs) } : {}),
    ...(holdDownMs === undefined ? {} : { holdDownLeftMs: holdDownMs }),
    ...(isHoldDownExtended(parts.shell.state, pool.name, [place.block])
      ? { holdDownExtended: true }
      : {}),
    ...(isPinnedInHoldDown(parts.shell.state, pool.name, place.block)
      ? { holdDownExtended: true, holdDownPinned: true }
      : {}),
    ...(stickyName === undefined ? {} : { keptFor: stickyName }),
    ...(owner === undefined ? {} : { owner }),
  });
}

/** The allocations of a host's containers or of a peer, as far as `filter` accepts them. */
export async function listLocalAddresses(
  { host, ranges }: Pick<Parts, 'host' | 'ranges'>,
  filter?: (pool: string, prefix: Prefix) => boolean,
): Promise<readonly AddressReport[]> {
  return ranges ? rangeAddresses(ranges, filter) : (host?.runDirectory.listAddresses(filter) ?? []);
}

/** What the run directory says about an address. */
function claimOf(host: Host, pool: Pool, address: Address) {
  const [place, location] = [runLocation(host), addressLocation(pool, address)];
  const cooldown = { name: pool.name, restMs: effectiveCooldownMs(host.options, pool) };
  return {
    state: blockState(nodeFiles, place, pool.name, location.block),
    holder: host.runDirectory.holder(location),
    cooldownLeftMs: restLeft(nodeFiles, place, cooldown, address, Date.now()),
    stickyLeftMs: stickyRemainingMs(host, pool, address),
  };
}

/** Why an address is refused even on request, as a clause. Undefined if a request for it succeeds. */
function explainUnavailable(pool: Pool, unavailable: UnavailablePrefix): string | undefined {
  const selectionPool = bookPool(pool);
  const block = blockOf(selectionPool, unavailable.prefix);
  switch (unavailable.cause) {
    case 'subnet':
      return explainReserved(selectionPool, block, unavailable.role);
    case 'outside-range':
    case 'fenced':
      return explainReserved(selectionPool, block, unavailable.cause);
    case 'pool-excluded':
      return `pool ${pool.name} excludes it for all networks`;
    case 'held':
      return `it is held, because it is live in ${unavailable.where} without an allocation`;
    case 'foreign':
      return `another machine uses it (${unavailable.mac} on ${unavailable.device})`;
    case 'host-or-router':
    case 'member-host':
      return 'a host of the cluster or a router uses it';
    case 'closed':
      return 'its block is closed; `hedgerow status` on its owner says why';
    case 'outside-zone':
      return `its owner is outside the zones of pool ${pool.name}`;
    case 'disabled':
      return `pool ${pool.name} is disabled`;
    case 'hold-down':
      return 'it is in hold-down, because its previous owner was forgotten';
    case 'static':
      return undefined;
  }
}

/**
 * For how much longer a sticky address is kept. If the pool's addresses follow their names across nodes, the reducer's
 * table of names has the answer; otherwise the run directory does.
 */
export function stickyRemainingMs(parts: Host, pool: Pool, address: Address): number {
  if (!isClusterSticky(pool))
    return keptLeft(nodeFiles, runLocation(parts), pool, address, Date.now());
  const block = formatPrefix(addressLocation(pool, address).block);
  const releasedAtMs = stickyBindingAt(parts.shell.state, pool.name, block)?.releasedAtMs;
  return releasedAtMs === undefined ? 0 : releasedAtMs + (pool.stickyMs ?? 0) - Date.now();
}

/** Parses an address and finds its pool. Refusals: `address`. */
export function locateAddress(parts: Pick<Parts, 'env'>, text: string): Result<LocatedAddress> {
  const parsed = parseAddress(text);
  if (!parsed.ok) return refuse('address', parsed.error.message);
  const address = parsed.value;
  const pool = allPools(parts).find(({ prefix }) => contains(prefixOf(prefix), address));
  return ok({ address, pool });
}

/** The owner according to the ownership view. This is only for display, even if it names this node. */
export function findOwner(
  { env }: Pick<Parts, 'env'>,
  pool: Pool,
  address: Address,
): AddressDetail['owner'] {
  const { view, members } = env.replica;
  const piece = view.lookup(pool.name, `${formatAddress(address)}/${bitsOf(address.family)}`);
  if (piece === undefined) return undefined;
  const { owner: member, prefix, version, disputed } = piece;
  const isSelf = member === env.signer.member;
  return { member, name: members.get(member)?.name ?? '', prefix, version, disputed, isSelf };
}

type Holders = ReadonlyMap<string, NonNullable<BlockAddress['holder']>>;

function holdersOf({ runDirectory }: Host, block: Prefix): Holders {
  const allocated = runDirectory.addresses((_, prefix) => covers(block, prefix));
  return new Map(allocated.map(({ address, pool: _, block: __, ...holder }) => [address, holder]));
}

/** The first addresses of a block, and beyond them its last one and those that are allocated or were released. */
function addressesToShow(
  place: RunPlace,
  pool: Pool,
  block: Prefix,
  holders: Holders,
): readonly Address[] {
  const length = Math.min(sizeNumber(block), lapSize);
  const first = Array.from({ length }, (_, at) => block.value + BigInt(at));
  const allocated = validAddresses([...holders.keys()]);
  const released = namesIn(nodeFiles, `${poolPath(place, pool.name)}/resting`).flatMap(
    (name) => parseAddressName(name) ?? [],
  );
  const others = [...allocated, ...released, lastAddress(block)]
    .filter((each) => contains(block, each))
    .map(({ value }) => value);
  return [...new Set([...first, ...others])]
    .map((value) => ({ family: block.family, value }))
    .sort(compareAddress);
}

/** Reports the state of a block's addresses on this node. Refuses with `block` if the text is not a block of a pool. */
export function showBlock(parts: ViewSources, text: string): Result<BlockReport> {
  const parsed = parsePrefix(text);
  if (!parsed.ok) return refuse('block', parsed.error.message);
  const prefix = parsed.value;
  const pool = blockPools(parts).find((each) => covers(prefixOf(each.prefix), prefix));
  if (pool === undefined || pool.blockLength !== prefix.length) {
    const blocks = blockPools(parts).map((each) => `/${each.blockLength} in ${each.prefix}`);
    return refuse('block', `${text} is not a block of any pool. Blocks are ${blocks.join(', ')}.`);
  }
  const block = formatPrefix(prefix);
  const { host, ranges } = parts;
  if (host === undefined) {
    const inRange = ranges?.allocations.list().filter(({ range }) => range === block) ?? [];
    const addresses = inRange.map(
      (each): BlockAddress => ({ address: each.address, state: 'used', holder: holderOf(each) }),
    );
    return ok({ pool: pool.name, block, addresses });
  }
  const place = runLocation(host);
  const isPublished = blockState(nodeFiles, place, pool.name, prefix) !== 'absent';
  const ownHolding = containing(
    parts.shell.state.register.value.estate.holdings,
    pool.name,
    prefix,
  );
  if (!isPublished && ownHolding === undefined)
    return ok({ pool: pool.name, block, addresses: [] });
  const holders = holdersOf(host, prefix);
  const unavailable = unavailableOnNode(parts, pool).filter((each) =>
    overlaps(each.prefix, prefix),
  );
  const cooldown = { name: pool.name, restMs: effectiveCooldownMs(parts.options, pool) };
  const addresses = addressesToShow(place, pool, prefix, holders);
  const entries = addresses.flatMap((each): readonly BlockAddress[] => {
    const address = formatAddress(each);
    const holder = holders.get(address);
    if (holder !== undefined) return [{ address, state: 'used', holder }];
    const [cause] = causesAt(pool, unavailable, each);
    const reason = cause && explainUnavailable(pool, cause);
    if (reason !== undefined) return [{ address, state: 'reserved', reason }];
    const isInCooldown = restLeft(nodeFiles, place, cooldown, each, Date.now()) > 0;
    return isInCooldown ? [{ address, state: 'resting' }] : [];
  });
  return ok({ pool: pool.name, block, addresses: entries });
}
