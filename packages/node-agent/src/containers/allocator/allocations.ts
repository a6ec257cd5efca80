/**
 * Lists, inspects and releases the allocations of one network. Needs no running agent, and releasing by attachment
 * works even if the pools cannot be read.
 */

import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  contains,
  formatAddress,
  formatPrefix,
  parseAddress,
} from '@hedgerow/core/address';
import { blockOf, checkRequested, gatewayOf } from '@hedgerow/core/internal/book';
import {
  type Attachment,
  checkPlain,
  detach,
  type FileErrorCode,
  giverOf,
  hasNewerLayout,
  holderAt,
  type ListedAttachment,
  listAttachment,
  listAttachments,
  type OpenPool,
  openPoolNames,
  openRanges,
  outsideZoneText,
  type RunPlace,
  readAgent,
  readPools,
  removeAttachment,
  takenBy,
  undoClaim,
  wayToAttachment,
  whyNotGiven,
  zoneAdvice,
} from '@hedgerow/core/internal/claims';
import { hasHostRanges } from '@hedgerow/core/internal/pool';
import { allocationOf } from '../../contract/allocationOf.ts';
import type {
  AllocationRefusal,
  Allocator,
  AttachmentId,
  Held,
  Holder,
  OpenPoolInfo,
} from '../../contract/allocator.ts';
import { checkOptions, checkStrictOptions, optional, required } from '../../support/options.ts';
import {
  type AllocatorContext,
  attachmentOf,
  openRunDir,
  poolForRequestedAddress,
  refuseWithAdvice,
} from './context.ts';

type AllocatorResult<T> = Result<T, AllocationRefusal>;

/** See `Allocator.list`. */
export function list(context: AllocatorContext): AllocatorResult<readonly Held[]> {
  const opened = openRunDir(context);
  // Without a run directory, nothing has been allocated.
  if (!opened.ok)
    return opened.error.code === 'not-started' ? ok([]) : refuseWithAdvice(opened.error);
  const place = opened.value;
  const pools = allPools(context, place);
  if (!pools.ok) return pools;
  const listed = listAttachments(context.host.files, place, context.network);
  if (typeof listed === 'string') return refuseIo(listed);
  return ok(listed.flatMap((each) => allocationsOf(pools.value, each)));
}

/** See `Allocator.pools`. */
export function poolInfos(context: AllocatorContext): AllocatorResult<readonly OpenPoolInfo[]> {
  const opened = openRunDir(context);
  if (!opened.ok) return refuseWithAdvice(opened.error);
  const pools = allPools(context, opened.value);
  if (!pools.ok) return pools;
  const rangesOf = (pool: OpenPool): readonly string[] =>
    openRanges(context.host.files, opened.value, pool)
      .toSorted((a, b) => Number(a.value - b.value))
      .map(formatPrefix);
  return ok(
    pools.value.map((pool) => {
      const { subnet, blockLength } = pool;
      const prefix = formatPrefix(pool.prefix);
      const gateway = pool.gateway === 'none' ? undefined : gatewayOf(pool);
      return {
        name: pool.name,
        prefix,
        subnet,
        blockLength,
        ...(hasHostRanges({ prefix, subnet, blockLength }) && { ranges: rangesOf(pool) }),
        gateway: gateway && formatAddress(gateway),
        ...(pool.grownFrom && { grownFrom: pool.grownFrom }),
        ...(pool.outsideZone && { outsideZone: pool.outsideZone }),
      };
    }),
  );
}

/** See `Allocator.probe`. */
export function probe(context: AllocatorContext, text: string): ReturnType<Allocator['probe']> {
  const found = locateRequestedAddress(context, text);
  if (!found.ok) return found;
  const { place, pool, address } = found.value;
  if (pool.outsideZone) return refuse('outside', `${outsideZoneText([pool])}: ${zoneAdvice}`);
  const { files } = context.host;
  const why = whyNotGiven(files, place, pool, address);
  if (why === undefined) {
    const donor = giverOf(files, place, pool, address);
    return ok({ pool: pool.name, ...(donor === undefined ? {} : { from: donor }) });
  }
  const owner = takenBy(files, place, pool, address);
  return refuse(owner === undefined ? 'not-here' : 'taken', why);
}

