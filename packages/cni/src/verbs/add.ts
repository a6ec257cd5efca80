/** ADD allocates one address from each pool, or none at all. It refuses an attachment that already has addresses. */
import { ok } from '@hedgerow/core';
import { contains, enclosingPrefix, type Prefix } from '@hedgerow/core/address';
import { checkRequested } from '@hedgerow/core/internal/book';
import {
  type AgentFile,
  type AttachContext,
  type Attachment,
  type AttachRefusal,
  addNoteText,
  addsPath,
  announceName,
  announceTimeoutMs,
  attach,
  checkPlain,
  chooseInZone,
  type HeldAddress,
  isRunning,
  nameKey,
  type OpenPool,
  type PoolRequest,
  type RunPlace,
  takeBack,
  wayToAttachment,
  wayToBlocks,
  zoneAdvice,
} from '@hedgerow/core/internal/claims';
import { readAliases } from '../contract/aliases.ts';
import { type AllocatedAddress, buildAddResult } from '../contract/answer.ts';
import { readContainerNames } from '../contract/cniArgs.ts';
import { type CniResult, cniError } from '../contract/errors.ts';
import { buildPoolChains, checkFallbacks, withFallbackNames } from '../contract/fallbacks.ts';
import { badField } from '../contract/fields.ts';
import { readAttachment } from '../contract/input.ts';
import { type IpamConfig, readCheckedIpam } from '../contract/ipam.ts';
import { choosePools, hasPerPodPools, isPoolList, type PoolChoice } from '../contract/podPools.ts';
import { exclusionsForSubnets, type SubnetLink } from '../contract/subnets.ts';
import type { Port } from '../port.ts';
import { toCniResult } from '../runDirectory.ts';
import { bridgeRange, fullBridgeError, prefixesOutsideBridgeBlock } from './bridgeBlock.ts';
import { withNetworkAdvice } from './fullNetworkAdvice.ts';
import { locateVm } from './locateVm.ts';
import { type OpenedRunDir, openReadyRunDir } from './openRunDir.ts';
import { explainWithRange } from './outsideRange.ts';
import { readPools } from './pools.ts';
import { withRangePools } from './rangePools.ts';
import { preferAlreadyAllocatedError, toAddError } from './refusal.ts';
import type { Request, Verb } from './request.ts';
import { bridgeAddresses, checkRouter } from './router.ts';
import { createSpaceWaiter, type WaitState } from './waiter.ts';

const pollIntervalMs = 2;

/**
 * Waits briefly for the agent to tell other nodes of a new sticky name, because the container may start on one of them
 * next. It waits only in pools whose sticky addresses move between nodes.
 */
function announceStickyName(
  port: Port,
  { place, attachment, stickyName }: AttachContext,
  agent: AgentFile | undefined,
  allocated: readonly { readonly held: HeldAddress; readonly pool: OpenPool }[],
): void {
  if (stickyName === undefined || allocated.every(({ pool }) => pool.stickyMs === undefined))
    return;
  const addresses = allocated.map(({ held, pool }) => ({ pool, address: held.address }));
  const isListed = announceName(port.files, place, nameKey(attachment, stickyName), addresses);
  if (isListed() || !isRunning(port, agent)) return;
  for (let waitedMs = 0; waitedMs < announceTimeoutMs && !isListed(); waitedMs += pollIntervalMs)
    port.sleepMs(pollIntervalMs);
}

/** For each address of an ADD, the pool requests that are tried in turn. */
type RequestChains = readonly (readonly PoolRequest[])[];

/** The pool requests of an ADD, and the network's pools that serve other zones. */
interface PoolRequests {
  readonly chains: RequestChains;
  readonly skipped: readonly OpenPool[];
}

const agentErrorCodes = { neverStarted: 'tryAgain', agentSilent: 'tryAgain' } as const;

/** Returns a function that reads a pool again, and records that version in `latestPools`. */
function createPoolRefresher(
  { port, place, agent }: WaitState,
  latestPools: Map<string, OpenPool>,
): (pool: OpenPool) => OpenPool {
  return (pool) => {
    const read = readPools(port, place, { pools: [pool.name], setting: '' }, agent);
    const found = read.ok ? (read.value[0] ?? pool) : pool;
    latestPools.set(pool.name, found);
    return found;
  };
}

/** Like `createSpaceWaiter`, but neither requests nor awaits a block that the network's bridge could not use. */
function createBridgeAwareWaiter(
  request: Request,
  waitState: WaitState,
  waitMs: number,
): AttachContext['waitForSpace'] {
  const wait = createSpaceWaiter(waitState, waitMs);
  return (poolRequest, shortage) => {
    const { pool, requested } = poolRequest;
    const hasRange = !requested && bridgeRange(request, waitState.place, pool) !== undefined;
    return !hasRange && wait(poolRequest, shortage);
  };
}

