/** S10: an address that the old allocator has allocated, or may still allocate, is not allocated on any node. */
import type { Checker, World } from '../contract/index.ts';
import { OldAllocator, wasGivenUp } from '../truth/index.ts';
import { isSecondPodOfVm } from './handedOver.ts';

/** Compares each allocation with the old allocator itself, not with what any node knows of it. */
export function noFencedAllocation(): Checker {
  return {
    invariant: 'S10',
    says: 'once a migration has begun, no node allocates an address that the old allocator may use',
    claimed(machine, address, pod) {
      const { name, cluster } = machine;
      const oldAllocator = OldAllocator.of(cluster);
      const objection = oldAllocator?.objection(address);
      if (oldAllocator === undefined || objection === undefined) return undefined;
      const violation = `${name} allocates ${cluster.space.textOf(address)}, and ${objection}`;
      if (isSecondPodOfVm(machine, address, pod))
        return void cluster.excuse('S10', "a VM's second pod");
      if (wasGivenUp(cluster, machine.member))
        return void cluster.excuse('S10', 'a forgotten node', violation);
      // Ignore the machines of departed members. It is a documented limit that ending a migration does not check them.
      const nodesPastMigration = cluster.nodes.filter(
        ({ state }) => state?.fences?.get(oldAllocator.pool.name)?.state === 'ended',
      );
      const members = oldAllocator.living.filter(
        ({ node }) =>
          !nodesPastMigration.some(({ replica }) => replica?.registers.isGone(node.member)),
      );
      if (oldAllocator.objection(address, members) === undefined)
        return void cluster.excuse('S10', 'a forgotten node', violation);
      return violation;
    },
    settled: checkFencesLifted,
  };
}

/**
 * Reports addresses that are still fenced at the end of a run. By then any remaining operator has finished the
 * migration, so only dead members may still have held addresses.
 */
function checkFencesLifted(cluster: World): string | undefined {
  const oldAllocator = OldAllocator.of(cluster);
  const healthyNodes = cluster.nodes.filter(
    ({ state, isLeaving }) => state?.booted === true && !state.isInDoubt && !isLeaving,
  );
  const hasOperator = healthyNodes.some(({ member, replica }) =>
    replica?.admissions.mayOrder(member),
  );
  if (oldAllocator === undefined || !hasOperator) return undefined;
  for (const { name, state } of healthyNodes) {
    const fence = state?.fences?.get(oldAllocator.pool.name);
    if (fence?.state === 'open') return `the migration is still open on ${name}`;
    const holder = healthyNodes.find(({ member }) => fence?.held.has(member));
    if (holder !== undefined) return `${name} still fences addresses of ${holder.name}`;
  }
  return undefined;
}