/** Checks that an address may be requested, and finds the pool that contains it. */
export function locateRequestedAddress(
  context: AllocatorContext,
  text: string,
): AllocatorResult<{
  readonly place: RunPlace;
  readonly pool: OpenPool;
  readonly address: Address;
}> {
  const opened = openRunDir(context);
  if (!opened.ok) return refuseWithAdvice(opened.error);
  const place = opened.value;
  const all = allPools(context, place);
  if (!all.ok) return all;
  const pools = all.value.map((pool) => poolForRequestedAddress(context, pool));
  const checked = checkRequested(pools, [text]);
  if (!checked.ok) return checked;
  const [found] = checked.value;
  const pool = pools.find(({ name }) => name === found?.pool.name);
  if (found === undefined || pool === undefined)
    return refuse('bad-request', `${text} is not an IP address`);
  return ok({ place, pool, address: found.address });
}

/** The argument of `Allocator.release`. At least one field is required. */
interface ReleaseTarget {
  readonly attachment?: AttachmentId;
  readonly address?: string;
}

/** See `Allocator.release`. */
export function release(
  context: AllocatorContext,
  held: Parameters<Allocator['release']>[0],
): AllocatorResult<readonly Held[]> {
  const attachmentSchema =
    held?.address === undefined ? required.stringOrObject : optional.stringOrObject;
  // An entry of `list` is a valid argument, and has further fields.
  const check = 'cidr' in Object(held) ? checkOptions : checkStrictOptions;
  const checked = check<ReleaseTarget>(held, {
    attachment: attachmentSchema,
    address: optional.string,
  });
  if (!checked.ok) return checked;
  const { attachment: name, address } = checked.value;
  const attachment = name === undefined ? undefined : attachmentOf(context, name);
  if (attachment?.ok === false) return attachment;
  const opened = openRunDir(context);
  if (!opened.ok)
    return opened.error.code === 'not-started' ? ok([]) : refuseWithAdvice(opened.error);
  const place = opened.value;
  // Refuse a run directory of a newer layout, which may store claims where this version would not look. No other
  // problem with the agent's file prevents a release.
  const agent = readAgent(context.host, place);
  if (!agent.ok && hasNewerLayout(context.host.files, place.root))
    return refuseWithAdvice(agent.error);
  const pools = readablePools(context, place);
  if (address !== undefined) {
    return releaseAddress(context, { place, pools }, address, attachment?.value);
  }
  return attachment === undefined
    ? ok([])
    : releaseAll(context, { place, pools }, attachment.value);
}

/** The run directory with its pools. */
interface RunDirPools {
  readonly place: RunPlace;
  readonly pools: readonly OpenPool[];
}

function allPools(
  { host }: AllocatorContext,
  place: RunPlace,
): AllocatorResult<readonly OpenPool[]> {
  const agent = readAgent(host, place);
  if (!agent.ok) return refuseWithAdvice(agent.error);
  const pools = readPools(host.files, place, openPoolNames(host.files, place), agent.value);
  return pools.ok ? pools : refuseWithAdvice(pools.error);
}

function readablePools(
  { host: { files } }: AllocatorContext,
  place: RunPlace,
): readonly OpenPool[] {
  return openPoolNames(files, place).flatMap((name) => {
    const read = readPools(files, place, [name], undefined);
    return read.ok ? read.value : [];
  });
}

function allocationsOf(
  pools: readonly OpenPool[],
  { attachment, changedMs, claims }: ListedAttachment,
): readonly Held[] {
  const { containerId: container, ifname } = attachment;
  return claims.flatMap(({ held }) => {
    const pool = pools.find(({ name }) => name === held?.pool);
    if (held === undefined || pool === undefined) return [];
    const name = { container, interface: ifname };
    return [{ ...allocationOf(pool, held.address), attachment: name, changedMs }];
  });
}

