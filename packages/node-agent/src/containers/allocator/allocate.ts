/**
 * Allocates addresses for a program. It uses the same claims as the plugin, so both may run on one machine at once. A
 * program must not block its event loop, so it sleeps between whole attempts, whereas the plugin sleeps within one.
 */

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Address, Prefix } from '@hedgerow/core/address';
import { addAddressesAdvice, checkRequested, parseExcluded } from '@hedgerow/core/internal/book';
import {
  type Attachment,
  type AttachRefusal,
  agentSocketPath,
  announceName,
  announceTimeoutMs,
  attach,
  checkPlain,
  chooseInZone,
  defaultWaitMs,
  isRunning,
  listAttachment,
  nameKey,
  noSpaceMessage,
  noSpaceNotes,
  type OpenPool,
  type PoolRequest,
  type RunPlace,
  readAgent,
  readPools,
  rebootAdvice,
  requestChain,
  type SearchPause,
  usableBlocksOf,
  WaitBudget,
  wayToAttachment,
  wayToBlocks,
  whyNoSpace,
  zoneAdvice,
} from '@hedgerow/core/internal/claims';
import { allocationOf } from '../../contract/allocationOf.ts';
import type { Allocation, AllocationRefusal, AllocationRequest } from '../../contract/allocator.ts';
import { checkFallbackPools, readPoolsWithFallbacks } from '../../contract/poolChains.ts';
import { addressOptionSchemas } from '../../contract/requestSchemas.ts';
import { nameToLabel } from '../../support/holderNames.ts';
import {
  checkStrictOptions,
  type OptionSchemas,
  optional,
  required,
} from '../../support/options.ts';
import { isSocketListening } from '../../support/sockets.ts';
import {
  type AllocatorContext,
  attachmentOf,
  openRunDir,
  poolForRequestedAddress,
  type RefusedAllocation,
  refuseWithAdvice,
} from './context.ts';
import { createBlockRequester, sleepOnTicket, type WatchedTicket } from './ticket.ts';

/**
 * The result of one attempt to allocate. If waiting may help, `pause` says how to sleep before the next attempt, and
 * the value `agent` means to wait until the agent is ready. `refusal` is a function, because only the last attempt
 * needs its message.
 */
type AttemptResult =
  | { readonly ok: true; readonly value: readonly Allocation[]; readonly isListed: () => boolean }
  | {
      readonly ok: false;
      readonly pause: SearchPause<WatchedTicket> | 'agent' | undefined;
      readonly refusal: () => RefusedAllocation | Promise<RefusedAllocation>;
    };

/** The validated request, which is the same for all attempts. */
interface ValidatedRequest {
  readonly attachment: Attachment;
  readonly excluded: readonly Prefix[];
  /** For each address, its pool and then the fallbacks. */
  readonly chains: readonly (readonly string[])[];
  readonly requested: readonly string[];
  readonly names: Pick<AllocationRequest, 'stickyName' | 'previousName' | 'pod'>;
  readonly netns: string;
}

const optionSchemas: OptionSchemas<AllocationRequest> = {
  ...addressOptionSchemas,
  attachment: required.stringOrObject,
  pools: required.strings,
  fallbackPools: optional.object,
  stickyName: optional.string,
  previousName: optional.string,
  pod: optional.string,
  netns: optional.string,
};

/** See `Allocator.allocate`. */
export async function allocate(
  context: AllocatorContext,
  options: AllocationRequest,
): Promise<Result<readonly Allocation[], AllocationRefusal>> {
  const checked = checkStrictOptions(options, optionSchemas);
  if (!checked.ok) return checked;
  const { requested = [], exclude = [], waitMs = defaultWaitMs, signal, netns = '' } = options;
  const attachment = attachmentOf(context, options.attachment);
  if (!attachment.ok) return attachment;
  const excluded = parseExcluded(exclude);
  if (!excluded.ok) return excluded;
  const chains = readPoolsWithFallbacks(options);
  if (!chains.ok) return chains;
  const { attachment: name } = options;
  const isNameHashed = typeof name === 'string' && name !== attachment.value.containerId;
  const { stickyName, previousName, pod = isNameHashed ? nameToLabel(name) : undefined } = options;
  const names = {
    ...(stickyName === undefined ? {} : { stickyName }),
    ...(previousName && { previousName }),
    ...(pod && { pod }),
  };
  const validatedRequest = {
    attachment: attachment.value,
    excluded: excluded.value,
    chains: chains.value,
    requested,
    netns,
    names,
  };
  const requester = createBlockRequester(context.host.files);
  try {
    const budget = new WaitBudget(context.host, () => performance.now(), requester, waitMs);
    return await retryAllocation(context, validatedRequest, budget, signal);
  } finally {
    requester.end();
  }
}

