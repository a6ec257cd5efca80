/** The operations for durable allocations. `containers/rundir/durable.ts` explains the order of their steps. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { contains, formatAddress, parseAddress, prefixOf } from '@hedgerow/core/address';
import { bookPool } from '@hedgerow/core/internal/book';
import {
  addressOf,
  buildBinding,
  defaultWaitMs,
  durableId,
  locateBinding,
} from '@hedgerow/core/internal/claims';
import { hasConfirmedQuorum, maxHoldings, mayChangeDurable } from '@hedgerow/core/internal/cluster';
import {
  type DurableBinding,
  durableKey,
  estateWeight,
  maxDurableAddresses,
} from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import { allocationOf } from '../../contract/allocationOf.ts';
import type {
  DurableAllocation,
  DurableMethods,
  DurableRequest,
  DurableSelector,
} from '../../contract/durable.ts';
import { durableRequestSchemas, durableSelectorSchemas } from '../../contract/requestSchemas.ts';
import { refuseStopped } from '../../member/operations/guard.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { checkHolderName, nameToLabel } from '../../support/holderNames.ts';
import { checkStrictOptions } from '../../support/options.ts';
import { eachInTurns } from '../../support/turns.ts';
import { addressLocation } from '../locations.ts';
import type { DurableAddresses } from '../rundir/durable.ts';
import { type ClaimDeps, claimAddress } from './claim.ts';
import type { RestoreCheck } from './restore.ts';
import type { DurableTask } from './task.ts';

type Dependencies = ClaimDeps &
  Pick<Parts, 'departures' | 'env' | 'shell'> & {
    readonly durable: DurableAddresses;
    readonly restore: RestoreCheck;
    /** The pools of the host's containers. */
    readonly pools: readonly Pool[];
  };

type DurableOutcome = Promise<Result<readonly DurableAllocation[]>>;

/** The context of one durable operation. `waitUntil` waits for a condition, and resolves to false on a timeout. */
interface CallContext {
  readonly parts: Dependencies;
  readonly task: DurableTask;
  readonly signal: AbortSignal;
  waitUntil(condition: () => boolean, minWaitMs?: number): Promise<boolean>;
}

/** A name's allocation in one pool. */
interface NameInPool {
  readonly id: string;
  readonly key: string;
  readonly pool: Pool;
  readonly requested: readonly string[];
}

const notReadyMessage =
  'This host has not confirmed what it owns, or cannot reach a quorum of its guardians. Nothing was changed. "hedgerow status" shows why.';
const leavingMessage =
  'This host is leaving the cluster. Use another host; the list of addresses on all hosts shows which one has inherited a name.';
const unconfirmedMessage =
  'The change is not stored yet, and may still take effect. Repeat the request; "hedgerow status" shows what this host waits for.';

/** Creates the agent's methods for durable allocations. */
export function durableMethods(
  parts: Dependencies,
  task: DurableTask,
  stopSignal: AbortSignal,
): DurableMethods {
  async function run(
    work: (call: CallContext) => DurableOutcome,
    {
      waitMs = defaultWaitMs,
      signal: callerSignal = stopSignal,
    }: Pick<DurableRequest, 'waitMs'> & Pick<DurableSelector, 'signal'> = {},
  ): DurableOutcome {
    if (waitMs < 0) return refuse('bad-option', `\`waitMs\` must be 0 or more, not ${waitMs}.`);
    const signal = AbortSignal.any([callerSignal, stopSignal]);
    const waitUntil: CallContext['waitUntil'] = (condition, minWaitMs = 0) =>
      task.until(condition, Math.max(waitMs, minWaitMs), signal);
    const outcome = await work({ parts, task, signal, waitUntil });
    if (outcome.ok || !signal.aborted) return outcome;
    if (stopSignal.aborted) return refuseStopped();
    return outcome.error.code === 'not-ready'
      ? refuse('aborted', 'The caller stopped waiting; nothing was allocated.')
      : outcome;
  }
  return {
    async allocateDurable(request) {
      const optionsCheck = checkStrictOptions(request, durableRequestSchemas);
      if (!optionsCheck.ok) return optionsCheck;
      // Without `waitMs`, retry as long as the node makes progress, which any write of its register shows.
      for (let retriesLeft = request.waitMs === undefined ? 11 : 0; ; retriesLeft -= 1) {
        const { blocks } = parts.durable;
        const outcome = await run((call) => allocate(call, request), request);
        const isLastAttempt =
          retriesLeft === 0 || request.signal?.aborted || parts.durable.blocks === blocks;
        if (outcome.ok || isLastAttempt || !/unconfirmed|no-space/.test(outcome.error.code))
          return outcome;
      }
    },
    async releaseDurable(selector) {
      const optionsCheck = checkStrictOptions(selector, durableSelectorSchemas);
      return optionsCheck.ok ? run((call) => release(call, selector), selector) : optionsCheck;
    },
    listDurable: () => run(list),
    async findDurable(query = {}) {
      const all = await run((call) => list(call, query.name), query);
      if (!all.ok) return all;
      // Also match by the key of the binding, because an heir may have inherited that key without the name.
      const key = query.name === undefined ? '' : durableKey(query.name);
      const hasKey = (pool: string, address: string): boolean =>
        parts.durable.bindingsForName({ key, pool }).map(addressOf).includes(address);
      const allocations = all.value.filter(
        ({ name, pool, address }) =>
          (name === (query.name ?? name) || (name === undefined && hasKey(pool, address))) &&
          address === (query.address ?? address) &&
          (query.pools?.includes(pool) ?? true),
      );
      return ok({ allocations, stale: false });
    },
  };
}

