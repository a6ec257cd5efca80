/** What this node knows about one address or one block. */

import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  contains,
  covers,
  formatAddress,
  formatPrefix,
  parseAddress,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import { blockOf, bookPool, explainReserved } from '@hedgerow/core/internal/book';
import {
  holdDownLeftMs,
  isHoldDownExtended,
  isPinnedInHoldDown,
  obeyedPools,
  stickyBindingAt,
} from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressDetail, BlockReport } from '../../contract/addresses.ts';
import type { Parts } from '../runtime/parts.ts';
import { type MemberSources, unavailableOnMember } from '../status/localPools.ts';
import { causesAt, type UnavailablePrefix } from '../status/unavailable.ts';
import { durablePoolViews } from './durablePoolViews.ts';

interface LocatedAddress {
  readonly address: Address;
  readonly pool: Pool | undefined;
}

/** Everything this node knows about an address. Refusals: `address`. */
export function showAddress(
  parts: MemberSources & Pick<Parts, 'audience' | 'features'>,
  text: string,
): Result<AddressDetail> {
  const located = locateAddress(parts, text);
  if (!located.ok) return located;
  const { address, pool } = located.value;
  const formatted = formatAddress(address);
  if (pool === undefined) return ok({ address: formatted });
  if (pool.durable) return ok(durablePoolViews(parts).show(pool, address));
  const block = blockOf(bookPool(pool), address);
  const { blockState, ...localDetail } = parts.blocks.allocations.describe(pool, address);
  const stickyName = stickyBindingAt(parts.shell.state, pool.name, formatPrefix(block))?.key;
  const holdDownMs = holdDownLeftMs(parts.shell.state, pool.name, parts.env.nowMs, [block]);
  const owner = findOwner(parts, pool, address);
  // Skip the cause `hold-down`, which the report shows in separate fields.
  const cause = causesAt(pool, unavailableOnMember(parts, pool), address).find(
    (each) => each.cause !== 'hold-down',
  );
  const unavailableText = cause && explainUnavailable(pool, cause);
  return ok({
    address: formatted,
    pool: pool.name,
    block: formatPrefix(block),
    ...(blockState === undefined ? {} : { blockState }),
    ...(unavailableText === undefined ? {} : { reserved: unavailableText }),
    ...localDetail,
    ...(holdDownMs === undefined ? {} : { holdDownLeftMs: holdDownMs }),
    ...(isHoldDownExtended(parts.shell.state, pool.name, [block])
      ? { holdDownExtended: true }
      : {}),
    ...(isPinnedInHoldDown(parts.shell.state, pool.name, block)
      ? { holdDownExtended: true, holdDownPinned: true }
      : {}),
    ...(stickyName === undefined ? {} : { keptFor: stickyName }),
    ...(owner === undefined ? {} : { owner }),
  });
}

/** Why an address is refused even on request, as a clause. Undefined if a request for it succeeds. */
export function explainUnavailable(pool: Pool, unavailable: UnavailablePrefix): string | undefined {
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
      return 'a host of the cluster or a router uses it';
    case 'member-host':
      return 'a host of the cluster uses it, or a container there that has no allocation';
    case 'closed':
      return 'its block is closed; `hedgerow status` on its owner says why';
    case 'outside-zone':
      return `its owner is outside the zones of pool ${pool.name}`;
    case 'disabled':
      return `pool ${pool.name} is disabled`;
    case 'unisolated':
      return `its owner cannot isolate pool ${pool.name}; \`hedgerow status\` there says why`;
    case 'hold-down':
      return 'it is in hold-down, because its previous owner was forgotten';
    case 'static':
      return undefined;
  }
}

/** Parses an address and finds its pool. Refusals: `address`. */
export function locateAddress(parts: Pick<Parts, 'env'>, text: string): Result<LocatedAddress> {
  const parsed = parseAddress(text);
  if (!parsed.ok) return refuse('address', parsed.error.message);
  const address = parsed.value;
  const pool = obeyedPools(parts.env)
    .values()
    .find(({ prefix }) => contains(prefixOf(prefix), address));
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

/** Reports the state of a block's addresses on this node. Refuses with `block` if the text is not a block of a pool. */
export function showBlock(parts: MemberSources, text: string): Result<BlockReport> {
  const parsed = parsePrefix(text);
  if (!parsed.ok) return refuse('block', parsed.error.message);
  const prefix = parsed.value;
  const pool = parts.blocks.pools().find((each) => covers(prefixOf(each.prefix), prefix));
  if (pool === undefined || pool.blockLength !== prefix.length) {
    const blocks = parts.blocks.pools().map((each) => `/${each.blockLength} in ${each.prefix}`);
    return refuse('block', `${text} is not a block of any pool. Blocks are ${blocks.join(', ')}.`);
  }
  const addresses = parts.blocks.allocations.listBlock(pool, prefix);
  return ok({ pool: pool.name, block: formatPrefix(prefix), addresses });
}
