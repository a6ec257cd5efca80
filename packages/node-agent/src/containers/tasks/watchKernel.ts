/**
 * Holds the addresses that are live on this host without a claim, and releases them when they are gone.
 *
 * The agent scans the host at its start, at each leak scan, and before a block opens, returns to the reserve or is
 * granted. When `check` resolves, plugins and the reducer have the result. An incomplete scan holds what it saw,
 * releases nothing, and is reported.
 *
 * The agent announces those in the space of other members instead. It looks for them whenever a pool changes too.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Address,
  contains,
  formatPrefix,
  type Prefix,
  prefixOf,
} from '@hedgerow/core/address';
import { blockOf, bookPool } from '@hedgerow/core/internal/book';
import { holderAt, recordPath } from '@hedgerow/core/internal/claims';
import { containing } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import { whyNotAllocatable } from '../../member/machine/poolAddresses.ts';
import { recordCheckFailure } from '../../member/runtime/failedChecks.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import { hostsInPools, type PoolSources } from '../../member/status/localPools.ts';
import { effectiveHeldAddresses } from '../../member/status/unavailable.ts';
import { intervalTask, serializeRuns } from '../../member/tasks/schedule.ts';
import { hostPrefix } from '../../support/addresses.ts';
import { eachInTurns } from '../../support/turns.ts';
import { type HeldAddress, storeHeldAddresses } from '../findings.ts';
import type { Host } from '../host.ts';
import { type AddressScan, describeNamespace, scanAddresses } from '../leaks/index.ts';
import { runLocation } from '../locations.ts';
import { nodeFiles } from '../rundir/index.ts';
import { announceable, findInOtherSpace } from './otherSpace.ts';

/** The interval between scans of the host while any address is held or announced, or a Docker network lacks the driver. */
const scanIntervalMs = 3_000;
/**
 * How long to wait for running plugin calls to finish. A DEL may remove a claim this long before the interface, and an
 * ADD may read the pool's file this long before it allocates. Milliseconds.
 */
const pluginSettleMs = 100;
/**
 * Scans that follow each other closely reuse one reading of the network namespaces, for up to `maxReuseMs`. The
 * reading also expires if it goes unused for `pauseFactor` times as long as it took.
 */
const [pauseFactor, maxReuseMs] = [4, 1_000];
/** The most addresses to hold. Any process with its own network namespace can give itself any number of them. */
const maxHeldAddresses = 1_024;

type Dependencies = Omit<PoolSources, 'findings'> &
  Pick<Host, 'findings' | 'poolFiles' | 'state' | 'bootId' | 'failedChecks' | 'log'>;

/** The state of the task that tracks held addresses. */
interface KernelWatchState {
  isRunning: boolean;
  /** Called when `findings.inOtherSpace` has changed. */
  readonly onOtherSpace: () => void;
}

/** The task that tracks held addresses. */
export interface KernelWatch extends Task {
  /**
   * Looks for live addresses without a claim. With `mayReuse`, it may use a very recent reading of the namespaces.
   */
  check(mayReuse?: boolean): Promise<void>;
  /** Releases a held or announced address on an operator's confirmation. */
  release(address: string): void;
}

/** Creates the task that tracks held addresses. It begins with those that the previous start stored. */
export function watchKernel(parts: Dependencies, onOtherSpace: () => void): KernelWatch {
  const watch: KernelWatchState = { isRunning: false, onOtherSpace };
  /** The held addresses that an operator released. The task ignores them for as long as they stay live. */
  let ignored: readonly string[] = [];
  const cachedRead = withShortCache(scanAddresses);
  const read: ReadAddresses = async (isFresh) => {
    const observed = await cachedRead(isFresh);
    ignored = ignored.filter((each) => observed.addresses.some(({ text }) => text === each));
    return {
      ...observed,
      addresses: observed.addresses.filter(({ text }) => !ignored.includes(text)),
    };
  };
  const scan = serializeRuns(async (isFresh) => {
    try {
      if (watch.isRunning && parts.pools.length > 0)
        await updateHeldAddresses(parts, watch, read, isFresh);
    } catch (error) {
      recordCheckFailure(parts, 'containers', String(error));
    }
  });
  const timer = intervalTask(scanIntervalMs, () => needsRegularScans(parts) && scan(true));
  return {
    check: (mayReuse = false) => scan(!mayReuse),
    release(text) {
      ignored = [...ignored, text];
      const stillHeld = parts.findings.held.filter((each) => each.text !== text);
      publishHeldAddresses(parts, stillHeld);
      const stillLive = parts.findings.inOtherSpace.filter((each) => each.text !== text);
      publishOtherSpace(parts, watch, stillLive);
    },
    start() {
      watch.isRunning = true;
      timer.start();
    },
    stop() {
      watch.isRunning = false;
      timer.stop();
    },
  };
}