export const add: Verb = (request) => {
  const { port, version, config } = request;
  const attachment = readAttachment(port, config, { netns: true });
  if (!attachment.ok) return attachment;
  const configuredIpam = readCheckedIpam(port, config);
  if (!configuredIpam.ok) return configuredIpam;
  const names = readContainerNames(port, config);
  if (!names.ok) return names;
  const runDir = openReadyRunDir(
    request,
    agentErrorCodes,
    configuredIpam.value.waitMs,
    configuredIpam.value.isDefaultWait,
  );
  if (!runDir.ok) return runDir;
  const { place, agent, waitedMs, onlyBlocks } = runDir.value;
  const pathCheck = toCniResult(checkPlain(port, wayToAttachment(place, attachment.value)));
  if (!pathCheck.ok) return pathCheck;
  const ipam = withRangePools(request, runDir.value, configuredIpam.value);
  if (!ipam.ok) return preferAlreadyAllocatedError(port, place, attachment.value, ipam);
  const choice = choosePools(port, config, ipam.value.pools);
  const requests = choice.ok
    ? buildPoolRequests(request, runDir.value, choice.value, ipam.value)
    : choice;
  if (!requests.ok) return preferAlreadyAllocatedError(port, place, attachment.value, requests);
  const { chains, skipped } = requests.value;
  // Track the latest version of each pool, because an authority may change pools while the ADD waits for a block.
  const latestPools = new Map(chains.flat().map(({ pool }) => [pool.name, pool]));
  const waitState: WaitState = { port, place, agent, mayExtend: ipam.value.isDefaultWait === true };
  const context: AttachContext = {
    files: port.files,
    place,
    attachment: attachment.value,
    netns: port.env('CNI_NETNS') ?? '',
    newAdd: () => port.randomId(),
    wallMs: () => port.wallMs(),
    waitForSpace: createBridgeAwareWaiter(request, waitState, ipam.value.waitMs - waitedMs),
    isAgentRunning: () => isRunning(port, agent),
    poolNow: createPoolRefresher(waitState, latestPools),
    onlyBlocks,
    ...names.value,
    previousName: nameForPreviousAddress(ipam.value, names.value.stickyName, attachment.value),
    ...readAliases(config),
  };
  const vmLocation = locateVm(port, context, agent, [...latestPools.values()], skipped);
  const attached = attach({ ...context, guest: vmLocation }, chains.map(requestWithFallbacks));
  waitState.budget?.requester.end();
  recordAddDuration(request, place, attached.ok);
  if (!attached.ok) return buildAddError(request, ipam.value, waitState, attached.error, chains);
  request.onUndelivered(() => takeBack(port.files, place, attachment.value, attached.value));
  const allocated = pairAddressesWithPools(attached.value, latestPools, requests.value, ipam.value);
  announceStickyName(port, context, agent, allocated);
  return ok(buildAddResult(version, allocated, ipam.value));
};

/** Pairs each allocated address with the latest version of its pool, and with that pool's alternatives. */
function pairAddressesWithPools(
  held: readonly HeldAddress[],
  pools: ReadonlyMap<string, OpenPool>,
  { chains, skipped }: PoolRequests,
  ipam: IpamConfig,
): readonly AllocatedAddress[] {
  return held.flatMap((one, at) => {
    const pool = pools.get(one.pool);
    // Treat the pools of other zones like fallback pools. If the network's configured gateway lies in such a pool, the
    // result then has the gateway of the address's own pool instead.
    const others = skipped.filter(({ prefix }) => prefix.family === one.address.family);
    const hasOtherPools = ipam.fallbackPools !== undefined || others.length > 0;
    const chain = hasOtherPools
      ? chains[at]?.map((poolRequest) => poolRequest.pool).concat(others)
      : undefined;
    return pool === undefined ? [] : [{ held: one, pool, chain }];
  });
}

/** A container without a name is known by its id, which containerd and Nomad keep across a restart. */
function nameForPreviousAddress(
  { previousAddress }: IpamConfig,
  name: string | undefined,
  { containerId, ifname }: Attachment,
): string | undefined {
  return previousAddress ? (name ?? `${containerId}:${ifname}`) : undefined;
}

/** The answer to an ADD that got no address. */
function buildAddError(
  request: Request,
  ipam: IpamConfig,
  { port, place, budget }: WaitState,
  error: AttachRefusal,
  chains: RequestChains,
): CniResult<never> {
  const poolRequest = chains
    .flat()
    .find(({ pool, requested }) => pool.name === error.pool && !requested);
  const fullRange =
    poolRequest && error.code === 'no-space' && bridgeRange(request, place, poolRequest.pool);
  if (fullRange) return fullBridgeError(request, fullRange);
  const shortage = poolRequest && budget?.shortageOf(place, poolRequest);
  const refused = toAddError(port, place, error, chains, shortage);
  if (poolRequest === undefined) return refused;
  return { ok: false, error: withNetworkAdvice(refused.error, request, ipam, poolRequest.pool) };
}