async function retryAllocation(
  context: AllocatorContext,
  validated: ValidatedRequest,
  budget: WaitBudget<WatchedTicket>,
  signal: AbortSignal | undefined,
): Promise<Result<readonly Allocation[], AllocationRefusal>> {
  const earlierChoices: EarlierChoices = new Map();
  for (let waitedMs = 0; ; waitedMs = budget.recordWake()) {
    if (signal?.aborted) return refuseAborted();
    const result = attemptAllocation(context, validated, budget, earlierChoices);
    if (result.ok) {
      budget.requester.end();
      return waitForNameAnnouncement(result.isListed).then(() => ok(result.value));
    }
    const { pause } = result;
    const leftMs = budget.waitMs - waitedMs;
    if (pause === undefined || (pause === 'agent' && leftMs <= 0)) return result.refusal();
    if (pause === 'agent') await sleepOnTicket(undefined, leftMs, signal);
    else await sleepOnTicket(pause.ticket, Math.min(pause.dueInMs, pause.leftMs), signal);
  }
}

/** Waits briefly for the agent to tell other nodes of a new sticky name. */
async function waitForNameAnnouncement(isListed: () => boolean): Promise<void> {
  const untilMs = performance.now() + announceTimeoutMs;
  while (!isListed() && performance.now() < untilMs) await sleep(2);
}

function refuseAborted(): RefusedAllocation {
  return refuse('aborted', 'The caller stopped waiting for an address; nothing was allocated.');
}

function attemptAllocation(
  context: AllocatorContext,
  validated: ValidatedRequest,
  budget: WaitBudget<WatchedTicket>,
  earlier: EarlierChoices,
): AttemptResult {
  const { host } = context;
  const runState = readRunState(context, validated);
  if (!runState.ok) {
    const pause = retryableCodes.has(runState.error.code) ? 'agent' : undefined;
    return { ok: false, pause, refusal: () => refuseWithAdvice(runState.error) };
  }
  const { place, pools, agent, onlyBlocks } = runState.value;
  const requests = buildPoolRequests(context, pools, validated);
  if (!requests.ok) return { ok: false, pause: undefined, refusal: () => requests };
  let pause: SearchPause<WatchedTicket> | undefined;
  let unmetRequest: PoolRequest | undefined;
  const attachResult = attach(
    {
      files: host.files,
      place,
      attachment: validated.attachment,
      ...validated.names,
      netns: validated.netns,
      onlyBlocks,
      // Make a repeated call return the same addresses. The library can do that safely, because no runtime undoes its
      // calls with a DEL.
      repeat: 'answer',
      newAdd: () => randomBytes(16).toString('hex'),
      wallMs: host.wallMs,
      isAgentRunning: () => isRunning(host, agent),
      isPausing: () => pause !== undefined,
      waitForSpace: (poolRequest, localShortage) => {
        if (earlier.has(poolRequest.pool.name)) return false;
        for (const { held } of listAttachment(host.files, place, validated.attachment)?.claims ??
          [])
          if (held !== undefined) earlier.set(held.pool, held.address);
        unmetRequest = poolRequest.requested === undefined ? poolRequest : undefined;
        pause = budget.pause(place, agent, poolRequest, localShortage);
        return false;
      },
    },
    requests.value.map((poolRequest) => withEarlierChoice(poolRequest, earlier)),
  );
  if (!attachResult.ok) {
    // If another caller or node took the address that an earlier attempt chose, try again without requesting it.
    if (earlier.delete(attachResult.error.pool ?? ''))
      return attemptAllocation(context, validated, budget, earlier);
    const getShortage = () => unmetRequest && budget.shortageOf(place, unmetRequest);
    const buildRefusal = () =>
      explainRefusal(context, place, attachResult.error, requests.value, getShortage());
    return { ok: false, pause, refusal: buildRefusal };
  }
  const allocated = attachResult.value.flatMap(({ address, pool: name }) => {
    const pool = pools.find((each) => each.name === name);
    return pool === undefined ? [] : [{ pool, address }];
  });
  const { stickyName } = validated.names;
  const key = stickyName === undefined ? '' : nameKey(validated.attachment, stickyName);
  const isListed = announceName(host.files, place, key, key === '' ? [] : allocated);
  const value = allocated.map(({ pool, address }) => allocationOf(pool, address));
  return { ok: true, value, isListed: () => isListed() || !isRunning(host, agent) };
}

/** Refusal codes that clear once the agent starts, so waiting may help. */
const retryableCodes: ReadonlySet<string> = new Set(['not-started', 'silent']);

/**
 * Checks that new addresses may be allocated from the run directory, and reads the requested pools and the agent's
 * file.
 */