/** Docker tells no one when it allocates in a network that lies in a pool and lacks the driver. */
function needsRegularScans({ findings }: Dependencies): boolean {
  const { held, inOtherSpace, warnings } = findings;
  return (
    held.length + inOtherSpace.length > 0 ||
    warnings.some(({ cause }) => cause === 'docker-network' || cause === 'docker-in-range')
  );
}

type ReadAddresses = (isFresh: boolean) => Promise<AddressScan>;

function withShortCache(read: () => Promise<AddressScan>): ReadAddresses {
  let observed: AddressScan | undefined;
  let [lastReadMs, lastUsedMs, tookMs] = [0, 0, 0];
  return async (isFresh) => {
    const nowMs = performance.now();
    const isBurst = nowMs - lastUsedMs < pauseFactor * tookMs && nowMs - lastReadMs < maxReuseMs;
    if (observed === undefined || isFresh || !isBurst) {
      observed = await read();
      lastReadMs = performance.now();
      tookMs = lastReadMs - nowMs;
    }
    lastUsedMs = performance.now();
    return observed;
  };
}

async function updateHeldAddresses(
  parts: Dependencies,
  watch: KernelWatchState,
  read: ReadAddresses,
  isFresh: boolean,
): Promise<void> {
  let observed = await read(isFresh);
  const readAgain = async (): Promise<AddressScan> => {
    await sleep(pluginSettleMs);
    observed = await read(true);
    return observed;
  };
  const confirm = (
    find: typeof findUnclaimedAddresses,
    list: 'held' | 'inOtherSpace',
  ): Promise<readonly HeldAddress[]> =>
    confirmChanges(
      () => parts.findings[list],
      (scan) => find(parts, scan),
      observed,
      readAgain,
    );
  const inOtherSpace = await confirm(findInOtherSpace, 'inOtherSpace');
  const held = await confirm(findUnclaimedAddresses, 'held');
  if (!watch.isRunning) return;
  const announced = announceable(parts, inOtherSpace);
  publishOtherSpace(parts, watch, announced);
  recordCheckFailure(parts, 'containers', observed.unseen);
  const count = held.length + inOtherSpace.length;
  const protectedCount = Math.min(held.length, maxHeldAddresses) + announced.length;
  recordCheckFailure(
    parts,
    'too-many',
    count > protectedCount ? `${count}, of which it holds ${protectedCount}` : undefined,
  );
  const hasGrown = publishHeldAddresses(parts, held.slice(0, maxHeldAddresses));
  while (parts.findings.held.length > 0 && watch.isRunning && !parts.poolFiles.write())
    await sleep(scanIntervalMs);
  if (hasGrown) await sleep(pluginSettleMs);
}

/** Returns the updated list. An address joins or leaves it only if a second reading, after a pause, agrees with the first. */
async function confirmChanges(
  current: () => readonly HeldAddress[],
  find: (scan: AddressScan) => Promise<ReadonlyMap<string, HeldAddress>>,
  observed: AddressScan,
  readAgain: () => Promise<AddressScan>,
): Promise<readonly HeldAddress[]> {
  const first = await find(observed);
  if (first.size === current().length && current().every(({ text }) => first.has(text)))
    return current();
  const second = await find(await readAgain());
  const kept = current().filter(({ text }) => first.has(text) || second.has(text));
  const known = new Set(kept.map(({ text }) => text));
  return [...kept, ...second.values().filter(({ text }) => first.has(text) && !known.has(text))];
}

/** Replaces the addresses in the space of other members, and has any change announced. */
function publishOtherSpace(
  { findings, log }: Dependencies,
  watch: KernelWatchState,
  found: readonly HeldAddress[],
): void {
  const before = new Set(findings.inOtherSpace.map(({ text }) => text));
  const added = found.filter(({ text }) => !before.has(text));
  if (added.length === 0 && found.length === before.size) return;
  findings.setInOtherSpace(found);
  for (const { pool, text, where } of added)
    log.warn(
      { pool, address: text },
      `${text} is live in ${where} without an allocation, so this host asks its owner to withhold it`,
    );
  watch.onOtherSpace();
}

