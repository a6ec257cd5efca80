/** Turns the addresses of running containers into allocations. The containers keep their interfaces and notice nothing. */
import { groupBy } from './groupBy.ts';
import { isOwner } from './plan.ts';
import type { Site, Step } from './types.ts';

/**
 * Allocates the addresses of these steps, all of one container's or none. The caller plans again to learn the outcome, and holds
 * what is left. Addresses that were adopted before are requested again, which completes an allocation that a kill cut short.
 */
export async function adopt({ allocatorOf }: Site, steps: readonly Step[]): Promise<void> {
  const groups = groupBy(steps, (step) => `${step.network}/${step.container}:${step.interface}`);
  for (const group of groups.values()) {
    const [first] = group;
    const allocator = first && allocatorOf(first.network);
    if (first === undefined || !allocator?.ok) continue;
    const { container, netns, name, stickyName } = first;
    await allocator.value.allocate({
      attachment: { container, interface: first.interface },
      netns,
      pools: group.flatMap(({ pool }) => pool ?? []),
      requested: group.map(({ address }) => address),
      ...(name && { pod: name }),
      ...(stickyName && { stickyName }),
    });
  }
}

/** Releases the allocations of containers that ended just before they were adopted: no DEL will come for those. */
export function releaseEnded({ allocatorOf }: Site, steps: readonly Step[]): void {
  for (const step of steps) {
    const allocator = allocatorOf(step.network);
    if (!allocator.ok) continue;
    const holder = allocator.value.holder(step.address);
    if (holder.ok && holder.value !== undefined && isOwner(step, holder.value))
      allocator.value.release({ attachment: holder.value.attachment, address: step.address });
  }
}
