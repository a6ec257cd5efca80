/** What this node knows of one address, and its release by an operator. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  contains,
  formatAddress,
  formatPrefix,
  parseAddress,
  prefixOf,
} from '@hedgerow/core/address';
import { blockOf, bookPool, explainReserved, reservedReason } from '@hedgerow/core/book';
import { blockState, keptLeft, restLeft } from '@hedgerow/core/claims';
import { isFollowing, keptAt } from '@hedgerow/core/internal/names';
import { holdDownLeftMs, isHoldDownExtended } from '@hedgerow/core/internal/recovery';
import type { Pool } from '@hedgerow/core/pool';
import type { AddressDetail, ReleaseReport } from '../../contract/addresses.ts';
import type { ForeignStatus } from '../../contract/status.ts';
import { isExcluded } from '../../host/routes/index.ts';
import { type AddressPlace, nodeFiles } from '../../rundir/index.ts';
import { placeOf, restMsOf } from '../runtime/assemble.ts';
import { type Held, heldInForce } from '../runtime/held.ts';
import type { Parts } from '../runtime/parts.ts';
import { withoutHostsHere } from '../runtime/poolsHere.ts';

interface Located {
  readonly address: Address;
  readonly pool: Pool | undefined;
}

/** Everything this node knows about an address. Refusals: `address`. */
export function showAddress(parts: Parts, text: string): Result<AddressDetail> {
  const located = locate(parts, text);
  if (!located.ok) return located;
  const { address, pool } = located.value;
  const written = formatAddress(address);
  if (pool === undefined) return ok({ address: written });
  const place = placeIn(pool, address);
  const state = blockState(nodeFiles, placeOf(parts), pool.name, place.block);
  const holder = parts.runDirectory.holder(place);
  const rest = { name: pool.name, restMs: restMsOf(parts.options, pool) };
  const restLeftMs = restLeft(nodeFiles, placeOf(parts), rest, address, Date.now());
  const keptLeftMs = keptLeftOf(parts, pool, address);
  const keptFor = keptAt(parts.shell.state, pool.name, formatPrefix(place.block))?.key;
  const heldMs = holdDownLeftMs(parts.shell.state, pool.name, parts.env.nowMs, [place.block]);
  const owner = ownerIn(parts, pool, address);
  const reserved = whyReserved(parts, pool, place);
  return ok({
    address: written,
    pool: pool.name,
    block: formatPrefix(place.block),
    ...(typeof state === 'string' ? { blockState: state } : {}),
    ...(reserved === undefined ? {} : { reserved }),
    ...(holder === undefined ? {} : { holder }),
    ...(holder === undefined && restLeftMs > 0 ? { restLeftMs: Math.round(restLeftMs) } : {}),
    ...(holder === undefined && keptLeftMs > 0 ? { keptLeftMs: Math.round(keptLeftMs) } : {}),
    ...(heldMs === undefined ? {} : { holdDownLeftMs: heldMs }),
    ...(isHoldDownExtended(parts.shell.state, pool.name, [place.block])
      ? { holdDownExtended: true }
      : {}),
    ...(keptFor === undefined ? {} : { keptFor }),
    ...(owner === undefined ? {} : { owner }),
  });
}

/** Separates the causes that a plugin sees as one exclusion. */
function whyReserved(
  parts: Parts,
  pool: Pool,
  { block, address }: AddressPlace,
): string | undefined {
  const open = bookPool(pool);
  const reason = reservedReason(open, block, address);
  if (reason === 'pool-excluded') return `pool ${pool.name} excludes it for all networks`;
  if (reason !== undefined) return explainReserved(open, block, reason);
  const held = heldOf(parts, address);
  if (held) return `it is held, because it is live in ${held.where} without an allocation`;
  const foreign = parts.foreign.reports.find((each) => each.address === formatAddress(address));
  if (foreign) return `another machine uses it (${foreign.mac} on ${foreign.device})`;
  const isOfHost = withoutHostsHere(parts, [block], []).some((each) => isExcluded(each, address));
  return isOfHost ? "a member's host or a router uses it" : undefined;
}

/** An address that follows its name is kept on whichever node owns it. */
function keptLeftOf(parts: Parts, pool: Pool, address: Address): number {
  if (!isFollowing(pool)) return keptLeft(nodeFiles, placeOf(parts), pool, address, Date.now());
  const block = formatPrefix(placeIn(pool, address).block);
  const releasedAtMs = keptAt(parts.shell.state, pool.name, block)?.releasedAtMs;
  return releasedAtMs === undefined ? 0 : releasedAtMs + (pool.stickyMs ?? 0) - Date.now();
}

