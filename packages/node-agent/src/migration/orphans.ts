/**
 * Finds orphaned addresses, which show that the old allocator still runs on this node after `hedgerow import`. That
 * happens if the runtime never loaded the rewritten network file. The node holds these addresses and marks its import
 * as unfinished again, so that `hedgerow migration end` refuses.
 */

import { contains, type Prefix, prefixOf } from '@hedgerow/core/address';
import { isFencePending } from '@hedgerow/core/internal/cluster';
import { type FenceStep, stageOf, subtractPrefixes } from '@hedgerow/core/internal/fence';
import type { Host } from '../containers/host.ts';
import { addressesOfHost, scanAddresses } from '../containers/leaks/index.ts';
import { addressLocation } from '../containers/locations.ts';
import type { WatchedHost } from '../containers/watchers.ts';
import { hostPrefix } from '../support/addresses.ts';
import { waitUntil } from '../support/waitUntil.ts';
import { isReservedByRange } from './rangeReserved.ts';

type Dependencies = Pick<Host, 'pools' | 'runDirectory' | 'shell'>;

/** How often this node checks whether the migration has ended. Milliseconds. */
export const tickMs = 200;
/**
 * The pause before a second scan confirms an orphaned address, in milliseconds. A container that is being removed loses
 * its allocation a moment before its interface, so its address briefly looks orphaned.
 */
const rescanDelayMs = 1_500;
/**
 * How long a migration step waits for an earlier fence statement to be stored, in milliseconds. A step that still
 * cannot be taken is left to the next scan.
 */
const storeTimeoutMs = 2_000;

const lastScans = new WeakMap<Dependencies, Promise<unknown>>();

/**
 * Finds and holds orphaned addresses, and returns true if there were any. It searches only if the pool's migration is
 * open and `hedgerow import` has finished on this node.
 */
export function holdOrphans(parts: Dependencies, pool: string): Promise<boolean> {
  // Run one search at a time. A concurrent search would skip the addresses that the first has just held, and report
  // none while this node's import still counts as finished.
  const runScan = (): Promise<boolean> => scanForOrphans(parts, pool);
  const scan = lastScans.get(parts)?.then(runScan, runScan) ?? runScan();
  lastScans.set(parts, scan);
  return scan;
}

async function scanForOrphans(parts: Dependencies, pool: string): Promise<boolean> {
  const firstScanOrphans = await findOrphans(parts, pool, oldAllocatorRange(parts, pool));
  if (firstScanOrphans.length === 0) return false;
  // Keep checking that this node's import still counts as finished. The operator may undo or repeat the import, or end
  // the migration, during the pause.
  const isImported = (): boolean => oldAllocatorRange(parts, pool).length > 0;
  await waitUntil(() => !isImported(), { timeoutMs: rescanDelayMs, intervalMs: tickMs });
  const confirmedOrphans = await findOrphans(parts, pool, firstScanOrphans);
  if (confirmedOrphans.length === 0) return false;
  if (!isImported()) return true;
  await dispatchStep(parts, pool, () => ({ step: 'hold', held: confirmedOrphans }));
  await dispatchStep(parts, pool, () =>
    isImported() ? { step: 'begin', range: confirmedOrphans, isImport: true } : undefined,
  );
  await untilStored(parts);
  return true;
}

/**
 * Holds orphaned addresses once more after a migration has ended. `range` is the old allocator's range on this node.
 */
export async function holdRemainingOrphans(
  parts: Dependencies,
  pool: string,
  range: readonly Prefix[],
): Promise<void> {
  const held = await findOrphans(parts, pool, range);
  if (held.length > 0) await dispatchStep(parts, pool, () => ({ step: 'hold', held }));
}

/**
 * Returns the range from which the old allocator allocated on this node. It is empty unless the pool's migration is
 * open and `hedgerow import` has finished here.
 */
export function oldAllocatorRange(
  { shell: { state } }: Dependencies,
  pool: string,
): readonly Prefix[] {
  const fence = state.fences.get(pool);
  if (fence?.state !== 'open' || stageOf(fence, state.member) !== 'imported') return [];
  const ownRange = fence.statements.get(state.member)?.own ?? [];
  return ownRange.length > 0 ? ownRange : subtractPrefixes(fence.range, fence.othersOwn);
}

/**
 * True while this node's `hedgerow import` is unfinished, or counts as unfinished again because of orphaned addresses.
 */
export function isImporting({ shell: { state } }: Dependencies, pool: string): boolean {
  const fence = state.fences.get(pool);
  return fence?.state === 'open' && stageOf(fence, state.member) === 'importing';
}

/** The orphaned addresses within `range`, in the network namespaces that this agent can inspect. */
async function findOrphans(
  parts: Dependencies,
  name: string,
  range: readonly Prefix[],
): Promise<readonly Prefix[]> {
  const pool = parts.pools.find((each) => each.name === name);
  if (range.length === 0 || pool === undefined) return [];
  const { addresses } = await scanAddresses();
  const { fences, member } = parts.shell.state;
  const held = fences.get(name)?.held.get(member) ?? [];
  const accountedPrefixes = [...held, ...(pool.exclude ?? []).map(prefixOf)];
  const onHost = new Set(addressesOfHost());
  return addresses.flatMap(({ address, text }) => {
    const hasAddress = (prefix: Prefix): boolean => contains(prefix, address);
    if (text === pool.gateway || !range.some(hasAddress) || accountedPrefixes.some(hasAddress))
      return [];
    if (onHost.has(text) && isReservedByRange(pool, address)) return [];
    if (parts.runDirectory.isAllocated(addressLocation(pool, address))) return [];
    return [hostPrefix(address)];
  });
}

/**
 * Waits for any earlier fence statement to be stored, and then passes the migration step that `buildStep` returns to the
 * reducer.
 */
async function dispatchStep(
  parts: Dependencies,
  pool: string,
  buildStep: () => FenceStep | undefined,
): Promise<void> {
  await untilStored(parts);
  const step = buildStep();
  if (step !== undefined) parts.shell.dispatch({ type: 'migration', pool, step });
}

async function untilStored({ shell }: Dependencies): Promise<void> {
  await waitUntil(() => !isFencePending(shell.state), {
    timeoutMs: storeTimeoutMs,
    intervalMs: 20,
  });
}

/** Scans now. Returns what it could not inspect, and the pools whose old allocator may still run. */
export async function scanAllPools(parts: WatchedHost): Promise<[string, string[]]> {
  const pools = [...parts.shell.state.fences.keys()];
  const [{ unseen: inspectionProblem = '' }, ...found] = await Promise.all([
    scanAddresses(),
    ...pools.map((pool) => holdOrphans(parts, pool)),
  ]);
  await parts.watchers.kernel.check();
  // An unfinished import also keeps the migration open, even if this check found no orphaned address. The periodic
  // check may have found one first, and the operator may not have received that fence statement yet.
  const stillMigratingPools = pools.filter((pool, at) => found[at] || isImporting(parts, pool));
  return [inspectionProblem, stillMigratingPools];
}
