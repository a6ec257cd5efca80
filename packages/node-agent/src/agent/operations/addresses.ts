/** The operations that allocate, inspect and release addresses. */
import { checkOptions, must, type OptionKinds, ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  addressAt,
  bitsOf,
  contains,
  covers,
  formatAddress,
  formatPrefix,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixOf,
  sizeNumber,
} from '@hedgerow/core/address';
import { bookPool, explainReserved, reservedReason } from '@hedgerow/core/book';
import { blockState, defaultRunDir, keptLeft, restLeft } from '@hedgerow/core/claims';
import { isFollowing, keptAt } from '@hedgerow/core/internal/names';
import { holdDownLeftMs, isHoldDownExtended } from '@hedgerow/core/internal/recovery';
import type { Pool } from '@hedgerow/core/pool';
import { allocate as allocateOn, wishKinds } from '../../allocator/allocate.ts';
import { type Ground, nodeHost } from '../../allocator/ground.ts';
import { release as releaseOn } from '../../allocator/held.ts';
import type {
  AddressDetail,
  AddressMethods,
  AttachmentName,
  BlockAddress,
  BlockReport,
  DroppedName,
  ReleaseReport,
} from '../../contract/addresses.ts';
import type { Agent } from '../../contract/agent.ts';
import type { ForeignStatus } from '../../contract/status.ts';
import { isExcluded } from '../../host/machine/poolAddresses.ts';
import { type AddressPlace, nodeFiles } from '../../rundir/index.ts';
import { placeIn, placeOf, restMsOf } from '../runtime/assemble.ts';
import { type Held, heldInForce } from '../runtime/findings.ts';
import type { Parts } from '../runtime/parts.ts';
import { withoutHostsHere } from '../runtime/poolsHere.ts';
import { type Binding, flagsOf, stopped } from './guard.ts';

/** Binds this area's operations to an agent. */
export function addressMethods({ parts, ending, guard }: Binding): AddressMethods {
  const { runDirectory } = parts;
  const flag = 'true or false?';
  const guardedRelease = guard(releaseAddress, { address: 'a text', force: flag });
  return {
    addresses: () => runDirectory.addresses(),
    listAddresses: () => runDirectory.listAddresses(),
    podUse: () => runDirectory.podUse(),
    async collectGarbage(options?: unknown) {
      const { dryRun = false } = must(flagsOf<{ dryRun?: boolean }>([options], { dryRun: flag }));
      return runDirectory.collect(dryRun);
    },
    aboutLoss: () => runDirectory.loss.report(),
    async acceptLoss(options?: unknown) {
      if (ending.aborted) return stopped();
      const given = flagsOf<{ ignoreBlind?: boolean }>([options], { ignoreBlind: flag });
      return given.ok ? runDirectory.loss.accept(given.value.ignoreBlind) : given;
    },
    showAddress: guard(showAddress, { address: 'a text' }),
    showBlock: guard(showBlock, { block: 'a text' }),
    releaseAddress(address: string, options?: unknown) {
      const given = flagsOf<{ force?: boolean }>([options], { force: flag });
      return given.ok ? guardedRelease(address, given.value.force) : given;
    },
    dropName: guard(dropName, { address: 'a text' }),
    allocate: async (wish) => {
      if (ending.aborted) return stopped();
      const given = await allocate(parts, wish, ending);
      return ending.aborted && !given.ok ? stopped() : given;
    },
    // This needs only the run directory, so it also works after the agent has stopped.
    release: (held) => release(parts, held),
  };
}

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

/** Why the address cannot be allocated, if so. Distinguishes causes that a plugin sees only as an exclusion. */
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
  const foreign = foreignOf(parts, address);
  if (foreign) return `another machine uses it (${foreign.mac} on ${foreign.device})`;
  const isOfHost = withoutHostsHere(parts, parts.pools, [block]).some((each) =>
    isExcluded(each, address),
  );
  return isOfHost ? "a member's host or a router uses it" : undefined;
}

