/** The invariants of drains. */
import { defaultRestMs } from '@hedgerow/core/internal/book';
import { hasConfirmedQuorum, isDraining } from '@hedgerow/core/internal/cluster';
import type { Checker, Machine, World } from '@hedgerow/core/testing';
import { isWorking } from '../probes.ts';
import { drainSettleMs } from './events.ts';
import { startedManager } from './manager.ts';

/** The events in which an operator confirms that a machine is off. */
const forgetEventNames = ['forget', 'wrongForget', 'forgetUnsafe'];

/** Checks that only an operator's `forget` seals a register that has an open block. */
export function openBlocksKeptChecker(): Checker {
  return {
    invariant: 'S25',
    says: 'a drain order takes no open block',
    register({ cluster, name }, before, after) {
      if (!after.sealed || startedManager(cluster) === undefined) return undefined;
      if (forgetEventNames.some((each) => cluster.tried.has(each))) return undefined;
      const openHolding = before?.holdings.find(({ use }) => use === 'committed');
      return (
        openHolding &&
        `${name} is forgotten without an order, although ${openHolding.prefix} is open`
      );
    },
  };
}

/**
 * Checks that an address that a draining node has released serves elsewhere only after the default cooldown. It is for
 * runs without lost messages, wrong clocks or requested addresses.
 */
export function cooldownTransferChecker(): Checker {
  const lastReleases = new Map<number, { readonly node: Machine; readonly atMs: number }>();
  return {
    invariant: 'S25',
    says: 'a cooldown travels with its block',
    freed(node, address) {
      if (node.state && isDraining(node.state))
        lastReleases.set(address, { node, atMs: node.cluster.nowMs });
    },
    claimed({ cluster, name }, address) {
      const last = lastReleases.get(address);
      if (last === undefined || last.node.name === name) return undefined;
      const elapsedMs = Math.ceil(cluster.nowMs - last.atMs);
      if (elapsedMs >= defaultRestMs) return undefined;
      return `${name} allocates ${cluster.space.textOf(address)} ${elapsedMs} ms after ${last.node.name} released it`;
    },
  };
}

/** Checks that draining nodes have handed over their guardian roles and their reserve. */
export function drainsCompleteChecker(): Checker {
  return afterFaultsChecker(
    'L16',
    'a draining node hands over its seats and its reserve',
    checkDrainsComplete,
  );
}

/** Checks that cordons have left every node three guardians. */
export function cordonGuardiansChecker(): Checker {
  return afterFaultsChecker('L17', 'a cordon leaves three guardians', checkCordonGuardians);
}

/** A checker that runs once, some minutes after the faults, while the drain order is still in force. */
function afterFaultsChecker(
  invariant: string,
  description: string,
  check: (cluster: World) => string | undefined,
): Checker {
  let isChecked = false;
  return {
    invariant,
    says: description,
    stepped({ cluster }) {
      const { nowMs, healedAtMs = Number.POSITIVE_INFINITY } = cluster;
      if (isChecked || nowMs < healedAtMs + drainSettleMs - 30_000) return undefined;
      isChecked = true;
      return check(cluster);
    },
  };
}

/** What a draining node still has, if all members are healthy and at least three of them stay. */
export function checkDrainsComplete(cluster: World): string | undefined {
  const manager = startedManager(cluster);
  const running = cluster.nodes.filter(({ isUp }) => isUp);
  if (manager === undefined || cluster.liars.size > 0 || !running.every(isHealthy))
    return undefined;
  if (running.filter((node) => manager.isStaying(node)).length < 3) return undefined;
  for (const { member, name, state, disk } of running.filter((node) => !manager.isStaying(node))) {
    const guardedOwner = running.find((owner) =>
      cluster.registers
        .setsOf(owner.member)
        .at(-1)
        ?.members.some((each) => each.member === member),
    );
    if (guardedOwner !== undefined)
      return `${name} drains, and is still a guardian of ${guardedOwner.name}`;
    const leftoverReserve = disk.register.estate.holdings.find(({ pool, prefix, use }) => {
      const { zone, durable } = state?.pools.get(pool) ?? {};
      const mayKeepReserve =
        zone || durable || state?.fences?.has(pool) || cluster.isTainted(pool, prefix);
      return use === 'reserve' && !mayKeepReserve;
    });
    if (leftoverReserve !== undefined)
      return `${name} drains, and still has ${leftoverReserve.prefix} in reserve`;
  }
  return undefined;
}

/** Names a node with fewer than three guardians, if at least three run, all are healthy, one stays and one is cordoned. */
export function checkCordonGuardians(cluster: World): string | undefined {
  const manager = startedManager(cluster);
  const running = cluster.nodes.filter(({ isUp }) => isUp);
  if (manager === undefined || cluster.liars.size > 0 || !running.every(isHealthy))
    return undefined;
  const hasCordon = running.some((node) => manager.cordoned.has(node));
  if (running.length < 3 || !hasCordon || !running.some((node) => manager.isStaying(node)))
    return undefined;
  const underGuardedNode = running.find(
    ({ member }) => (cluster.registers.setsOf(member).at(-1)?.members.length ?? 1) < 3,
  );
  return (
    underGuardedNode &&
    `${underGuardedNode.name} has fewer than three guardians, although ${running.length} nodes run`
  );
}

function isHealthy(node: Machine): boolean {
  const { state } = node;
  return (
    state !== undefined && isWorking(node) && hasConfirmedQuorum(state) && state.alarms.size === 0
  );
}
