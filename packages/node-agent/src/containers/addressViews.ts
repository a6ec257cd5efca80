/** What the run directory says about one address or one block. */
import {
  type Address,
  compareAddress,
  contains,
  covers,
  formatAddress,
  formatPrefix,
  lastAddress,
  overlaps,
  type Prefix,
  sizeNumber,
} from '@hedgerow/core/address';
import { lapSize } from '@hedgerow/core/internal/book';
import {
  blockState,
  keptLeft,
  namesIn,
  parseAddressName,
  poolPath,
  type RunPlace,
  restLeft,
} from '@hedgerow/core/internal/claims';
import { isClusterSticky, stickyBindingAt } from '@hedgerow/core/internal/cluster';
import { containing } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { BlockAddress } from '../contract/addresses.ts';
import { explainUnavailable } from '../member/addresses/addressViews.ts';
import { effectiveCooldownMs } from '../member/addresses/cooldown.ts';
import type { LocalDetail } from '../member/addresses/localAllocations.ts';
import { unavailableOnNode } from '../member/status/localPools.ts';
import { causesAt } from '../member/status/unavailable.ts';
import { validAddresses } from '../support/addresses.ts';
import type { Host } from './host.ts';
import { addressLocation, runLocation } from './locations.ts';
import { nodeFiles } from './rundir/nodeFiles.ts';

/** The state of an address's block, and its holder or else how long it stays unused. */
export function describeAddress(host: Host, pool: Pool, address: Address): LocalDetail {
  const [place, location] = [runLocation(host), addressLocation(pool, address)];
  const state = blockState(nodeFiles, place, pool.name, location.block);
  const stateField = typeof state === 'string' ? { blockState: state } : {};
  const holder = host.runDirectory.holder(location);
  if (holder !== undefined) return { ...stateField, holder };
  const cooldown = { name: pool.name, restMs: effectiveCooldownMs(host.options, pool) };
  const cooldownLeftMs = restLeft(nodeFiles, place, cooldown, address, Date.now());
  const stickyLeftMs = stickyRemainingMs(host, pool, address);
  return {
    ...stateField,
    ...(cooldownLeftMs > 0 && { restLeftMs: Math.round(cooldownLeftMs) }),
    ...(stickyLeftMs > 0 && { keptLeftMs: Math.round(stickyLeftMs) }),
  };
}

/**
 * For how much longer a sticky address is kept. If the pool's addresses follow their names across nodes, the reducer's
 * table of names has the answer; otherwise the run directory does.
 */
export function stickyRemainingMs(host: Host, pool: Pool, address: Address): number {
  if (!isClusterSticky(pool))
    return keptLeft(nodeFiles, runLocation(host), pool, address, Date.now());
  const block = formatPrefix(addressLocation(pool, address).block);
  const releasedAtMs = stickyBindingAt(host.shell.state, pool.name, block)?.releasedAtMs;
  return releasedAtMs === undefined ? 0 : releasedAtMs + (pool.stickyMs ?? 0) - Date.now();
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

/** The addresses of a block that cannot be allocated now, and why. Empty if the block is not this host's. */
export function listBlock(host: Host, pool: Pool, prefix: Prefix): readonly BlockAddress[] {
  const place = runLocation(host);
  const isPublished = blockState(nodeFiles, place, pool.name, prefix) !== 'absent';
  const ownHolding = containing(host.shell.state.register.value.estate.holdings, pool.name, prefix);
  if (!isPublished && ownHolding === undefined) return [];
  const holders = holdersOf(host, prefix);
  const unavailable = unavailableOnNode(host, pool).filter((each) => overlaps(each.prefix, prefix));
  const cooldown = { name: pool.name, restMs: effectiveCooldownMs(host.options, pool) };
  const addresses = addressesToShow(place, pool, prefix, holders);
  return addresses.flatMap((each): readonly BlockAddress[] => {
    const address = formatAddress(each);
    const holder = holders.get(address);
    if (holder !== undefined) return [{ address, state: 'used', holder }];
    const [cause] = causesAt(pool, unavailable, each);
    const reason = cause && explainUnavailable(pool, cause);
    if (reason !== undefined) return [{ address, state: 'reserved', reason }];
    const isInCooldown = restLeft(nodeFiles, place, cooldown, each, Date.now()) > 0;
    return isInCooldown ? [{ address, state: 'resting' }] : [];
  });
}
