/**
 * The simulator's main preset. Default features are always on, and other features and faults are drawn independently.
 */

import type { Tuning } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import { createYjsReplica, yjsEncoding } from '@hedgerow/core/internal/replica';
import {
  type Action,
  action,
  allCheckers,
  type ClusterOptions,
  type FaultEvent,
  type FaultName,
  type Faults,
  faultNames,
  faultTable,
  type Preset,
  Random,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { claimsRunDir } from './claimsRunDir.ts';
import {
  cordonGuardiansChecker,
  drainsCompleteChecker,
  openBlocksKeptChecker,
} from './drains/checkers.ts';
import { drainActions, drainEvents } from './drains/events.ts';
import { durableActions, durableNamesWorkload, removeDurableHolder } from './durable.ts';
import {
  ephemeralActions,
  ephemeralBatch,
  hasController,
  hasEphemeralMembers,
} from './ephemeral.ts';
import { forgetAfterEvent } from './forgetAfter.ts';
import { drawsHostRanges, namedRangeActions, nameRange } from './hostRanges.ts';
import { devicePool } from './nameLog/pool.ts';
import { nameLogLivenessChecker, nameLogWorkload } from './nameLog/workload.ts';
import { bootForgottenNode } from './pins.ts';
import { cyclePool, poolCycleActions, removesPools } from './poolRemovals.ts';
import { forgetRunningNode, probedBlocksChecker, shortHoldDownMs } from './probes.ts';
import {
  appliesToPeers,
  drawRangeOptions,
  drawSmallReinstall,
  hasRanges,
  hasSmallReinstall,
} from './ranges.ts';
import { requestActions, requestAddress } from './requests.ts';
import { returnDuringForget, returnDuringForgetActions } from './returnDuringForget.ts';
import { slowHardware, slowHardwareActions } from './slowHardware.ts';
import { acceptLossAtStart, slowHostScans, slowScanActions } from './slowScans.ts';
import { hasZonedPools, zoneActions, zoneEvents } from './zones.ts';

/** The share of seeds that have each feature. */
const seedShareByFeature = {
  yjsReplica: 0.3,
  defaultTimers: 0.3,
  defaultWatermarks: 0.5,
  fittedOfflineBlocks: 0.15,
  forgetAfter: 0.25,
  offlineBlocks: 0.2,
  zones: 0.25,
  partialMesh: 0.06,
  twoFounders: 0.15,
  dualStack: 0.25,
  singleAddresses: 0.4,
  smallPool: 0.6,
  sticky: 0.6,
  earlyOperator: 0.3,
  filledIfSmall: 0.4,
};

/**
 * These features add actions to a run's script, and use their own random streams. Each value is the share of seeds that
 * have the feature.
 */
const seedShareByScriptedFeature = {
  smallStart: 0.2,
  forgottenWhileRunning: 0.2,
  requestedAddresses: 0.4,
  nameLog: 0.25,
  pinnedBlocks: 0.35,
  slowHardware: 0.3,
  drains: 0.3,
  returnDuringForget: 0.2,
};

type Feature =
  | keyof typeof seedShareByFeature
  | keyof typeof seedShareByScriptedFeature
  | 'ephemeralMembers'
  | 'poolRemovals'
  | 'zonedPools'
  | 'hostRanges'
  | 'ranges'
  | 'smallReinstall';

/**
 * The share of seeds that have each of these events. They are drawn more often than other faults, because they are part
 * of ordinary use, or take effect only after another fault.
 */
const seedShareByFrequentFault: Faults = {
  ...{ forget: 0.5, forgetUnsafe: 0.3, rule: 0.5, join: 0.4, partition: 0.4 },
  ...{ moveName: 0.4, migrateVm: 0.4, seek: 0.3, migrate: 0.2, growPool: 0.2, wrongForget: 0.25 },
  ...{ leave: 0.2, churn: 0.25 },
};

/** Seeds with the name log lose, copy and restore disks more often, because its voters rely on theirs. */
const faultSharesWithNameLog: Faults = {
  ...seedShareByFrequentFault,
  wipe: 0.4,
  clone: 0.4,
  restore: 0.4,
};

/** Seeds with ranges restore disks, kill peers within calls and replace hosts more often. */
const faultSharesWithRanges: Faults = {
  ...seedShareByFrequentFault,
  ...{ restore: 0.6, rollback: 0.3, crash: 0.6, churn: 0.5, diskFull: 0.3, leave: 0.3 },
};

function faultSharesOf(has: (feature: Feature) => boolean): Faults {
  if (has('ranges')) return faultSharesWithRanges;
  return has('nameLog') ? faultSharesWithNameLog : seedShareByFrequentFault;
}

/**
 * These faults get higher hourly rates, because they would otherwise seldom matter. A member must depart early in a run
 * for a checkpoint to cover that, and `forget` has an effect only while a node is unreachable.
 */
const raisedHourlyRates: Faults = { leave: 24, churn: 24, forget: 120, wrongForget: 1_200 };

/** The minimum and maximum events per node and hour. Announcements grow the set, so that checkpoints become due. */
const workloadHourlyRates: Readonly<Record<string, readonly [number, number]>> = {
  add: [5, 60],
  del: [5, 120],
  retry: [1, 20],
  announce: [10, 120],
};

const faultEvents: readonly FaultEvent[] = [
  ...survivableFaultEvents.map((event): FaultEvent => {
    const rates = workloadHourlyRates[event.name];
    return rates ? { ...event, hourly: (_, random) => random.scaled(...rates) } : event;
  }),
  forgetAfterEvent,
  ...zoneEvents,
  nameRange,
  durableNamesWorkload,
  requestAddress,
  forgetRunningNode,
  slowHostScans,
  acceptLossAtStart,
  removeDurableHolder,
  nameLogWorkload,
  bootForgottenNode,
  returnDuringForget,
  slowHardware,
  ephemeralBatch,
  cyclePool,
  ...drainEvents,
];

/** The agent's own events that need containers. Like those of core, they do nothing in a run with ranges. */
const containerEvents = [
  durableNamesWorkload,
  requestAddress,
  slowHostScans,
  acceptLossAtStart,
  removeDurableHolder,
];
const peerFaultEvents = faultEvents.map((event) =>
  containerEvents.includes(event) ? { ...event, hourly: () => 0, play: () => undefined } : event,
);

/** The features of a seed. */
export function featuresOf(seed: number): readonly string[] {
  const draw = (table: Record<string, number>, random: Random): string[] =>
    Object.entries(table).flatMap(([name, share]) => (random.chance(share) ? [name] : []));
  const features = [
    ...draw(seedShareByFeature, new Random(seed, 31)),
    ...draw(seedShareByScriptedFeature, new Random(seed, 61)),
  ];
  if (hasEphemeralMembers(seed)) features.push('ephemeralMembers');
  if (hasRanges(seed)) {
    const reinstall = hasSmallReinstall(seed) ? ['smallReinstall'] : [];
    return [...features.filter(appliesToPeers), 'ranges', ...reinstall];
  }
  if (removesPools(seed)) features.push('poolRemovals');
  if (hasZonedPools(seed)) features.push('zonedPools');
  if (!drawsHostRanges(seed)) return features;
  return [...features.filter((name) => name !== 'singleAddresses'), 'hostRanges'];
}

/**
 * Draws a cluster and 10 minutes of faults. Checkpoints, the hold-down probe and the real run-directory
 * code are always on. It draws only rollbacks and clones that the guardians can tolerate. The same seed may give a
 * different run in another release.
 */
export function mainMix(seed: number): ReturnType<Preset> {
  const features = featuresOf(seed);
  const has = (feature: Feature): boolean => features.includes(feature);
  const random = new Random(seed, 32);
  const size = has('partialMesh') ? 10 + random.below(3) : 3 + random.below(6);
  const afterMs = Math.round(random.scaled(has('defaultTimers') ? 180_000 : 30_000, 300_000));
  const actions = has('forgetAfter')
    ? [{ atMs: 0, name: forgetAfterEvent.name, args: [afterMs] }]
    : [];
  const options: ClusterOptions = {
    ...(has('ranges')
      ? drawRangeOptions(has('smallPool'), has('dualStack'), random)
      : drawPools(has, random)),
    tuning: drawTuning(has, random),
    faultEvents: has('ranges') ? peerFaultEvents : faultEvents,
    runDir: claimsRunDir,
    checkers: () => [
      ...allCheckers(),
      probedBlocksChecker(),
      nameLogLivenessChecker(),
      openBlocksKeptChecker(),
      drainsCompleteChecker(),
      cordonGuardiansChecker(),
    ],
    checkpoints: { entries: 20, everyMs: drawCheckpointIntervalMs(seed, random) },
    countsWaiters: true,
    probesHoldDowns: true,
    founders: has('twoFounders') ? 2 : 1,
    zones: has('zones') || has('zonedPools') ? 3 : 0,
    ...drawOfflineOptions(has, random),
    operator: has('earlyOperator') ? 'early' : 'late',
    fillsPools: has('ranges') || (has('smallPool') && has('filledIfSmall')),
    ...(has('yjsReplica') && { replica: createYjsReplica, encoding: yjsEncoding }),
  };
  const runDurationMs = 600_000;
  const start = has('smallReinstall')
    ? drawSmallReinstall(new Random(seed, 188))
    : drawStartAndJoins(has, new Random(seed, 62), size);
  const { nodes } = start;
  const events = {
    faults: drawFaults(new Random(seed, 33), faultSharesOf(has)),
    actions: [
      ...actions,
      ...(has('ranges') ? [] : durableActions(seed)),
      ...scriptedActions(has, seed, runDurationMs),
      ...(has('ranges') ? [] : slowScanActions(seed, nodes, runDurationMs)),
      ...start.actions,
    ],
  };
  return { script: { seed, nodes, lastsMs: runDurationMs, isDrawn: true, events }, options };
}

/** A run with a controller gets the longest interval, which leaves room for early checkpoints. */
function drawCheckpointIntervalMs(seed: number, random: Random): number {
  const longestMs = 120_000;
  const drawnMs = Math.round(random.scaled(5_000, longestMs));
  return hasController(seed) ? longestMs : drawnMs;
}

/**
 * Draws the options for offline blocks. As in the agent, `forgetAfter` rules out pins. Nodes that pin in a small pool get
 * a fixed number of blocks, because a fitted one would be zero.
 */
function drawOfflineOptions(has: (feature: Feature) => boolean, random: Random): ClusterOptions {
  const offlineBlocks = has('offlineBlocks') ? 1 + random.below(2) : 0;
  const pinsBlocks = has('pinnedBlocks') && !has('forgetAfter');
  const autoSizesOffline = has('fittedOfflineBlocks') || (pinsBlocks && offlineBlocks === 0);
  const fixedBlockCount = pinsBlocks && has('smallPool') ? 1 : 0;
  return {
    offlineBlocks: offlineBlocks || fixedBlockCount,
    ...(autoSizesOffline &&
      fixedBlockCount === 0 && { offlineBlocks: 256, fitsOfflineBlocks: true }),
    pinsBlocks,
  };
}

function scriptedActions(
  has: (feature: Feature) => boolean,
  seed: number,
  lastsMs: number,
): readonly Action[] {
  return [
    ...(has('nameLog') ? [action(0, nameLogWorkload)] : []),
    ...(has('zonedPools') ? zoneActions(seed, lastsMs) : []),
    ...(has('hostRanges') ? namedRangeActions(seed, lastsMs) : []),
    ...(has('forgottenWhileRunning')
      ? [action(10_000, forgetRunningNode, { node: new Random(seed, 63).below(1024) })]
      : []),
    ...(has('pinnedBlocks')
      ? [
          action(30_000, bootForgottenNode, {
            node: new Random(seed, 65).below(1024),
            clock: seed % 4,
          }),
        ]
      : []),
    ...(has('returnDuringForget') ? returnDuringForgetActions(new Random(seed, 83)) : []),
    ...(has('slowHardware') ? slowHardwareActions(new Random(seed, 66)) : []),
    ...(has('drains') ? drainActions(new Random(seed, 71), lastsMs) : []),
    ...(has('requestedAddresses') ? requestActions(new Random(seed, 64), lastsMs) : []),
    ...(has('ephemeralMembers') ? ephemeralActions(seed, lastsMs) : []),
    ...(has('poolRemovals') ? poolCycleActions(seed, lastsMs) : []),
  ];
}

/**
 * Draws the initial number of nodes and the later joins. With the feature `smallStart`, a cluster begins with one or
 * two nodes, and two thirds of those clusters grow to `size` during the faults.
 */
function drawStartAndJoins(
  has: (feature: Feature) => boolean,
  random: Random,
  size: number,
): { readonly nodes: number; readonly actions: readonly Action[] } {
  if (!has('smallStart')) return { nodes: size, actions: [] };
  const nodes = 1 + random.below(2);
  const length = random.chance(2 / 3) ? size - nodes : 0;
  const joins = Array.from({ length }, () => action(random.below(400_000), 'join'));
  const hasJoinDuringOutage = nodes === 2 && random.chance(0.6);
  return {
    nodes,
    actions: hasJoinDuringOutage ? [...drawJoinDuringOutage(random), ...joins] : joins,
  };
}

/** Draws actions in which a third node joins just as one of the first two stops, for minutes or permanently. */
function drawJoinDuringOutage(random: Random): readonly Action[] {
  const atMs = 5_000 + random.below(30_000);
  const node = random.below(2);
  const outage = random.chance(0.5)
    ? action(atMs + 1, 'dieBeyond', { node })
    : action(atMs + 1, 'reboot', { node, downMs: 60_000 + random.below(400_000) });
  return [action(atMs, 'join', { node: 1 - node }), outage];
}

/** Draws a seed's faults. Most seeds get only a few, at rates high enough for each to take effect within the run. */
function drawFaults(random: Random, faultShares: Faults): Faults {
  const faultDensity = random.scaled(0.03, 0.3);
  const faults: Partial<Record<FaultName, number>> = {};
  for (const name of faultNames) {
    const { unit } = faultTable[name];
    const maxRate = raisedHourlyRates[name] ?? faultTable[name].most;
    const rate =
      unit === 'share'
        ? random.scaled(maxRate / 100, maxRate / 2)
        : random.scaled(Math.max(1, maxRate / 4), Math.max(6, maxRate));
    if (random.chance(faultShares[name] ?? faultDensity)) faults[name] = rate;
  }
  return faults;
}

/** Draws a seed's pools. The IPv4 pool covers a quarter of the prefix in `spare`, so that it has room to grow. */
function drawPools(has: (feature: Feature) => boolean, random: Random): ClusterOptions {
  const blockBits = has('singleAddresses') ? 0 : has('smallPool') ? 2 + random.below(2) : 6;
  const bits = has('smallPool') ? 5 + Math.sign(blockBits) : blockBits + 6;
  const offset = random.below(4) << bits;
  const layout = {
    blockLength: 32 - blockBits,
    subnet: has('hostRanges') ? 'block' : 'pool',
  } as const;
  const sticky = has('sticky') && { stickyMs: random.chance(0.5) ? 120_000 : 86_400_000 };
  const prefix = `10.96.${offset >> 8}.${offset & 255}/${32 - bits}`;
  const ipv4Pool: Pool = { name: 'default', prefix, ...layout, ...sticky };
  const ipv6Fields = { name: 'six', prefix: `fd00::/${128 - bits}`, blockLength: 128 - blockBits };
  const pools = has('dualStack') ? [ipv4Pool, { ...ipv4Pool, ...ipv6Fields }] : [ipv4Pool];
  return {
    pools: has('nameLog') ? [...pools, devicePool] : pools,
    spare: { name: 'spare', prefix: `10.96.0.0/${30 - bits}`, ...layout },
  };
}

/** Draws a seed's timers. Short ones make reclaims and the ends of hold-downs happen while faults are active. */
function drawTuning(has: (feature: Feature) => boolean, random: Random): Partial<Tuning> {
  const timers = {
    heartbeatMs: 10_000,
    reclaimMs: random.scaled(120_000, 300_000),
    forgetRestMs: random.scaled(60_000, 600_000),
    withdrawAfterMs: random.scaled(5_000, 120_000),
  };
  const lowFree = 1 + random.below(has('singleAddresses') ? 2 : 8);
  const watermarks = { lowFree, highFree: 2 * lowFree, reserveBlocks: random.below(3) };
  return {
    ...(!has('defaultTimers') && timers),
    ...(!has('defaultTimers') &&
      (has('forgottenWhileRunning') || has('pinnedBlocks')) && { forgetRestMs: shortHoldDownMs }),
    ...(!has('defaultWatermarks') && watermarks),
    ...(has('partialMesh') && { meshUpTo: 4 }),
  };
}
