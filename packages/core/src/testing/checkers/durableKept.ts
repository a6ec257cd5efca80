/**
 * Checks that a durable address stays with its name until it is released (invariant S21). The checker follows each
 * address that a caller received through registers and outboxes.
 */
import { addressOf } from '../../claims/agent/durableClaims.ts';
import type { DurableBinding } from '../../estate/changes.ts';
import {
  bindingsOf,
  countBindings,
  durableAddressCount,
  nameHashOf,
  namesOf,
} from '../../estate/durable.ts';
import type { Estate, Holding } from '../../estate/types.ts';
import type { Checker, Limit, Machine, World } from '../contract/index.ts';
import { newEntries } from '../truth/index.ts';

const invariantId = 'S21';

interface DurableAllocation extends DurableBinding {
  /** The node whose register has the binding, in a holding or in its outbox. */
  node: Machine;
  /** The recipient, while the binding is in the outbox of `node`. */
  to?: string | undefined;
  /** The name, once a register has stored it. */
  name?: string | undefined;
  /** True if the node's disk had been restored before the caller received the address. */
  readonly followsRestore: boolean;
}

const allocationsByWorld = new WeakMap<World, Map<number, DurableAllocation>>();

/** The durable allocations that callers have received and not asked to release, by address. */
export function answersOf(cluster: World): Map<number, DurableAllocation> {
  const byAddress = allocationsByWorld.get(cluster) ?? new Map();
  allocationsByWorld.set(cluster, byAddress);
  return byAddress;
}

function addressNumber({ space }: World, binding: DurableBinding): number {
  return space.numberOf(binding.pool, addressOf(binding));
}

/** Records that a caller has asked this node to release an address. */
export function noteRelease({ cluster, member }: Machine, binding: DurableBinding): void {
  const address = addressNumber(cluster, binding);
  if (answersOf(cluster).get(address)?.node.member === member) answersOf(cluster).delete(address);
}

/** Records and checks a durable address that a caller has just received. Does nothing unless `confirm` returns true. */
export function noteAnswer(node: Machine, binding: DurableBinding, confirm: () => boolean): void {
  const { cluster } = node;
  const address = addressNumber(cluster, binding);
  const other = answersOf(cluster).get(address);
  if (other?.node.member === node.member && isSameBinding(other, binding)) return;
  if (isRemoved(node) || !confirm()) return;
  const name = findBinding(cluster.registers.of(node.member)[0]?.holdings ?? [], binding)?.name;
  const allocation = { ...binding, node, name, followsRestore: wasRestored(node) };
  const nodesUsingAddress = cluster.nodes.filter(
    (each) =>
      !isRemoved(each) &&
      each.containers.running.some(({ addresses }) => addresses.includes(address)),
  );
  for (const problem of [
    other && describeConflict(other, node),
    ...nodesUsingAddress.map((user) => describeConflict(allocation, user)),
  ])
    if (problem) cluster.violated(invariantId, problem);
  answersOf(cluster).set(address, allocation);
  cluster.injected('durableAnswer');
}

function isSameBinding(one: DurableBinding, other: DurableBinding): boolean {
  return nameHashOf(one.key) === nameHashOf(other.key) && one.offset === other.offset;
}

function isRemoved({ cluster, member }: Machine): boolean {
  return (
    cluster.givenUp.members.has(member) || cluster.registers.of(member).some(({ sealed }) => sealed)
  );
}

/** True if an operator has force-forgotten the binding's holder or recipient, which releases it. */
function isForceForgotten({ node, to = node.member }: DurableAllocation): boolean {
  const { members } = node.cluster.givenUp;
  return members.has(node.member) || members.has(to);
}

/**
 * Describes the violation if `user` allocates a durable address that a caller already has. Undefined if a limit in
 * safety.md allows that.
 */
function describeConflict(allocation: DurableAllocation, user: Machine): string | undefined {
  const { node } = allocation;
  const violation = `${addressOf(allocation)} is durable on ${node.name}, and is allocated again on ${user.name}`;
  const limit = limitOfLoss(allocation) ?? limitOfReuse(allocation, user);
  return limit === undefined ? violation : void node.cluster.excuse(invariantId, limit, violation);
}

/** The limit that allows a durable allocation to be lost, if any. */
function limitOfLoss(allocation: DurableAllocation): Limit | undefined {
  const { node, pool, block } = allocation;
  if (isForceForgotten(allocation)) return 'space of a force-forgotten member';
  return node.cluster.isTainted(pool, block) ? 'space that was granted twice' : undefined;
}

