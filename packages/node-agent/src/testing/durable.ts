/** Runs the agent's durable allocations on simulated nodes, and reports the answers to the checker `durableKept`. */

import { durableId } from '@hedgerow/core/internal/claims';
import { mayChangeDurable } from '@hedgerow/core/internal/cluster';
import {
  type DurableBinding,
  durableAddressCount,
  durableKey,
} from '@hedgerow/core/internal/estate';
import { noteAnswer, noteRelease } from '@hedgerow/core/internal/testing/checkers';
import { durableEvents } from '@hedgerow/core/internal/testing/events';
import {
  type Action,
  action,
  type FaultEvent,
  type Machine,
  Random,
  survivableFaultEvents,
  tellForget,
} from '@hedgerow/core/testing';
import type { DurableAddresses } from '../containers/rundir/durable.ts';
import type { ClaimsRunDir } from './claimsRunDir.ts';

const tickIntervalMs = 250;
const workloadNames = ['a', 'b', 'c', 'd'];

/** A workload that allocates and releases a few durable names on every node, and releases all after the faults. */
export const durableNamesWorkload: FaultEvent = {
  ...durableEvents.durableNames,
  hourly: () => 0,
  draw: () => [],
  play(cluster, [pauseMs = 0]) {
    const random = new Random(cluster.seed, 48);
    const tick = (): void => {
      for (const node of cluster.nodes)
        runNodeWorkload(node, random.chance(tickIntervalMs / pauseMs) ? random : undefined);
      cluster.after(cluster.healedAtMs === undefined ? tickIntervalMs : 20 * tickIntervalMs, tick);
    };
    tick();
    return 'callers allocate durable addresses on all nodes';
  },
};

function runNodeWorkload(node: Machine, random: Random | undefined): void {
  const { cluster, state } = node;
  const durable = (node.run as ClaimsRunDir).durableOf(node);
  if (!durable || !state || node.pausedUntilMs > cluster.nowMs) return;
  const isBusy = durable.pending.size > 0;
  const shouldReleaseAll =
    cluster.healedAtMs !== undefined || (node.isLeaving && releasesOnLeave(node));
  if (mayChangeDurable(state)) {
    for (const [id, binding] of durable.bound) {
      if (durable.pending.has(id)) continue;
      if (shouldReleaseAll) release(node, durable, binding);
      else if (!node.isLeaving) noteAnswer(node, binding, () => durable.reconcile(id));
    }
    if (random && !shouldReleaseAll && !node.isLeaving) allocateOrRelease(node, durable, random);
  }
  durable.reconcileSlice();
  if (isBusy || shouldReleaseAll || cluster.nowMs % 5_000 < tickIntervalMs) node.pollSoon(1_000);
}

function allocateOrRelease(node: Machine, durable: DurableAddresses, random: Random): void {
  const { cluster, state, replica } = node;
  const name = workloadNames[random.below(workloadNames.length)] ?? '';
  const key = durableKey(name);
  const pool = cluster.poolNames[random.below(cluster.poolNames.length)] ?? '';
  const id = durableId({ key, pool });
  if (!state || !replica || durable.pending.has(id)) return;
  const existingBinding = durable.bindingsForName({ key, pool }).at(-1);
  if (existingBinding) return release(node, durable, existingBinding);
  durable.storeName([id], name);
  durable.reconcile(id);
  const claimedBinding = (node.run as ClaimsRunDir).claimDurable(key, pool);
  if (claimedBinding) durable.queueChange('bindDurable', claimedBinding);
}

function release(node: Machine, durable: DurableAddresses, binding: DurableBinding): void {
  noteRelease(node, binding);
  durable.queueChange('unbindDurable', binding);
}

/** True if the simulated operator releases this leaving node's durable addresses. It does so for every fourth node. */
function releasesOnLeave({ index }: Machine): boolean {
  return index % 4 === 3;
}

/** This fault removes a node that has durable addresses. The node either leaves, or dies and is forgotten. */
export const removeDurableHolder: FaultEvent = {
  ...durableEvents.removeDurableHolder,
  hourly: () => 0,
  draw: () => [],
  play(cluster, [holderPick = 0, removalKind = 0]) {
    const holders = cluster.nodes.filter(
      ({ isGone, disk }) => !isGone && durableAddressCount(disk.register.estate) > 0,
    );
    const holder = holders[holderPick % holders.length];
    const removal = survivableFaultEvents.find(
      ({ name }) => name === (removalKind === 0 ? 'leave' : 'die'),
    );
    const description = holder && removal?.play(cluster, [holder.index]);
    if (!holder || !description || removalKind === 0) return description;
    cluster.after(100_000, () => {
      const running = cluster.nodes.filter(({ isUp }) => isUp);
      const heir = running[holderPick % running.length];
      if (heir === undefined || !holder.isGone) return;
      cluster.tried.add('forget');
      tellForget(heir, holder.member, removalKind === 2, false);
    });
    return description;
  },
};

/**
 * Draws the actions that test durable addresses, for about a third of the seeds. They start a workload of durable
 * names, and remove up to two nodes that have durable addresses.
 */
export function durableActions(seed: number): readonly Action[] {
  const random = new Random(seed, 47);
  if (!random.chance(0.35)) return [];
  const workload = action(0, durableNamesWorkload, {
    pauseMs: Math.round(random.scaled(2_000, 40_000)),
  });
  const removals = Array.from({ length: random.below(3) }, () =>
    action(60_000 + random.below(400_000), removeDurableHolder, {
      which: random.below(1024),
      how: random.below(3),
    }),
  );
  return [workload, ...removals];
}