function readRunState(context: AllocatorContext, { attachment, chains }: ValidatedRequest) {
  const names = chains.flat();
  const { host } = context;
  const opened = openRunDir(context);
  if (!opened.ok) return opened;
  const place = opened.value;
  const agent = readAgent(host, place);
  if (!agent.ok) return agent;
  const usable = usableBlocksOf(host, agent.value);
  if (!usable.ok) return usable;
  const paths = [...wayToAttachment(place, attachment)];
  for (const name of names) paths.push(...wayToBlocks(place, name));
  const pathCheck = checkPlain(host, paths);
  if (!pathCheck.ok) return pathCheck;
  const pools = readPools(host.files, place, names, agent.value);
  if (!pools.ok) return pools;
  return ok({ place, pools: pools.value, agent: agent.value, onlyBlocks: usable.value });
}

/**
 * Builds one request per pool, with its fallback pools and the specific address that the caller wants from it, if any.
 */
function buildPoolRequests(
  context: AllocatorContext,
  openPools: readonly OpenPool[],
  { excluded, ...validated }: ValidatedRequest,
): Result<readonly PoolRequest[], AllocationRefusal> {
  const remainingPools = [...openPools];
  const chainsInZone = chooseInZone(
    validated.chains.map(({ length }) => remainingPools.splice(0, length)),
    validated.requested,
  );
  if (!chainsInZone.ok)
    return refuse(chainsInZone.error.code, `${chainsInZone.error.message}: ${zoneAdvice}`);
  const { chains, requested } = chainsInZone.value;
  const pools = chains.flat();
  const valid = checkFallbackPools(chains);
  if (!valid.ok) return valid;
  const checked = checkRequested(
    pools.map((pool) => poolForRequestedAddress(context, pool)),
    requested,
    excluded,
  );
  if (!checked.ok) return checked;
  const all = pools.map((pool): PoolRequest => {
    const place = checked.value.find((one) => one.pool.name === pool.name);
    if (place === undefined) return { pool, excluded, isFreeOnly: context.isFreeOnly === true };
    return { pool: poolForRequestedAddress(context, pool), excluded, requested: place.address };
  });
  const requests: PoolRequest[] = [];
  for (const { length } of chains) {
    const [first, ...fallbacks] = all.splice(0, length) as [PoolRequest, ...PoolRequest[]];
    requests.push({ ...first, fallbacks });
  }
  return ok(requests);
}

async function explainRefusal(
  { host }: AllocatorContext,
  place: RunPlace,
  refused: AttachRefusal,
  requests: readonly PoolRequest[],
  shortage: string | undefined,
): Promise<RefusedAllocation> {
  const { code, message, pool = '' } = refused;
  switch (code) {
    case 'no-space': {
      if (refused.advice !== undefined) return refuse(code, `${message}: ${refused.advice}`);
      const chains = requests.map(requestChain);
      const noSpaceText =
        noSpaceMessage(host, place, chains, pool, message, shortage) +
        noSpaceNotes(chains, pool, shortage);
      const excluded = requests[0]?.excluded ?? [];
      // Call the pool full only if the request excluded nothing, because excluded addresses may be free.
      if (shortage === 'full' && excluded.length === 0) {
        const hasRanges = chains
          .flat()
          .some((each) => each.pool.name === pool && each.pool.ranges !== undefined);
        return refuse(
          code,
          `${noSpaceText}: release addresses, or ${addAddressesAdvice({ pool, hasRanges })}`,
        );
      }
      const isAgentListening = await isSocketListening(agentSocketPath(place.root));
      const why = whyNoSpace(
        { ...host, isListening: () => isAgentListening },
        place,
        pool,
        excluded,
      );
      return refuse(code, `${noSpaceText}: ${why}`);
    }
    case 'tidied':
      return refuse(code, `${message}: ${rebootAdvice}`);
    case 'held':
      return refuse(code, `${message}: release that first; nothing was changed`);
    default:
      return refuse(code, refused.advice === undefined ? message : `${message}: ${refused.advice}`);
  }
}

/**
 * The addresses, by pool name, that an attempt to allocate from several pools had chosen before one pool made it wait.
 * Unlike the plugin, the library releases them between attempts. The next attempt requests the same addresses, to avoid
 * waiting for their pools again.
 */
type EarlierChoices = Map<string, Address>;

/** Makes a pool request ask for the address that an earlier attempt chose, unless the caller requested an address. */
function withEarlierChoice(poolRequest: PoolRequest, earlier: EarlierChoices): PoolRequest {
  const { fallbacks = [] } = poolRequest;
  const chain = [poolRequest, ...fallbacks];
  if (chain.some(({ requested }) => requested !== undefined)) {
    for (const { pool } of chain) earlier.delete(pool.name);
    return poolRequest;
  }
  const withEarlierAddress = (each: PoolRequest): PoolRequest => {
    const requested = earlier.get(each.pool.name);
    return requested === undefined ? each : { ...each, requested };
  };
  return { ...withEarlierAddress(poolRequest), fallbacks: fallbacks.map(withEarlierAddress) };
}
