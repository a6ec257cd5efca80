/** Explains why an ADD found no free address. Runs only after the search has failed. */

import { overlaps, sizeOf, subtract } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { autoAllocatableSpans, withheldSpans } from '../../book/automatic.ts';
import { isPoolRestricted } from '../../book/candidates.ts';
import { blockOf, reservedReason } from '../../book/index.ts';
import { prefixesOf } from '../../spans/spans.ts';
import { unmarkedBlocks, unmarkedText } from '../layout/blockMarkers.ts';
import type { RunPlace } from '../layout/paths.ts';
import { type OpenPool, withoutFence } from '../layout/poolFile.ts';
import { isRunning } from '../messages/agentLiveness.ts';
import { exclusionsHash, type PoolRequest } from '../messages/blockRequests.ts';
import type { Host } from '../messages/host.ts';
import { readPool } from './openPools.ts';
import { readAgent } from './openRunDir.ts';
import { type Refused, refuseInPool } from './refused.ts';
import { outsideZoneText, zoneAdvice } from './zones.ts';

/**
 * The remedy for a block whose links were deleted. The agent also detects that loss, and reports it until it is
 * remedied.
 */
export const rebootAdvice: string =
  'stop all containers of this host, then run `hedgerow run-dir accept-loss` or reboot';

/** The remedy for a network that excludes every address of a pool. */
export const excludeFewerAdvice: string = 'exclude fewer, or use another pool';

/** The reasons why `pool` had no free address, as clauses for a message. `excluded`: the network's exclusions. */
export function whyNoSpace(
  host: Host,
  place: RunPlace,
  pool: string,
  excluded: readonly Prefix[],
): string {
  const { files } = host;
  // If every address is excluded, no new block would help, so the agent's reasons do not matter.
  const exclusion = whyExcluded(host, place, pool, excluded);
  if (exclusion !== undefined) return exclusion;
  // Mention blocks without a marker, because they may look free although nothing is allocated from them.
  const blocksWithoutMarker = unmarkedBlocks(files, place, pool);
  const reasons = blocksWithoutMarker.map((block) => `${unmarkedText(block)}: ${rebootAdvice}`);
  const agent = readAgent(host, place);
  const file = agent.ok ? agent.value : undefined;
  if (!isRunning(host, file)) reasons.push(whyAgentSilent(host, place.root));
  const poolReason = file?.pools[pool]?.reason;
  if (poolReason !== undefined) reasons.push(poolReason);
  if (reasons.length === 0) reasons.push(...(file?.reasons ?? []));
  return reasons.join('; ') || 'the agent was asked for another block; try again';
}

/** The socket of the agent's local API. */
export function agentSocketPath(root: string): string {
  return `${root}/api.sock`;
}

function whyAgentSilent(host: Host, root: string): string {
  return host.isListening?.(agentSocketPath(root)) === true
    ? 'the agent is overloaded or hung, and opened no block in time: try again, and give it more CPU if this recurs'
    : 'the agent is not running, so no new block can be opened: start it';
}

/**
 * The first line of the refusal of an ADD that found no address. It replaces `message`, which suggests a full pool, if the agent is
 * not ready or cannot open blocks. `chains`: see `noSpaceNotes`. `shortage`: see `readShortage`.
 */
export function noSpaceMessage(
  host: Host,
  place: RunPlace,
  chains: readonly (readonly PoolRequest[])[],
  pool: string,
  message: string,
  shortage?: string,
): string {
  if (shortage === 'full')
    return chains.flat().some((request) => request.pool.name === pool && isLimited(request))
      ? `network full: no free address in the part of pool ${pool} that this network may use`
      : `pool full: no free address in pool ${pool} on any host`;
  const agent = readAgent(host, place);
  const file = agent.ok ? agent.value : undefined;
  const isBlocked = file !== undefined && (!file.ready || file.pools[pool]?.isBlocked === true);
  return isBlocked ? `cannot allocate an address of pool ${pool}` : message;
}

/** True if the request may use only a part of its pool. */
function isLimited({ pool, excluded = [] }: PoolRequest): boolean {
  return excluded.some((prefix) => overlaps(prefix, pool.prefix));
}

/**
 * The details that follow the first line of a `no-space` refusal: the pools that were tried before `name`, and why a
 * retry may help. `chains` lists each requested pool with its fallbacks.
 */
export function noSpaceNotes(
  chains: readonly (readonly PoolRequest[])[],
  name: string,
  shortage?: string,
): string {
  const isFailedPool = ({ pool }: PoolRequest): boolean => pool.name === name;
  const chain = chains.find((each) => each.some(isFailedPool)) ?? [];
  if (chain.some(({ requested }) => requested !== undefined)) return '';
  const earlierPoolNames = chain
    .slice(0, chain.findIndex(isFailedPool))
    .map(({ pool }) => pool.name);
  const triedPoolsText =
    earlierPoolNames.length === 0
      ? ''
      : `, and no address was available in pool ${earlierPoolNames.join(' or ')}`;
  const mayAwaitStickyRelease = shortage === 'full' && chain.some(({ pool }) => pool.stickyMs);
  return mayAwaitStickyRelease
    ? `${triedPoolsText} (a sticky address that another host has just released takes about 2 s to become available)`
    : triedPoolsText;
}

