/** Watches the networks of this host: warns of conflicts with pools, and keeps the pool files current. */

import { isVmLauncher } from '@hedgerow/core/internal/claims';
import { isLargeCluster } from '@hedgerow/core/internal/cluster';
import { type Condition, diagnosticKey, warningText } from '@hedgerow/core/internal/diagnostics';
import type { MemberBody } from '@hedgerow/core/internal/entries';
import { isFenceInForce } from '@hedgerow/core/internal/fence';
import { announcedAddressesInPool } from '../../member/machine/poolAddresses.ts';
import { recordCheckFailure } from '../../member/runtime/failedChecks.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import { lostStateWarnings } from '../../member/status/warnings.ts';
import { intervalTask } from '../../member/tasks/schedule.ts';
import { detach } from '../../support/bugs.ts';
import type { Host } from '../host.ts';
import type { ClaimWithNetns } from '../leaks/claimList.ts';
import { withDriverBridges } from '../networks/bridges.ts';
import { readLocalNetwork } from '../networks/localNetwork.ts';
import { hostRoutes } from '../networks/networks.ts';
import { orphanedRouteWarnings } from '../networks/orphanedRoutes.ts';
import {
  foreignNetworks,
  matchesOwnership,
  overlapWarnings,
  withCalicoRoutes,
} from '../networks/overlaps.ts';
import { createPresenceSockets } from '../networks/presence.ts';
import { createOpenBlockCheck } from '../rundir/index.ts';
import { hostConflictAlarms } from '../status/duplicates.ts';
import { vmWarnings } from '../status/vmWarnings.ts';

/** The interval between scans. Networks, and agents of other clusters, can appear while this agent runs. */
const scanIntervalMs = 60_000;

/** Changes of members within this time are handled together. */
const debounceMs = 100;

type Dependencies = Pick<
  Host,
  | 'failedChecks'
  | 'bootId'
  | 'env'
  | 'events'
  | 'findings'
  | 'log'
  | 'options'
  | 'poolFiles'
  | 'pools'
  | 'routing'
  | 'runDirectory'
  | 'shell'
  | 'state'
>;

/** The callbacks through which `watchHost` reaches the rest of the agent. */
interface Hooks {
  /** Called when the networks of this host may have changed. */
  onScan(): void;
  /** Called when the alarm `duplicate` may have changed. */
  onDuplicates(): void;
}

/** The task that watches this host's networks. */
export interface NetworkWatch extends Task {
  /** Inspects this host's networks now, if the task is running. */
  check(): void;
}

/**
 * Inspects the host at the start, when pools or networks change, and periodically. New announcements are compared with
 * the last result, because an inspection starts several programs and a large cluster's members change constantly.
 */
export function watchHost(parts: Dependencies, hooks: Hooks): NetworkWatch {
  const { findings } = parts;
  let isRunning = false;
  const presenceSockets = createPresenceSockets();
  let isScanning = false;
  let hostWarnings: readonly Condition[] = [];
  let claims: readonly ClaimWithNetns[] = [];
  let debounceTimer: NodeJS.Timeout | undefined;
  const updateReports = (): void => {
    debounceTimer = undefined;
    parts.poolFiles.write();
    const before = findings.hostConflicts;
    findings.setHostConflicts(hostConflictAlarms(parts));
    if (before.length + findings.hostConflicts.length > 0) hooks.onDuplicates();
    const vmNotices = vmWarnings(parts.pools, claims);
    setWarnings(parts, [...lostStateWarnings(parts), ...hostWarnings, ...vmNotices]);
  };
  const scanNow = async (): Promise<void> => {
    presenceSockets.advertise(parts.pools);
    if (isScanning) return;
    isScanning = true;
    hostWarnings = (await scanNetworks(parts)) ?? hostWarnings;
    claims = (await parts.runDirectory.claims()).filter(({ pod = '' }) => isVmLauncher(pod));
    isScanning = false;
    hooks.onScan();
    updateReports();
  };
  // Batch the changes: many nodes can join at once, and a Byzantine member could announce itself constantly.
  const scheduleUpdate = (members: readonly MemberBody[]): void => {
    if (affectsWithheldAddresses(parts, members))
      debounceTimer ??= setTimeout(updateReports, debounceMs).unref();
  };
  const timer = intervalTask(scanIntervalMs, scanNow);
  return {
    check: () => isRunning && scanNow(),
    start() {
      detach(scanNow());
      isRunning = true;
      parts.events.on('pools', scanNow);
      parts.events.on('members', scheduleUpdate);
      timer.start();
    },
    stop() {
      parts.events.off('pools', scanNow);
      parts.events.off('members', scheduleUpdate);
      clearTimeout(debounceTimer);
      isRunning = false;
      timer.stop();
      presenceSockets.stop();
    },
  };
}

/**
 * True if these announcements require the withheld addresses to be computed again. That reads all members, so a large
 * cluster does it only for an announced address inside a pool. An address that a host has dropped then becomes usable
 * at the next periodic scan.
 */
function affectsWithheldAddresses(
  { shell, pools }: Dependencies,
  members: readonly MemberBody[],
): boolean {
  if (!isLargeCluster(shell.state)) return true;
  return members.some((body) =>
    pools.some((pool) => announcedAddressesInPool(pool, body).length > 0),
  );
}

/** Inspects this host's networks, and returns warnings of conflicts with the pools. Undefined if that fails. */
async function scanNetworks(parts: Dependencies): Promise<readonly Condition[] | undefined> {
  try {
    const localNetwork = await readLocalNetwork(parts.findings.localNetwork.tunnel);
    const routes = (await hostRoutes()).filter(
      (route) => !matchesOwnership(route, parts.pools, parts.env.replica),
    );
    parts.findings.setLocalNetwork(localNetwork);
    recordCheckFailure(parts, 'networks', undefined);
    const { pools } = parts;
    // A leaving host closes its ranges, but their bridges are still its own.
    const isOpen = parts.shell.state.isLeaving
      ? () => true
      : createOpenBlockCheck(parts.options.runDir, parts.bootId);
    const fences = [...parts.shell.state.fences];
    const migratingPools = fences.flatMap(([pool, fence]) => (isFenceInForce(fence) ? [pool] : []));
    const migratedPools = fences.flatMap(([pool, { state }]) => (state === 'ended' ? [pool] : []));
    const networks = foreignNetworks(
      withDriverBridges(localNetwork.networks, parts.options.stateDir),
      pools,
      isOpen,
      migratedPools,
    );
    return [
      ...overlapWarnings(
        pools,
        { ...localNetwork, networks },
        parts.routing?.writesRoutes ? withCalicoRoutes(routes) : routes,
        migratingPools,
        migratedPools,
      ),
      ...(await orphanedRouteWarnings(pools)),
    ];
  } catch (error) {
    if (parts.pools.length > 0) recordCheckFailure(parts, 'networks', (error as Error).message);
    return undefined;
  }
}

/** Replaces the warnings that `status` shows, and logs the new ones. */
function setWarnings({ findings, log }: Dependencies, found: readonly Condition[]): void {
  const before = new Set(findings.warnings.map(diagnosticKey));
  for (const each of found)
    if (!before.has(diagnosticKey(each))) log.warn({ code: each.code }, warningText(each));
  findings.setWarnings(found);
}