/**
 * Replaces the held addresses, and tells plugins and the reducer before it stores them. Both also learn of any new
 * address of the host itself. Returns true if an address is newly held.
 */
function publishHeldAddresses(parts: Dependencies, held: readonly HeldAddress[]): boolean {
  const { log } = parts;
  const before = parts.findings.held;
  const [oldAddresses, newAddresses] = [before, held].map(
    (list) => new Set(list.map(({ text }) => text)),
  );
  const added = held.filter(({ text }) => !oldAddresses?.has(text));
  const released = before.filter(({ text }) => !newAddresses?.has(text));
  parts.findings.setHeld(held);
  parts.poolFiles.write();
  if (added.length + released.length > 0) storeHeldAddresses(parts.state, log, parts.bootId, held);
  for (const { pool, text, where } of effectiveHeldAddresses(parts.env, added))
    log.warn(
      { pool, address: text },
      `${text} is held: it is live in ${where} without an allocation`,
    );
  for (const { pool, text } of effectiveHeldAddresses(parts.env, released))
    log.info({ pool, address: text }, `${text} is no longer held`);
  return added.length > 0;
}

/**
 * Returns the live addresses in this node's space that have no claim, keyed by address. If some network namespace could
 * not be inspected, the addresses that are already held count as live.
 */
async function findUnclaimedAddresses(
  parts: Dependencies,
  { addresses, unseen }: AddressScan,
): Promise<ReadonlyMap<string, HeldAddress>> {
  const found = new Map<string, HeldAddress>();
  const { pools } = parts;
  let hosts: readonly Prefix[] | undefined;
  const live = addresses.map((each) => ({ ...each, where: describeNamespace(each) }));
  await eachInTurns([...(unseen === undefined ? [] : parts.findings.held), ...live], (each) => {
    const { address, text, where } = each;
    const pool = pools.find(({ prefix }) => contains(prefixOf(prefix), address));
    if (pool === undefined || !needsHold(parts, pool, address)) return;
    hosts ??= hostsAndRouters(parts);
    // Do not hold gateways, hosts or excluded addresses, because they are never allocated. Do hold an address outside
    // the pool's ranges, because an operator may widen the ranges at any time.
    if (hosts.some((host) => contains(host, address))) return;
    if ((whyNotAllocatable(pool, address) ?? 'outside-range') === 'outside-range')
      found.set(text, { pool: pool.name, address, text, where });
  });
  return found;
}

/** Omits this node's own announcement. That also lists live addresses, which it must hold once their space is its own. */
function hostsAndRouters(parts: Dependencies): readonly Prefix[] {
  const { findings, env, shell } = parts;
  findings.readAddresses();
  const members = hostsInPools(parts).filter(
    ([member]) => member !== shell.state.member && env.replica.admissions.isAdmitted(member),
  );
  return [
    ...[...findings.addresses, ...findings.localNetwork.routers].map(hostPrefix),
    ...members.flatMap(([, , prefixes]) => prefixes),
  ];
}

function needsHold(parts: Dependencies, pool: Pool, address: Address): boolean {
  const block = blockOf(bookPool(pool), address);
  const holding = containing(parts.shell.state.register.value.estate.holdings, pool.name, block);
  // An address in a handover needs no hold, because its VM is meant to run on both nodes.
  if (holding === undefined || holding.promisedTo !== undefined) return false;
  // If a block is in the reserve and marked as lost, hold its live addresses even if they have claims. An earlier
  // member on this machine left those claims, and they would not prevent a grant of the block.
  const { phase } = parts.shell.state.blocks.get(`${pool.name} ${formatPrefix(block)}`) ?? {};
  if (holding.use === 'reserve' && phase === 'lost') return true;
  const place = runLocation(parts);
  const holder = holderAt(nodeFiles, place, { pool: pool.name, block, address });
  if (holder === undefined) return true;
  // Hold the address if the claim's record file is missing, because the next sweep releases such an allocation.
  return typeof nodeFiles.lstat(recordPath(place, holder.attachment, holder.claim)) === 'string';
}