/** The limit that allows `user` to allocate the address of a durable allocation, if any. */
function limitOfReuse({ block }: DurableAllocation, user: Machine): Limit | undefined {
  const { cluster } = user;
  if (cluster.nodesOf(user.member).length > 1) return 'a cloned node';
  if (isRemoved(user)) return 'a forgotten node';
  // Excuse the duplicate if the allocating node was rolled back and its disk lists the block as an offline block. That
  // disk may be from before the durable allocation, or from before the block passed to the node with the binding.
  const isRestoredOfflineBlock =
    wasRestored(user) && user.disk.offline?.blocks.some(({ prefix }) => prefix === block);
  return isRestoredOfflineBlock ? 'offline blocks of a restored disk' : undefined;
}

function wasRestored({ cluster, member }: Machine): boolean {
  return [...cluster.wentBack.values()].some(({ store }) => store.startsWith(`${member}/`));
}

/** True if the holder's disk was restored after the allocation, and no member remains that could remember it. */
function isUndone({ node, followsRestore }: DurableAllocation): boolean {
  const isAlone = node.cluster.nodes.every((each) => each === node || isRemoved(each));
  return isAlone && wasRestored(node) && !followsRestore;
}

type BindingLocation = Omit<Holding, 'record' | 'use'> & { readonly to?: string };

/** Looks for a binding in holdings or transfers. */
function findBinding(
  places: readonly BindingLocation[],
  binding: DurableBinding,
): Pick<DurableAllocation, 'to' | 'name'> | undefined {
  for (const place of places.filter(({ prefix }) => prefix === binding.block)) {
    const index = bindingsOf(place).findIndex((each) => isSameBinding(each, binding));
    if (index >= 0) return { to: place.to, name: namesOf(place)[index] };
  }
  return undefined;
}

/**
 * Updates where a durable allocation is stored after a change of this node's register. Returns a violation if the
 * change lost its binding or its name.
 */
function trackBinding(
  allocation: DurableAllocation,
  node: Machine,
  { holdings, outbox }: Estate,
): string | undefined {
  const inHoldings = findBinding(
    holdings.filter(({ use }) => use !== 'reserve'),
    allocation,
  );
  if (inHoldings && allocation.to === node.member) {
    allocation.node = node;
    node.cluster.injected('durableInherited');
  }
  if (allocation.node.member !== node.member) return undefined;
  const bindingLocation =
    inHoldings ??
    findBinding(
      outbox.map((entry) => ({ ...entry, ...entry.record.body })),
      allocation,
    );
  if (bindingLocation === undefined) return 'a durable address';
  if (allocation.name && bindingLocation.name !== allocation.name)
    return 'the name of a durable address';
  Object.assign(allocation, bindingLocation);
  return undefined;
}

/** True if a key has two addresses in one pool, or an address has two keys. */
function hasAmbiguousBindings({ holdings }: Estate): boolean {
  const all = holdings.flatMap(bindingsOf);
  const keys = new Set(all.map(({ pool, key }) => `${pool} ${key}`));
  return keys.size < all.length || new Set(all.map(addressOf)).size < all.length;
}

/** The checker of the workload `durableNames`. */
export function durableKept(): Checker {
  const confirmedReleases = new Set<string>();

  /** Checks that a seal carries all bindings, or drops them with the operator's confirmation. */
  function checkSealKeepsBindings(
    { cluster, name, member }: Machine,
    before: Estate,
    after: Estate,
  ): string | undefined {
    const count = durableAddressCount(before);
    if (countBindings(newEntries(before, after)) >= count) return undefined;
    if (!confirmedReleases.has(`${member} ${count}`))
      return `${name} was forgotten without a confirmation of its ${count} durable addresses`;
    for (const [address, { node, to }] of answersOf(cluster))
      if (node.member === member && to === undefined) answersOf(cluster).delete(address);
    return undefined;
  }

  return {
    invariant: invariantId,
    says: 'a durable address stays with its name until it is released, or an operator confirms how many are lost',
    stepped(_, input) {
      if (input.type === 'forget') confirmedReleases.add(`${input.member} ${input.releaseDurable}`);
      return undefined;
    },
    claimed(node, address) {
      const allocation = answersOf(node.cluster).get(address);
      return allocation && describeConflict(allocation, node);
    },
    register(node, before, after) {
      const { cluster, name } = node;
      if (after.durableSerial !== undefined && hasAmbiguousBindings(after))
        return `the register of ${name} binds a name or an address twice`;
      const problem = after.sealed && before && checkSealKeepsBindings(node, before, after);
      if (problem) return problem;
      for (const [address, allocation] of answersOf(cluster)) {
        const lossDescription = trackBinding(allocation, node, after);
        if (lossDescription === undefined) continue;
        const violation = `the register of ${name} lost ${lossDescription} in ${allocation.block}`;
        if (isUndone(allocation)) {
          cluster.excuse(invariantId, 'a change that only force-forgotten members knew', violation);
          answersOf(cluster).delete(address);
          continue;
        }
        const limit = limitOfLoss(allocation);
        if (limit === undefined) return violation;
        cluster.excuse(invariantId, limit, violation);
      }
      return undefined;
    },
  };
}
