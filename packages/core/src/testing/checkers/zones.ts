// The invariants of pools by zone.

import { overlaps, prefixOf } from '../../address/index.ts';
import { blockKey, estateOf } from '../../cluster/state/index.ts';
import { isChangePending } from '../../cluster/writes/index.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { excusesDoubleGrant, givesWhatIsThere, hasNoGuardians } from '../truth/index.ts';
import { isSecondPodOfVm } from './handedOver.ts';
import { isHealthy } from './notStarved.ts';
import { isOutsideZone } from './outsideZone.ts';
import { knownPool } from './poolRules.ts';

/**
 * Checks that no node allocates, opens or requests space of a pool that excludes its zone (S20). Writes and requests
 * that began before the node knew the zones may finish. A block with an address that is live without an allocation may
 * be opened in any zone.
 */
export function withinZone(): Checker {
  const seenOperations = new WeakSet<object>();
  return {
    invariant: 'S20',
    says: 'no node allocates, opens or requests space of a pool that it knows to exclude its zone',
    claimed(node, address, name) {
      const pool = knownPool(node, address);
      if (!pool || !isOutsideZone(node, pool.name)) return undefined;
      if (isSecondPodOfVm(node, address, name))
        return void node.cluster.excuse('S20', "a VM's second pod");
      return `${node.name} allocates ${node.cluster.space.textOf(address)} outside the zones of ${pool.name}`;
    },
    stepped(node) {
      if (node.state === undefined) return undefined;
      const state = node.state;
      const isNewWorkOutsideZone = (work: object | undefined, pool: string): boolean => {
        if (work === undefined || seenOperations.has(work)) return false;
        seenOperations.add(work);
        return isOutsideZone(node, pool);
      };
      for (const [pool, { round }] of state.demands)
        if (isNewWorkOutsideZone(round, pool))
          return `${node.name} requests space outside the zones of ${pool}`;
      for (const each of state.sought.values())
        if (isNewWorkOutsideZone(each, each.pool.name))
          return `${node.name} requests ${each.block} outside its zones`;
      const opensBlockOutsideZone = isChangePending(
        state,
        'commit',
        (change) =>
          isNewWorkOutsideZone(change, change.pool) &&
          !state.held.has(blockKey(change.pool, change.block)),
      );
      return opensBlockOutsideZone
        ? `${node.name} opens a block outside the zones of its pool`
        : undefined;
    },
  };
}

/** L12: at the end of the run, unused space has moved to members inside the pool's zones. */
export function movedToZone(): Checker {
  return {
    invariant: 'L12',
    says: "a node outside a pool's zones keeps no unused space of it that a member inside could accept",
    settled: ({ nodes }) =>
      nodes.map(checkSpaceOutsideZone).find((problem) => problem !== undefined),
  };
}

function checkSpaceOutsideZone(node: Machine): string | undefined {
  const { cluster, state, containers } = node;
  if (state === undefined) return undefined;
  const liveBlocks = containers.running
    .flatMap(({ addresses }) => addresses)
    .map((address) => prefixOf(cluster.space.prefixOf(address >> 8)));
  for (const { pool, prefix, use } of estateOf(state).holdings) {
    if (!isOutsideZone(node, pool) || use === 'resting' || !isHealthy(node)) continue;
    if (
      liveBlocks.some((each) => overlaps(each, prefixOf(prefix))) ||
      excusesDoubleGrant(cluster, 'L12', { pool, prefix })
    )
      continue;
    const recipient = cluster.nodes.find(
      (other) =>
        !isOutsideZone(other, pool) &&
        isHealthy(other) &&
        !hasNoGuardians(cluster, other.member) &&
        !givesWhatIsThere(cluster, node.member, other.member),
    );
    if (recipient !== undefined)
      return `${node.name} keeps ${prefix} (${use}) outside the zones of ${pool}, although ${recipient.name} could accept it`;
  }
  return undefined;
}