/**
 * For how much longer a sticky address is kept. If the pool's addresses follow their names across nodes, the reducer's
 * table of names has the answer; otherwise the run directory does.
 */
export function keptLeftOf(parts: Parts, pool: Pool, address: Address): number {
  if (!isFollowing(pool)) return keptLeft(nodeFiles, placeOf(parts), pool, address, Date.now());
  const block = formatPrefix(placeIn(pool, address).block);
  const releasedAtMs = keptAt(parts.shell.state, pool.name, block)?.releasedAtMs;
  return releasedAtMs === undefined ? 0 : releasedAtMs + (pool.stickyMs ?? 0) - Date.now();
}

/** Releases an address on this node. Refusals: `address`, `unknown`, and those of `releaseHeld`. */
function releaseAddress(parts: Parts, text: string, isForced = false): Result<ReleaseReport> {
  const located = locate(parts, text);
  if (!located.ok) return located;
  const { address, pool } = located.value;
  if (pool !== undefined) {
    const released = parts.runDirectory.release(placeIn(pool, address), isForced);
    // Its container may still be running. If so, this look withholds the address again.
    if (released.ok) void parts.tasks.kernel.look();
    if (released.ok || released.error.code !== 'free') return released;
    const held = heldOf(parts, address);
    const unheld = held && releaseUnclaimed(parts, held, isForced);
    const foreign = foreignOf(parts, address);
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

/** The owner according to the ownership view. This is only for display, even if it names this node. */
function ownerIn({ env, state }: Parts, pool: Pool, address: Address): AddressDetail['owner'] {
  const { view, members } = env.replica;
  const piece = view.lookup(pool.name, `${formatAddress(address)}/${bitsOf(address.family)}`);
  if (piece === undefined) return undefined;
  const { owner: member, prefix, version, disputed } = piece;
  const isSelf = member === state.key.member;
  return { member, name: members.get(member)?.name ?? '', prefix, version, disputed, isSelf };
}

function foreignOf({ findings }: Parts, address: Address): ForeignStatus | undefined {
  return findings.foreign.reports.find((each) => each.address === formatAddress(address));
}

function heldOf({ env, findings }: Parts, address: Address): Held | undefined {
  return heldInForce(env, findings.held).find(({ text }) => text === formatAddress(address));
}

/** Releases an address that is live without a claim, if the operator confirms that it is gone or unrelated. */
function releaseUnclaimed(
  { tasks }: Parts,
  { pool, text, where }: Held,
  isForced: boolean,
): Result<ReleaseReport> {
  const used = `${text} is held, because it is live in ${where} without an allocation.`;
  const advice =
    'Stop that container, or add `force` if you are sure that it is gone or on an unrelated network.';
  if (!isForced) return refuse('in-use', `${used} ${advice}`);
  tasks.kernel.release(text);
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
  { tasks }: Parts,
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
  tasks.lan.forget(address);
  return ok({ address, pool, foreignMac: mac, holder: noHolder });
}

type Holders = ReadonlyMap<string, NonNullable<BlockAddress['holder']>>;

function holdersOf({ runDirectory }: Parts, block: Prefix): Holders {
  const held = runDirectory.addresses((_, prefix) => covers(block, prefix));
  return new Map(held.map(({ address, pool: _, block: __, ...holder }) => [address, holder]));
}

/** Refusals: `block` when no pool has a block of this prefix. */
function showBlock(parts: Parts, text: string): Result<BlockReport> {
  const parsed = parsePrefix(text);
  if (!parsed.ok) return refuse('block', parsed.error.message);
  const prefix = parsed.value;
  const pool = parts.pools.find((each) => covers(prefixOf(each.prefix), prefix));
  if (pool === undefined || pool.blockLength !== prefix.length) {
    const blocks = parts.pools.map((each) => `/${each.blockLength} in ${each.prefix}`);
    return refuse('block', `${text} is not a block of any pool. Blocks are ${blocks.join(', ')}.`);
  }
  const block = formatPrefix(prefix);
  const place = placeOf(parts);
  const isHere = blockState(nodeFiles, place, pool.name, prefix) !== 'absent';
  if (!isHere) return ok({ pool: pool.name, block, addresses: [] });
  const held = holdersOf(parts, prefix);
  const book = bookPool(pool);
  const rest = { name: pool.name, restMs: restMsOf(parts.options, pool) };
  const addresses = Array.from({ length: sizeNumber(prefix) }, (_, at) => addressAt(prefix, at));
  const known = addresses.flatMap((each): readonly BlockAddress[] => {
    if (each === undefined) return [];
    const address = formatAddress(each);
    const holder = held.get(address);
    if (holder !== undefined) return [{ address, state: 'used', holder }];
    const reason = reservedReason(book, prefix, each);
    if (reason !== undefined)
      return [{ address, state: 'reserved', reason: explainReserved(book, prefix, reason) }];
    const isResting = restLeft(nodeFiles, place, rest, each, Date.now()) > 0;
    return isResting ? [{ address, state: 'resting' }] : [];
  });
  return ok({ pool: pool.name, block, addresses: known });
}

/** Refusals: `address`, `not-kept`. */
function dropName({ pools, shell }: Parts, text: string): Result<DroppedName> {
  const parsed = parseAddress(text);
  if (!parsed.ok) return refuse('address', parsed.error.message);
  const address = formatAddress(parsed.value);
  const prefix = `${address}/${bitsOf(parsed.value.family)}`;
  const kept = pools.map(({ name }) => keptAt(shell.state, name, prefix)).find(Boolean);
  if (kept === undefined) {
    const why = 'Only a sticky pool of single-address blocks keeps addresses across nodes.';
    return refuse('not-kept', `${address} does not follow a name, so nothing was changed. ${why}`);
  }
  shell.dispatch({ type: 'dropName', pool: kept.pool, prefix });
  return ok({ address, pool: kept.pool, wasInUse: kept.releasedAtMs === undefined });
}

// Allocation for programs that embed the agent. It uses the same claims as the plugin, so both can share a node.

/** The network of attachments that have only a name. */
const library = 'library';

type Wish = Parameters<Agent['allocate']>[0];
const optionKinds: OptionKinds<Wish> = {
  ...wishKinds,
  pool: 'a text',
  attachment: 'a text or an object',
};

/** See `Agent.allocate`. `ending`: aborted when the agent stops. */
async function allocate(
  parts: Parts,
  options: Wish,
  ending: AbortSignal,
): ReturnType<Agent['allocate']> {
  const sound = checkOptions(options, optionKinds);
  if (!sound.ok) return sound;
  const { pool, signal = ending, ...wish } = options;
  const given = await allocateOn(groundOf(parts, wish.attachment), {
    ...wish,
    pools: [pool],
    signal: AbortSignal.any([signal, ending]),
  });
  if (!given.ok) return given;
  const [first] = given.value;
  return first === undefined
    ? refuse('no-space', `No address was allocated from pool ${pool}.`)
    : ok(first);
}

/** See `Agent.release`. */
function release(
  parts: Parts,
  held: Parameters<Agent['release']>[0],
): ReturnType<Agent['release']> {
  const sound = checkOptions(held, { attachment: 'a text or an object' });
  if (!sound.ok) return sound;
  const { attachment } = held;
  const freed = releaseOn(groundOf(parts, attachment), { attachment });
  return freed.ok ? ok(undefined) : freed;
}

function groundOf({ options, bootId }: Parts, attachment: AttachmentName): Ground {
  const network = typeof attachment === 'string' ? library : attachment.network;
  const host = { ...nodeHost, bootId: () => bootId };
  return { host, root: options.runDir ?? defaultRunDir, network };
}