/** Validates the configuration against the pools, and builds a request for each chosen pool and its fallbacks. */
function buildPoolRequests(
  { port, config }: Request,
  { place, agent }: OpenedRunDir,
  choice: PoolChoice,
  ipam: IpamConfig,
): CniResult<PoolRequests> {
  const names = withFallbackNames(choice.pools, ipam);
  const paths = names.flatMap((name) => wayToBlocks(place, name));
  const pathCheck = toCniResult(checkPlain(port, paths));
  if (!pathCheck.ok) return pathCheck;
  const setting =
    names.length > choice.pools.length ? `${choice.setting} or ipam.fallbackPools` : choice.setting;
  const pools = readPools(port, place, { ...choice, pools: names, setting }, agent);
  if (!pools.ok) return pools;
  const zoneChoice = chooseInZone(buildPoolChains(choice.pools, pools.value), ipam.requested);
  if (!zoneChoice.ok) return cniError('config', zoneChoice.error.message, zoneAdvice);
  const { chains, requested, skipped } = zoneChoice.value;
  const zonePools = chains.flat();
  if (!isPoolList(zonePools.map(({ name }) => name)))
    return badField('ipam.fallbackPools', 'without a pool that is in use already');
  const fallbackCheck = checkFallbacks(config, chains, ipam);
  if (!fallbackCheck.ok) return fallbackCheck;
  const isInPool = ({ address }: SubnetLink): boolean =>
    pools.value.some(({ prefix }) => contains(prefix, address));
  if (ipam.staticAddresses?.some(isInPool))
    return badField('ipam.staticAddresses', 'outside the pools');
  if (!hasPerPodPools(config) && ipam.subnets?.every(isInPool) === false)
    return badField('ipam.subnets', 'inside the pools');
  const routerCheck = checkRouter(port, place, zonePools, ipam);
  if (!routerCheck.ok) return routerCheck;
  const outsideBridge = prefixesOutsideBridgeBlock({ port, config }, place, zonePools);
  if (!outsideBridge.ok) return outsideBridge;
  const requests = requestsForPools({ port, config }, zonePools, { ...ipam, requested }, [
    ...bridgeAddresses(config, zonePools, ipam),
    ...outsideBridge.value,
  ]);
  if (!requests.ok) return requests;
  const requestsFor = (pool: OpenPool): PoolRequest[] =>
    requests.value.filter((poolRequest) => poolRequest.pool === pool);
  return ok({ chains: chains.map((chain) => chain.flatMap(requestsFor)), skipped });
}

function requestWithFallbacks(chain: readonly PoolRequest[]): PoolRequest {
  const first = chain[0] as PoolRequest;
  return chain.length === 1 ? first : { ...first, fallbacks: chain.slice(1) };
}

function requestsForPools(
  network: Pick<Request, 'port' | 'config'>,
  pools: readonly OpenPool[],
  ipam: IpamConfig,
  bridges: readonly Prefix[],
): CniResult<readonly PoolRequest[]> {
  const excludedPrefixes = pools.flatMap(({ prefix }) =>
    exclusionsForSubnets(prefix, ipam.subnets),
  );
  const excluded = [...ipam.excluded, ...gatewayExclusion(ipam), ...bridges, ...excludedPrefixes];
  const requested = checkRequested(
    pools,
    ipam.requested,
    excluded,
    explainWithRange(network, ipam),
  );
  if (!requested.ok) {
    const code = requested.error.code === 'bad-request' ? 'config' : 'requestRefused';
    return cniError(code, 'cannot allocate a requested address', requested.error.message);
  }
  return ok(
    pools.map((pool) => {
      const requestedInPool = requested.value.find((one) => one.pool.name === pool.name);
      return requestedInPool === undefined
        ? { pool, excluded }
        : { pool, excluded, requested: requestedInPool.address };
    }),
  );
}

/** The configured gateway as an exclusion, so that no container gets its address. */
function gatewayExclusion({ gateway }: IpamConfig): readonly Prefix[] {
  if (gateway === undefined || gateway === 'none') return [];
  return [enclosingPrefix(gateway, gateway.family === 4 ? 32 : 128)];
}

/** Logs the ADD's duration for the agent's metrics. Costs one short write, or one failed open if they are off. */
function recordAddDuration(
  { port, startedAtMs }: Pick<Request, 'port' | 'startedAtMs'>,
  place: RunPlace,
  isAllocated: boolean,
): void {
  port.append(
    addsPath(place),
    addNoteText({ isGiven: isAllocated, ms: port.nowMs() - startedAtMs }),
  );
}