async function allocate(call: CallContext, request: DurableRequest): DurableOutcome {
  const { parts } = call;
  const { durable, shell } = parts;
  const checked = parseNamesInPools(parts, request);
  if (!checked.ok) return checked;
  const namesInPools = checked.value.map((slot) => withChosenBinding(parts, slot));
  const ids = namesInPools.map(({ id }) => id);
  const canProceed = (): boolean =>
    ids.every((id) => durable.bound.has(id)) || hasConfirmedQuorum(shell.state);
  return runExclusively(call, ids, canProceed, async () => {
    const storeNameResult = durable.storeName(ids, request.name);
    if (!storeNameResult.ok && !ids.every((id) => durable.bound.has(id))) return storeNameResult;
    const claimResult = await claimMissingAddresses(call, namesInPools, request);
    if (!claimResult.ok) return claimResult;
    for (const binding of claimResult.value) durable.queueChange('bindDurable', binding);
    if (request.adopt) forgetForeignMachines(call, namesInPools);
    if (!(await untilStored(call, ids))) return refuse('unconfirmed', unconfirmedMessage);
    const bindings = ids.flatMap((id) => durable.bound.get(id) ?? []);
    if (bindings.length < ids.length || !mayChangeDurable(shell.state))
      return refuse('unconfirmed', unconfirmedMessage);
    // Check the requested addresses again. While this call waited, the node may have inherited a different address for
    // the same name from a departed member.
    const otherAddressCheck = namesInPools
      .map((slot) => checkNoOtherAddress(parts, slot, request.name))
      .find((each) => !each.ok);
    if (otherAddressCheck?.ok === false) return otherAddressCheck;
    if (ids.every((id) => durable.reconcile(id)))
      return ok(bindings.flatMap((each) => toAllocations(parts, each)));
    return refuse(
      'taken',
      `An address of ${JSON.stringify(request.name)} cannot be claimed: a container got it while this host was offline, or the run directory is not writable. See "hedgerow addr ls", or release the name and allocate it again.`,
    );
  });
}

/** Stops treating adopted devices as foreign machines, which would raise the alarm for a duplicate address. */
function forgetForeignMachines(
  { parts: { host } }: CallContext,
  slots: readonly NameInPool[],
): void {
  for (const { text } of host?.findings.foreign.machines ?? [])
    if (slots.some(({ requested }) => requested.includes(text))) host?.watchers.lan.forget(text);
}