/**
 * Why no other node has a block for this request, if the agent began to ask them after `sinceMs` by the wall clock. An
 * earlier answer does not count: a container may have stopped since.
 */
export function readShortage(
  host: Host,
  place: RunPlace,
  { pool, excluded }: { readonly pool: OpenPool; readonly excluded: readonly Prefix[] },
  sinceMs: number,
): string | undefined {
  const agent = readAgent(host, place);
  const shortage = agent.ok ? agent.value?.pools[pool.name]?.shortage : undefined;
  if (shortage === undefined) return undefined;
  const { kind, checkedMs, wish } = shortage;
  if (checkedMs < sinceMs || checkedMs > host.wallMs()) return undefined;
  const exclusions = excluded.filter((prefix) => overlaps(prefix, pool.prefix));
  return wish === exclusionsHash(exclusions) ? kind : undefined;
}

/** True for a shortage that waiting does not end. */
export function isPermanentShortage(shortage: string | undefined): boolean {
  return shortage === 'full' || shortage === 'stranded';
}

/** The most addresses of a block that no container can get: its network, gateway and broadcast addresses. */
const maxReservedPerBlock = 3n;

function hasUsableAddress(pool: OpenPool, prefix: Prefix): boolean {
  const size = sizeOf(prefix);
  if (size > maxReservedPerBlock) return true;
  return Array.from({ length: Number(size) }, (_, at) => prefix.value + BigInt(at)).some(
    (value) => {
      const address = { family: prefix.family, value };
      return reservedReason(pool, blockOf(pool, address), address) === undefined;
    },
  );
}

/** True if the pool has no usable address outside `excluded`, so that no new block would help. */
export function isAllExcluded(pool: OpenPool, excluded: readonly Prefix[]): boolean {
  const withheld = withheldSpans(pool).flatMap(prefixesOf);
  const remaining = subtract(pool.prefix, [...withheld, ...(pool.excluded ?? []), ...excluded]);
  return !remaining.some((each) => hasUsableAddress(pool, each));
}

function whyExcluded(
  { files }: Host,
  place: RunPlace,
  name: string,
  excluded: readonly Prefix[],
): string | undefined {
  const pool = readPool(files, place, name);
  if (pool === undefined || !isAllExcluded(pool, excluded)) return undefined;
  if (pool.outsideZone !== undefined) return zoneAdvice;
  if (pool.isUnisolated)
    return `run its agent with \`--forwarding on\` and a working \`nft\`, or run \`hedgerow pool set ${name} isolated=false\``;
  if (pool.isDisabled)
    return `a disabled pool allocates no new addresses: use another pool, or run \`hedgerow pool enable ${name}\``;
  if (allocatesNothing(withoutFence(pool))) {
    // A pool without ranges has no addresses that a range could add.
    const edit = pool.ranges === undefined ? 'static-' : 'range+';
    return `every address of its ranges is static, excluded or reserved: request a static address, or run \`hedgerow pool set ${name} ${edit}=FIRST-LAST\``;
  }
  if (!isAllExcluded(withoutFence(pool), excluded)) {
    return `all remaining addresses of pool ${name} are fenced, because it is being migrated and the old allocator may use them: \`hedgerow migration status\` shows what is left to do`;
  }
  return isAllExcluded(withoutFence(pool), [])
    ? `pool ${name} excludes all of its addresses: change its exclude`
    : `this network excludes all addresses of pool ${name}: ${excludeFewerAdvice}`;
}

/** True for a pool that is disabled, or whose ranges and static area leave nothing to allocate automatically. */
export function allocatesNothing(pool: OpenPool): boolean {
  return isPoolRestricted(pool) && autoAllocatableSpans(pool, pool.prefix).length === 0;
}

/** The refusal of an ADD that no block of the pool can serve, or undefined. Such an ADD fails without waiting. */
export function restrictedPoolRefusal(pool: OpenPool, isRequested: boolean): Refused | undefined {
  const isRestricted = pool.isDisabled || (!isRequested && allocatesNothing(withoutFence(pool)));
  return isRestricted ? refuseInPool(pool, 'no-space', restrictionText(pool)) : undefined;
}

/** Says why a pool allocates nothing on this host. */
export function restrictionText(pool: OpenPool): string {
  if (pool.outsideZone !== undefined) return outsideZoneText([pool]);
  if (pool.isUnisolated) return `this host cannot isolate pool ${pool.name}`;
  return `pool ${pool.name} ${pool.isDisabled ? 'is disabled' : 'allocates no address automatically'}`;
}
