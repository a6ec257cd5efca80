/** Watches the networks of this host: removes old routes, warns of conflicts with pools, and keeps the pool files current. */

import { existsSync } from 'node:fs';
import { isLargeCluster } from '@hedgerow/core/cluster';
import type { MemberBody } from '@hedgerow/core/entries';
import {
  type Condition,
  diagnosticKey,
  warning,
  warningText,
} from '@hedgerow/core/internal/diagnostics';
import { isInForce } from '@hedgerow/core/internal/fence';
import { isVmLauncher } from '@hedgerow/core/internal/podNames';
import type { NamedClaim } from '../../host/leaks/claimList.ts';
import { announcedInPool } from '../../host/machine/poolAddresses.ts';
import {
  createPresence,
  hostRoutes,
  isBlockBridge,
  isPodBridge,
  matchesOwnership,
  neighbourhood,
  orphanedRouteWarnings,
  overlapWarnings,
  withDriverBridges,
} from '../../host/network/index.ts';
import { noBootId, openBlockCheck } from '../../rundir/index.ts';
import { databasePath } from '../../store/index.ts';
import { detach } from '../../support/bugs.ts';
import { noteBlind } from '../runtime/findings.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { sharedWithHosts } from '../status/duplicates.ts';
import { vmWarnings } from '../status/warnings.ts';
import { every } from './schedule.ts';

/** The interval between scans. Networks, and agents of other clusters, can appear while this agent runs. */
const scanIntervalMs = 60_000;

/** Changes of members within this time are handled together. */
const soonMs = 100;

type Needs = Pick<
  Parts,
  | 'blind'
  | 'bootId'
  | 'env'
  | 'events'
  | 'findings'
  | 'log'
  | 'options'
  | 'poolFiles'
  | 'pools'
  | 'reports'
  | 'routes'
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
  /** Removes the routes of an earlier start, and returns their number. */
  endRouting(): Promise<number>;
}

/**
 * Inspects the host at the start, when pools or networks change, and periodically. New announcements are compared with
 * the last result, because an inspection starts several programs and a large cluster's members change constantly.
 */
export function watchHost(parts: Needs, hooks: Hooks): Tasks['host'] {
  const { reports } = parts;
  let isRunning = false;
  const presence = createPresence();
  let isScanning = false;
  let ofHost: readonly Condition[] = [];
  let claims: readonly NamedClaim[] = [];
  let soon: NodeJS.Timeout | undefined;
  const updateReports = (): void => {
    soon = undefined;
    parts.poolFiles.write();
    const before = reports.duplicates;
    reports.duplicates = sharedWithHosts(parts);
    if (before.length + reports.duplicates.length > 0) hooks.onDuplicates();
    const ofVms = vmWarnings(parts.pools, claims);
    warn(parts, [...lostState(parts), ...ofHost, ...ofVms]);
  };
  const scanNow = async (): Promise<void> => {
    presence.show(parts.pools);
    if (isScanning) return;
    isScanning = true;
    ofHost = (await scanNetworks(parts)) ?? ofHost;
    claims = (await parts.runDirectory.claims()).filter(({ pod = '' }) => isVmLauncher(pod));
    isScanning = false;
    hooks.onScan();
    updateReports();
  };
  // Batch the changes: many nodes can join at once, and a Byzantine member could announce itself constantly.
  const scheduleUpdate = (members: readonly MemberBody[]): void => {
    if (mayKeepBack(parts, members)) soon ??= setTimeout(updateReports, soonMs).unref();
  };
  const timer = every(scanIntervalMs, scanNow);
  return {
    check: () => isRunning && scanNow(),
    start() {
      if (parts.routes === undefined && parts.pools.length > 0) detach(removeLeft(parts, hooks));
      detach(scanNow());
      isRunning = true;
      parts.events.on('pools', scanNow);
      parts.events.on('members', scheduleUpdate);
      timer.start();
    },
    stop() {
      parts.events.off('pools', scanNow);
      parts.events.off('members', scheduleUpdate);
      clearTimeout(soon);
      isRunning = false;
      timer.stop();
      presence.stop();
    },
  };
}

/**
 * True if these announcements require the withheld addresses to be computed again. That reads all members, so a large
 * cluster does it only for an announced address inside a pool. An address that a host has dropped then becomes usable
 * at the next periodic scan.
 */
function mayKeepBack({ shell, pools }: Needs, members: readonly MemberBody[]): boolean {
  if (!isLargeCluster(shell.state)) return true;
  return members.some((body) => pools.some((pool) => announcedInPool(pool, body).length > 0));
}

/** Warns if the database file was deleted. The open database keeps working, but the next start would find nothing. */
function lostState({ options: { stateDir } }: Needs): readonly Condition[] {
  const path = databasePath(stateDir);
  if (existsSync(path)) return [];
  return [warning('state-removed', 'database', { path })];
}

async function removeLeft({ log }: Needs, { endRouting }: Hooks): Promise<void> {
  try {
    const routes = await endRouting();
    if (routes > 0) log.info({ routes }, 'removed the routes that an earlier start had written');
  } catch (error) {
    log.debug({ problem: String(error) }, 'cannot list the routes of an earlier start');
  }
}

/** Inspects this host's networks, and returns warnings of conflicts with the pools. Undefined if that fails. */
async function scanNetworks(parts: Needs): Promise<readonly Condition[] | undefined> {
  if (parts.bootId === noBootId) return [];
  try {
    const near = await neighbourhood(parts.findings.near.tunnel);
    const routes = (await hostRoutes()).filter(
      (route) => !matchesOwnership(route, parts.pools, parts.env.replica),
    );
    parts.findings.setNear(near);
    noteBlind(parts, 'networks', undefined);
    const { pools } = parts;
    const isOpen = openBlockCheck(parts.options.runDir, parts.bootId);
    const networks = withDriverBridges(near.networks, parts.options.stateDir).filter(
      (network) =>
        !pools.some((pool) => isPodBridge(network, pool) || isBlockBridge(network, pool, isOpen)),
    );
    const fences = [...(parts.shell.state.fences ?? [])];
    const migrating = fences.flatMap(([pool, fence]) => (isInForce(fence) ? [pool] : []));
    const migrated = fences.flatMap(([pool, { state }]) => (state === 'ended' ? [pool] : []));
    return [
      ...overlapWarnings(pools, { ...near, networks }, routes, migrating, migrated),
      ...(await orphanedRouteWarnings(pools)),
    ];
  } catch (error) {
    if (parts.pools.length > 0) noteBlind(parts, 'networks', (error as Error).message);
    return undefined;
  }
}

/** Replaces the warnings that `status` shows, and logs the new ones. */
function warn({ reports, log }: Needs, found: readonly Condition[]): void {
  const before = new Set(reports.hostWarnings.map(diagnosticKey));
  for (const each of found)
    if (!before.has(diagnosticKey(each))) log.warn({ code: each.code }, warningText(each));
  reports.hostWarnings = found;
}