/** Runs `work` once the register is confirmed, and no other call or write concerns these allocations. */
async function runExclusively(
  { parts, task, waitUntil }: CallContext,
  ids: readonly string[],
  isPossible: () => boolean,
  work: () => DurableOutcome,
): DurableOutcome {
  const { durable, shell } = parts;
  const isBusy = (): boolean =>
    ids.some((id) => durable.claimingIds.has(id) || durable.pending.has(id));
  const tryLock = (): boolean => {
    if (!mayChangeDurable(shell.state) || isBusy() || !isPossible()) return false;
    for (const id of ids) durable.claimingIds.add(id);
    return true;
  };
  if (!(await waitUntil(tryLock)))
    return isBusy()
      ? refuse('unconfirmed', unconfirmedMessage)
      : refuse('not-ready', notReadyMessage);
  try {
    // Refuse the call once this node has begun to leave. An heir may already have its durable names, so this node can
    // neither confirm nor release them.
    if (parts.departures.leaveState !== 'no') return refuse('leaving', leavingMessage);
    return await work();
  } finally {
    for (const id of ids) {
      durable.claimingIds.delete(id);
      durable.recheck(id);
    }
    task.check();
  }
}

function untilStored({ parts, waitUntil }: CallContext, ids: readonly string[]): Promise<boolean> {
  return waitUntil(() => !ids.some((id) => parts.durable.pending.has(id)), defaultWaitMs);
}

function parseNamesInPools(
  parts: Dependencies,
  { name, pools, requested = [] }: DurableRequest,
): Result<readonly NameInPool[]> {
  const checked = checkHolderName(name);
  if (!checked.ok) return checked;
  if (pools.length === 0 || new Set(pools).size < pools.length)
    return refuse('bad-option', 'Name at least one pool, and each only once.');
  const key = durableKey(name);
  const availablePoolsText = `Available pools: ${parts.pools.map((pool) => pool.name).join(', ')}.`;
  const slots = [];
  for (const each of pools) {
    const pool = parts.pools.find((one) => one.name === each);
    if (!pool)
      return refuse('unknown-pool', `There is no pool ${nameToLabel(each)}. ${availablePoolsText}`);
    const id = durableId({ key, pool: each });
    const storedName = parts.durable.names.get(id) ?? name;
    if (storedName !== name)
      return refuse(
        'bad-name',
        `The name has the same hash as ${JSON.stringify(storedName)}. Use another name.`,
      );
    slots.push({ id, key, pool, requested: [] as string[] });
  }
  for (const text of requested) {
    const address = parseAddress(text.replace(/\/\d+$/, ''));
    if (!address.ok) return refuse('bad-request', address.error.message);
    const nameInPool = slots.find(({ pool }) => contains(prefixOf(pool.prefix), address.value));
    if (nameInPool === undefined)
      return refuse('outside', `${text} is not in pool ${pools.join(' or ')}.`);
    nameInPool.requested.push(formatAddress(address.value));
  }
  return ok(slots);
}

/**
 * Selects which of a name's bindings in one pool the request refers to: the one with the requested address, or else the
 * first. A name has several only after an inheritance.
 */
function withChosenBinding({ durable }: Dependencies, slot: NameInPool): NameInPool {
  const all = durable.bindingsForName({ key: slot.key, pool: slot.pool.name });
  const chosenBinding = all.find((each) => slot.requested.includes(addressOf(each))) ?? all[0];
  return chosenBinding ? { ...slot, id: durableId(chosenBinding), key: chosenBinding.key } : slot;
}

/** Refuses with `held` if the durable name already has an address in the pool, and a different one is requested. */
function checkNoOtherAddress(
  { durable }: Dependencies,
  { id, pool, requested }: NameInPool,
  name: string,
): Result<void> {
  const bound = durable.bound.get(id);
  if (!bound || requested.every((each) => each === addressOf(bound))) return ok(undefined);
  return refuse(
    'held',
    `${JSON.stringify(name)} already has ${addressOf(bound)} in pool ${pool.name}. Release it first; nothing was changed.`,
  );
}

/**
 * Claims an address in each requested pool in which the name has none. Call it inside `runExclusively`, whose final
 * recheck drops those claims after a refusal.
 */
