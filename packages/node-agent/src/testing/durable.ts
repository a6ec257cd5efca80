/** Runs the agent's durable allocations on simulated nodes, and checks the addresses that callers received. */
import { formatAddress } from '@hedgerow/core/address';
import {
  type DurableBinding,
  durableCount,
  durableKey,
  knowsDurable,
} from '@hedgerow/core/internal/durable';
import { durableId, placeOfBinding } from '@hedgerow/core/internal/durableClaims';
import { durableLevel } from '@hedgerow/core/internal/levels';
import {
  type Checker,
  type FaultEvent,
  type Machine,
  Random,
  type World,
} from '@hedgerow/core/testing';
import { checkLevel } from '../agent/admission/levels.ts';
import type { DurableAddresses } from '../rundir/durable.ts';
import type { ClaimsRunDir } from './claimsRunDir.ts';

const invariant = 'S21';
const everyMs = 250;
const keys = ['a', 'b', 'c', 'd'].map(durableKey);

interface Answer extends DurableBinding {
  readonly node: Machine;
}

const answers = new WeakMap<World, Map<number, Answer>>();

/** The durable allocations that callers have received and not asked to release, by address. */
export function answersOf(cluster: World): Map<number, Answer> {
  const known = answers.get(cluster) ?? new Map();
  answers.set(cluster, known);
  return known;
}

/** Callers allocate and release a few names on every node. After the faults, and on a node that leaves, they release all. */
export const durableNames: FaultEvent = {
  name: 'durableNames',
  args: [
    {
      name: 'pauseMs',
      says: 'the mean time between two calls on a node',
      least: 2_000,
      most: 40_000,
    },
  ],
  hourly: () => 0,
  draw: () => [],
  play(cluster, [pauseMs = 0]) {
    const random = new Random(cluster.seed, 48);
    const act = (): void => {
      for (const node of cluster.nodes)
        serve(node, random.chance(everyMs / pauseMs) ? random : undefined);
      cluster.after(cluster.healedAtMs === undefined ? everyMs : 20 * everyMs, act);
    };
    act();
    return 'callers allocate durable addresses on all nodes';
  },
};

function serve(node: Machine, random: Random | undefined): void {
  const { cluster, state } = node;
  const durable = (node.run as ClaimsRunDir).durableOf(node);
  if (!durable || !state || node.pausedUntilMs > cluster.nowMs) return;
  const isBusy = durable.pending.size > 0;
  const isOver = cluster.healedAtMs !== undefined || node.isLeaving;
  if (knowsDurable(state)) {
    for (const [id, binding] of durable.bound) {
      if (durable.pending.has(id)) continue;
      if (isOver) release(node, durable, binding);
      else answer(node, durable, binding);
    }
    if (random && !isOver) call(node, durable, random);
  }
  durable.settle();
  if (isBusy || isOver || cluster.nowMs % 5_000 < everyMs) node.pollSoon(1_000);
}

function call(node: Machine, durable: DurableAddresses, random: Random): void {
  const { cluster, state, replica } = node;
  const key = keys[random.below(keys.length)] ?? '';
  const pool = cluster.poolNames[random.below(cluster.poolNames.length)] ?? '';
  const id = durableId({ key, pool });
  if (!state || !replica || durable.pending.has(id)) return;
  const bound = durable.bound.get(id);
  if (bound) return release(node, durable, bound);
  if (
    (node.featureLevel ?? 0) < durableLevel ||
    !checkLevel({ env: { replica }, shell: { state } }, durableLevel, '').ok
  )
    return;
  durable.reconcile(id);
  const claimed = (node.run as ClaimsRunDir).claimDurable(key, pool);
  if (claimed) durable.change('bindDurable', claimed);
}

function numberOf({ space }: World, binding: DurableBinding): number {
  return space.numberOf(binding.pool, formatAddress(placeOfBinding(binding).address));
}

function release(
  { cluster, member }: Machine,
  durable: DurableAddresses,
  binding: DurableBinding,
): void {
  const address = numberOf(cluster, binding);
  if (answersOf(cluster).get(address)?.node.member === member) answersOf(cluster).delete(address);
  durable.change('unbindDurable', binding);
}

/** Confirms a stored allocation to its caller, which is assumed to retry until then, and checks it for conflicts. */
function answer(node: Machine, durable: DurableAddresses, binding: DurableBinding): void {
  const { cluster } = node;
  const address = numberOf(cluster, binding);
  const other = answersOf(cluster).get(address);
  if (other?.node.member === node.member && other.key === binding.key) return;
  if (isRemoved(node) || !durable.reconcile(durableId(binding))) return;
  const given = { ...binding, node };
  const users = cluster.nodes.filter(
    (each) =>
      !isRemoved(each) &&
      each.containers.running.some(({ addresses }) => addresses.includes(address)),
  );
  for (const problem of [
    other && conflict(other, node),
    ...users.map((user) => conflict(given, user)),
  ])
    if (problem) cluster.violated(invariant, problem);
  answersOf(cluster).set(address, given);
  cluster.injected('durableAnswer');
}

function isRemoved({ cluster, member }: Machine): boolean {
  return (
    cluster.givenUp.members.has(member) || cluster.registers.of(member).some(({ sealed }) => sealed)
  );
}

/** Describes a second use of an answered address, unless a limit in safety.md allows it. */
function conflict(given: Answer, user: Machine): string | undefined {
  const { node, pool, block } = given;
  const { cluster } = node;
  if (isRemoved(node)) return undefined;
  const what = `${cluster.space.textOf(numberOf(cluster, given))} is durable on ${node.name}, and is allocated again on ${user.name}`;
  const isCloned = cluster.nodesOf(user.member).length > 1;
  const wasRestored = [...cluster.wentBack.values()].some(({ store }) =>
    store.includes(user.member),
  );
  const isOffline =
    user === node &&
    wasRestored &&
    user.disk.offline?.blocks.some(({ prefix }) => prefix === block);
  if (!isCloned && !isOffline && !isRemoved(user) && !cluster.isTainted(pool, block)) return what;
  cluster.excuse(invariant, what);
  return undefined;
}

/** The checker of the workload `durableNames`. */
export function durableKept(): Checker {
  const confirmed = new Set<string>();
  return {
    invariant,
    says: 'a durable address stays with its name until it is released, or an operator confirms how many are lost',
    stepped(_, input) {
      if (input.type === 'forget') confirmed.add(`${input.member} ${input.releaseDurable}`);
      return undefined;
    },
    claimed(node, address) {
      const given = answersOf(node.cluster).get(address);
      return given && conflict(given, node);
    },
    register({ cluster, name }, before, after) {
      const count = before === undefined ? 0 : durableCount(before);
      if (after.sealed)
        return count === 0 || confirmed.has(`${after.member} ${count}`)
          ? undefined
          : `${name} was forgotten without a confirmation of its ${count} durable addresses`;
      for (const { node, pool, block, key, offset } of answersOf(cluster).values()) {
        if (node.member !== after.member || isRemoved(node) || cluster.isTainted(pool, block))
          continue;
        const holding = after.holdings.find(
          ({ prefix, use }) => prefix === block && use === 'committed',
        );
        if (!holding?.durableKeys?.split(' ').includes(`${key}:${offset}`))
          return `the register of ${name} lost a durable address in ${block}`;
      }
      return undefined;
    },
  };
}