function releaseAll(
  { host }: AllocatorContext,
  { place, pools }: RunDirPools,
  attachment: Attachment,
): AllocatorResult<readonly Held[]> {
  const pathCheck = checkPlain(host, wayToAttachment(place, attachment));
  if (!pathCheck.ok) return refuseWithAdvice(pathCheck.error);
  const listed = listAttachment(host.files, place, attachment);
  const error = detach(host.files, place, attachment);
  if (error !== undefined) return refuseIo(error);
  return ok(listed === undefined ? [] : allocationsOf(pools, listed));
}

/** See `Allocator.holder`. */
export function holderOf(
  context: AllocatorContext,
  text: string,
): AllocatorResult<Holder | undefined> {
  const opened = openRunDir(context);
  if (!opened.ok) {
    return opened.error.code === 'not-started' ? ok(undefined) : refuseWithAdvice(opened.error);
  }
  const place = opened.value;
  const found = findClaim(context, { place, pools: readablePools(context, place) }, text);
  if (!found.ok || found.value === undefined) return found.ok ? ok(undefined) : found;
  const { network, containerId: container, ifname } = found.value.attachment;
  return ok({ network, attachment: { container, interface: ifname } });
}

/** An address with the claim that holds it. */
interface AddressClaim extends NonNullable<ReturnType<typeof holderAt>> {
  readonly location: Parameters<typeof holderAt>[2];
}

/** Finds the claim on an address. Undefined if the address is not allocated on this node, or is in no pool. */
function findClaim(
  context: AllocatorContext,
  { place, pools }: RunDirPools,
  text: string,
): AllocatorResult<AddressClaim | undefined> {
  const address = parseAddress(text);
  if (!address.ok) return refuse('bad-request', address.error.message);
  const pool = pools.find(({ prefix }) => contains(prefix, address.value));
  if (pool === undefined) return ok(undefined);
  const location = { pool: pool.name, block: blockOf(pool, address.value), address: address.value };
  const holder = holderAt(context.host.files, place, location);
  return ok(holder && { ...holder, location });
}

/** Releases an address by undoing its specific claim, so a caller that allocates the address meanwhile keeps it. */
function releaseAddress(
  context: AllocatorContext,
  { place, pools }: RunDirPools,
  text: string,
  expectedHolder: Attachment | undefined,
): AllocatorResult<readonly Held[]> {
  const found = findClaim(context, { place, pools }, text);
  if (!found.ok) return found;
  if (
    found.value === undefined ||
    !isExpectedHolder(context, found.value.attachment, expectedHolder)
  )
    return ok([]);
  const { files } = context.host;
  const { attachment, claim, location } = found.value;
  const pathCheck = checkPlain(context.host, wayToAttachment(place, attachment));
  if (!pathCheck.ok) return refuseWithAdvice(pathCheck.error);
  const listed = listAttachment(files, place, attachment);
  const record = { pool: location.pool, block: location.block, candidates: [location.address] };
  const error = undoClaim(files, place, attachment, claim, { record });
  removeAttachment(files, place, attachment);
  if (error !== undefined) return refuseIo(error);
  const freed = listed === undefined ? [] : allocationsOf(pools, listed);
  return ok(freed.filter((each) => each.address === formatAddress(location.address)));
}

function isExpectedHolder(
  { network }: AllocatorContext,
  holder: Attachment,
  expectedHolder: Attachment | undefined,
): boolean {
  if (holder.network !== network) return false;
  if (expectedHolder === undefined) return true;
  return (
    holder.containerId === expectedHolder.containerId && holder.ifname === expectedHolder.ifname
  );
}

function refuseIo(code: FileErrorCode): AllocatorResult<never> {
  return refuse(
    'io',
    `Cannot access the run directory (${code}); existing allocations are unchanged.`,
  );
}