/** Frees what holds an address here. Refusals: `address`, `unknown`, and those of `releaseHeld`. */
export function releaseAddress(
  parts: Parts,
  text: string,
  isForced: boolean,
): Result<ReleaseReport> {
  const located = locate(parts, text);
  if (!located.ok) return located;
  const { address, pool } = located.value;
  if (pool !== undefined) {
    const released = parts.runDirectory.release(placeIn(pool, address), isForced);
    // If its container runs after all, the address is held.
    if (released.ok) void parts.kernel.look();
    if (released.ok || released.error.code !== 'free') return released;
    const held = heldOf(parts, address);
    const unheld = held && releaseUnclaimed(parts, held, isForced);
    const foreign = parts.foreign.reports.find((each) => each.address === formatAddress(address));
    if (foreign !== undefined) return releaseForeign(parts, foreign, isForced);
    if (unheld !== undefined) return unheld;
    const { block } = placeIn(pool, address);
    if (holdDownLeftMs(parts.shell.state, pool.name, parts.env.nowMs, [block]) !== undefined)
      return exemptFromProbe(parts, pool, address, isForced);
    const owner = ownerIn(parts, pool, address);
    if (owner === undefined || owner.isSelf) return released;
    const where = `${owner.prefix} belongs to ${owner.name || owner.member}: run the command on that node`;
    return refuse('free', `${released.error.message} ${where}.`);
  }
  const pools = parts.pools.map(({ name, prefix }) => `${name} (${prefix})`).join(', ');
  return refuse(
    'unknown',
    `${formatAddress(address)} is not in any pool. Available pools: ${pools}.`,
  );
}

function locate({ pools }: Parts, text: string): Result<Located> {
  const parsed = parseAddress(text);
  if (!parsed.ok) return refuse('address', parsed.error.message);
  const address = parsed.value;
  const pool = pools.find(({ prefix }) => contains(prefixOf(prefix), address));
  return ok({ address, pool });
}

function placeIn(pool: Pool, address: Address): AddressPlace {
  return { pool: pool.name, block: blockOf(bookPool(pool), address), address };
}

/** Who owns it by the view: information, also about this node itself. */
function ownerIn({ env, state }: Parts, pool: Pool, address: Address): AddressDetail['owner'] {
  const { view, members } = env.replica;
  const piece = view.lookup(pool.name, `${formatAddress(address)}/${bitsOf(address.family)}`);
  if (piece === undefined) return undefined;
  const { owner: member, prefix, version, disputed } = piece;
  const isSelf = member === state.key.member;
  return { member, name: members.get(member)?.name ?? '', prefix, version, disputed, isSelf };
}

function heldOf({ env, held }: Parts, address: Address): Held | undefined {
  return heldInForce(env, held).find(({ text }) => text === formatAddress(address));
}

/** Ends the hold of an address that is gone unseen, or belongs to an unrelated network. */
function releaseUnclaimed(
  { kernel }: Parts,
  { pool, text, where }: Held,
  isForced: boolean,
): Result<ReleaseReport> {
  const used = `${text} is held, because it is live in ${where} without an allocation.`;
  const advice =
    'Stop that container, or add `force` if you are sure that it is gone or on an unrelated network.';
  if (!isForced) return refuse('in-use', `${used} ${advice}`);
  kernel.release(text);
  return ok({ address: text, pool, holder: noHolder });
}

/** Lets a hold-down end although this address answers. It must be excluded, so that no container gets it afterwards. */
function exemptFromProbe(
  parts: Parts,
  pool: Pool,
  address: Address,
  isForced: boolean,
): Result<ReleaseReport> {
  const text = formatAddress(address);
  const used = `${text} is in hold-down, because a container of a forgotten member may still use it.`;
  const sure = 'If you are sure that it belongs to another machine, such as a printer,';
  if (!isExcluded(pool, address))
    return refuse(
      'in-use',
      `${used} ${sure} first run: hedgerow pool set ${pool.name} exclude+=${text}`,
    );
  if (!isForced) return refuse('in-use', `${used} ${sure} add \`force\`.`);
  parts.probeExempt.set(text, address);
  return ok({ address: text, pool: pool.name, probeExempt: true, holder: noHolder });
}

const noHolder = {
  network: '',
  container: '',
  interface: '',
  claim: '',
  netnsState: 'unknown',
} as const;

/** Ends the withholding of an address whose machine is gone. */
function releaseForeign(
  { lan }: Parts,
  { address, pool, mac, device, lastSeen }: ForeignStatus,
  isForced: boolean,
): Result<ReleaseReport> {
  const used = `${address} is withheld for another machine (${mac} on ${device})`;
  if (lastSeen === undefined) {
    const command = `ip neighbour del ${address} dev ${device}`;
    return refuse('in-use', `${used}, which has a static neighbour entry. Run: ${command}`);
  }
  if (!isForced) {
    const advice = 'Add `force` if you are sure that it no longer uses the address.';
    return refuse('in-use', `${used}, last seen at ${lastSeen}. ${advice}`);
  }
  lan.forget(address);
  return ok({ address, pool, foreignMac: mac, holder: noHolder });
}
