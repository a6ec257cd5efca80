/** Runs the survey of foreign machines: before a block opens, and every second. It does nothing while no pool lies on a shared network. */

import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type Address, contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import { warningText } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressHolder } from '../../contract/addresses.ts';
import type { ForeignStatus } from '../../contract/status.ts';
import { isAllocatable } from '../../member/machine/poolAddresses.ts';
import { recordCheckFailure } from '../../member/runtime/failedChecks.ts';
import type { BlockEffect, Task, Tasks } from '../../member/runtime/tasks.ts';
import { type PoolSources, withHostsExcluded } from '../../member/status/localPools.ts';
import { intervalTask, serializeRuns } from '../../member/tasks/schedule.ts';
import { detach } from '../../support/bugs.ts';
import { type ForeignMachines, isMigrating, storeForeignMachines } from '../findings.ts';
import type { Host } from '../host.ts';
import {
  type AddressUsage,
  createContainerMacLookup,
  createSurvey,
  hostNeighbourTable,
  type LanFindings,
  type Machine,
  type PoolLink,
  type Survey,
  sharedLinks,
} from '../lan/index.ts';
import { addressLocation } from '../locations.ts';
import { foreignWarnings } from '../status/foreignWarnings.ts';
import type { KernelWatch } from './watchKernel.ts';

const scanIntervalMs = 1_000;
/**
 * The longest that the LAN survey may delay the opening of a block. It must be less than the 2 s within which the
 * reducer expects a block to open.
 */
const maxBlockOpenDelayMs = 1_000;

type Dependencies = Omit<PoolSources, 'findings'> &
  Pick<
    Host,
    | 'findings'
    | 'poolFiles'
    | 'runDirectory'
    | 'routing'
    | 'state'
    | 'register'
    | 'events'
    | 'failedChecks'
    | 'log'
  >;

/** The other tasks that `watchLan` calls. */
interface TaskDependencies {
  readonly kernel: Pick<KernelWatch, 'check'>;
  readonly telling: Pick<Tasks['statusPublisher'], 'publishSoon'>;
}

/** The task that looks for foreign machines. */
export interface LanWatch extends Task {
  /**
   * Calls `open` after a scan of this host's containers, and of the block's network if that is shared. Never calls it
   * after `stop`.
   */
  openAfterScans(effect: BlockEffect, open: () => void): void;
  /** Call when the networks of this host may have changed. */
  refresh(): void;
  forget(address: string): void;
}

/**
 * Creates the task that looks for foreign machines. It starts before the reducer, so that it checks the first block.
 */
export function watchLan(parts: Dependencies, { kernel, telling }: TaskDependencies): LanWatch {
  const { findings } = parts;
  let links = sharedLinks(parts.pools, findings.localNetwork);
  let isStopped = false;
  const onFindings = ({ machines, proxies }: LanFindings): void => {
    if (isStopped) return;
    const before = findings.foreign;
    const reports = machines.map((machine) => foreignStatus(parts, machine));
    findings.setForeign({ machines, reports, warnings: foreignWarnings(reports, proxies) });
    publishForeignMachines(parts, before, findings.foreign, proxies);
    if (!isDeepStrictEqual(findings.foreign, before)) telling.publishSoon();
  };
  const survey = createLanSurvey(parts, findings.foreign.machines, () => links, onFindings);
  const scan = serializeRuns(async (isFull) => {
    if (!isStopped)
      recordCheckFailure(
        parts,
        'neighbours',
        await survey.scan(isFull).then(() => undefined, String),
      );
  });
  const timer = intervalTask(scanIntervalMs, () => scan(false));
  const isSurveyNeeded = (): boolean =>
    !isStopped &&
    links.length + findings.foreign.machines.length + findings.foreign.warnings.length > 0;
  const refresh = (): void => {
    links = sharedLinks(parts.pools, parts.findings.localNetwork);
    if (isSurveyNeeded()) return timer.start();
    timer.stop();
    parts.failedChecks.delete('neighbours');
  };
  return {
    refresh,
    forget: (text) => survey.forget(text),
    openAfterScans({ type, pool, prefix }, open) {
      const needsLanScan = type === 'publishBlock' && links.some((link) => link.pool === pool);
      if (needsLanScan && parts.options.probeAddresses === 'on')
        survey.probe(pool, prefixOf(prefix));
      const scans = Promise.all([
        kernel.check(true),
        needsLanScan && awaitWithTimeout(parts, scan(true)),
        // Write the route and rules first. Otherwise a crash could leave containers starting in a block without them.
        parts.routing?.prepareBlock(pool),
      ]);
      detach(scans.then(() => isStopped || open()));
    },
    start() {
      parts.events.on('pools', refresh);
      refresh();
      if (isSurveyNeeded()) detach(scan(true));
    },
    stop() {
      isStopped = true;
      parts.events.off('pools', refresh);
      refresh();
    },
  };
}

