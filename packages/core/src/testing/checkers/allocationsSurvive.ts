/** S5: an acknowledged allocation survives crashes of the agent and of the plugin. */
import type { Checker } from '../contract/index.ts';
import { equalNumbers } from '../machine/index.ts';

/** Checks that a running container keeps exactly the addresses that its ADD returned. */
export function allocationsSurvive(): Checker {
  return {
    invariant: 'S5',
    says: 'an acknowledged allocation survives a crash of the agent or the plugin',
    answered(node, container, addresses) {
      const runningContainer = node.containers.find(container);
      if (runningContainer === undefined || node.containers.isWiped) return undefined;
      if (equalNumbers(runningContainer.addresses, addresses)) return undefined;
      const formatAddresses = (list: readonly number[]): string =>
        list.map((address) => node.cluster.space.textOf(address)).join(' ') || 'nothing';
      return `${container} was allocated ${formatAddresses(runningContainer.addresses)} and now holds ${formatAddresses(addresses)}`;
    },
  };
}