async function claimMissingAddresses(
  { parts, signal }: CallContext,
  slots: readonly NameInPool[],
  request: DurableRequest,
): Promise<Result<readonly DurableBinding[]>> {
  const { name } = request;
  const claimed: DurableBinding[] = [];
  for (const slot of slots) {
    const { id, key, pool, requested } = slot;
    const heldCheck = checkNoOtherAddress(parts, slot, name);
    if (!heldCheck.ok) return heldCheck;
    if (parts.durable.bound.has(id)) continue;
    // The slot is outdated if the name gained or lost an inherited address while this call waited.
    if (key !== durableKey(name) || withChosenBinding(parts, slot).id !== id)
      return refuse('unconfirmed', unconfirmedMessage);
    const choiceCheck = requested.length === 0 ? parts.restore.checkChoice() : ok(undefined);
    if (!choiceCheck.ok) return choiceCheck;
    const capacityCheck = checkCapacity(parts, 1);
    if (!capacityCheck.ok) return capacityCheck;
    parts.durable.reconcile(id);
    const address = await claimAddress(parts, id, pool, { ...request, requested, signal });
    if (!address.ok) return address;
    claimed.push(buildBinding(key, addressLocation(pool, address.value)));
  }
  // Check again, because other allocations or a `leave` may have begun while this call waited.
  const allowed = claimed.length === 0 ? ok(undefined) : checkCapacity(parts, claimed.length);
  return allowed.ok ? ok(claimed) : allowed;
}

function checkCapacity(parts: Dependencies, extraCount: number): Result<void> {
  const { durable, shell, departures } = parts;
  if (departures.leaveState !== 'no')
    return refuse('leaving', 'This host is leaving the cluster. Allocate on another host.');
  const count = durable.bound.size + durable.pending.size;
  if (
    count + extraCount > maxDurableAddresses ||
    estateWeight(shell.state.register.value.estate) >= maxHoldings
  )
    return refuse(
      'limit',
      `This host has reached its limit, with ${count} durable addresses. Release some, or allocate on another host.`,
    );
  return ok(undefined);
}

async function release(
  call: CallContext,
  { name, pools: poolNames, address }: DurableSelector,
): DurableOutcome {
  const { parts } = call;
  const { durable, shell } = parts;
  if (name === undefined && address === undefined)
    return refuse('bad-option', 'Specify the name or the address to release.');
  const pools = poolNames ?? parts.pools.map((each) => each.name);
  const parsed = address === undefined ? undefined : parseAddress(address);
  if (parsed?.ok === false) return refuse('bad-request', parsed.error.message);
  const slots = parseNamesInPools(parts, { name: name ?? 'any', pools });
  if (!slots.ok) return slots;
  if (!(await call.waitUntil(() => mayChangeDurable(shell.state))))
    return refuse('not-ready', notReadyMessage);
  const text = parsed && formatAddress(parsed.value);
  const matches = (each: DurableBinding): boolean =>
    pools.includes(each.pool) && (text === undefined || addressOf(each) === text);
  const ids = name
    ? slots.value.flatMap(({ id, key, pool }) => [
        ...new Set([id, ...durable.bindingsForName({ key, pool: pool.name }).map(durableId)]),
      ])
    : [...durable.bound.values()].filter(matches).map(durableId);
  const canProceed = (): boolean => hasConfirmedQuorum(shell.state);
  return runExclusively(call, ids, canProceed, async () => {
    const bindings = ids.flatMap((id) => durable.bound.get(id) ?? []).filter(matches);
    const released = bindings.flatMap((each) => toAllocations(parts, each));
    for (const binding of bindings) durable.queueChange('unbindDurable', binding);
    if (!(await untilStored(call, ids))) return refuse('unconfirmed', unconfirmedMessage);
    for (const binding of bindings) durable.reconcile(durableId(binding));
    return ok(released);
  });
}

/** Lists all allocations, or those of one name. */
async function list({ parts, waitUntil }: CallContext, name?: string): DurableOutcome {
  const areBindingsKnown = (): boolean =>
    mayChangeDurable(parts.shell.state) && !parts.durable.isRecovering;
  if (!(await waitUntil(areBindingsKnown))) return refuse('not-ready', notReadyMessage);
  const all: DurableAllocation[] = [];
  const { bound, names } = parts.durable;
  const ids = [...bound.keys()].filter((id) => name === undefined || names.get(id) === name);
  await eachInTurns(
    ids.flatMap((id) => bound.get(id) ?? []),
    (each) => all.push(...toAllocations(parts, each)),
  );
  return ok(all);
}

function toAllocations(
  { env, durable }: Dependencies,
  binding: DurableBinding,
): readonly DurableAllocation[] {
  const pool = env.replica.pools.current.get(binding.pool);
  if (pool === undefined) return [];
  const name = durable.names.get(durableId(binding));
  return [
    {
      ...(name !== undefined && { name }),
      ...allocationOf({ ...bookPool(pool), restMs: 0 }, locateBinding(binding).address),
    },
  ];
}