/** Waits for `scan`, but at most `maxBlockOpenDelayMs`. After a timeout, the status reports that the check was skipped. */
async function awaitWithTimeout(parts: Dependencies, scan: Promise<void>): Promise<void> {
  const isTimedOut = await Promise.race([scan, sleep(maxBlockOpenDelayMs, true, { ref: false })]);
  if (isTimedOut)
    recordCheckFailure(
      parts,
      'neighbours',
      `a block opened after ${maxBlockOpenDelayMs} ms without the result`,
    );
}

function createLanSurvey(
  parts: Dependencies,
  remembered: readonly Machine[],
  links: () => readonly PoolLink[],
  onFindings: (findings: LanFindings) => void,
): Survey {
  const macsOf = createContainerMacLookup();
  const { bootNonce, holdings } = parts.register.estate;
  const isNeverUsedNode = bootNonce === '' && holdings.every(({ use }) => use === 'reserve');
  return createSurvey(
    {
      kernel: hostNeighbourTable,
      links,
      usageLookup: () => createAddressClassifier(parts),
      async macsOf(pool, address) {
        const holder = holderOf(parts, pool, address);
        return holder && macsOf(formatAddress(address), holder);
      },
      nowMs: Date.now,
      sleep,
      onFindings,
    },
    remembered,
    isNeverUsedNode && links().length > 0,
  );
}

function createAddressClassifier(
  parts: Dependencies,
): (pool: string, address: Address) => AddressUsage {
  const { holdings } = parts.shell.state.register.value.estate;
  // Skip space in hold-down. A forgotten member's container may answer there, which the hold-down probe reports.
  const owned = holdings
    .filter(({ use }) => use !== 'resting')
    .map(({ prefix }) => prefixOf(prefix));
  let pools: readonly Pool[] | undefined;
  return (name, address) => {
    if (!owned.some((prefix) => contains(prefix, address))) return 'other';
    pools ??= withHostsExcluded(parts, parts.pools);
    const pool = pools.find((each) => each.name === name);
    if (
      pool === undefined ||
      !isAllocatable(pool, address) ||
      isMigrating(parts.env, name, address)
    )
      return 'other';
    return parts.runDirectory.isAllocated(addressLocation(pool, address)) ? 'allocated' : 'free';
  };
}

function holderOf(parts: Dependencies, name: string, address: Address): AddressHolder | undefined {
  const pool = parts.pools.find((each) => each.name === name);
  return pool && parts.runDirectory.holder(addressLocation(pool, address));
}

/** Reports a change of the foreign machines: first to plugins, then to the database and the log. */
function publishForeignMachines(
  parts: Dependencies,
  before: ForeignMachines,
  current: ForeignMachines,
  proxies: LanFindings['proxies'],
): void {
  const { log } = parts;
  const { machines, reports } = current;
  if (!isDeepStrictEqual(machines, before.machines)) {
    parts.poolFiles.write();
    storeForeignMachines(parts.state, log, machines);
  }
  const known = new Set(before.reports.map(({ address }) => address));
  const added = reports.filter(({ address }) => !known.has(address));
  for (const warning of foreignWarnings(added, proxies))
    if (!before.warnings.some((each) => isDeepStrictEqual(each, warning)))
      log.warn({ code: warning.code }, warningText(warning));
  for (const { address } of reports) known.delete(address);
  for (const address of known)
    log.info({ address }, 'the address is no longer withheld for another machine');
}

function foreignStatus(parts: Dependencies, machine: Machine): ForeignStatus {
  const { text, address, pool, mac, device, seenAtMs } = machine;
  const holder = holderOf(parts, pool, address);
  return {
    address: text,
    pool,
    mac,
    device,
    ...(seenAtMs > 0 ? { lastSeen: new Date(seenAtMs).toISOString() } : {}),
    ...(holder && { container: holder.pod ?? holder.container }),
  };
}
