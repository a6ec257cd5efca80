/** S9: what a pool excludes is given to nobody any more. */
import type { Checker } from '../contract/index.ts';
import { isSecondPod } from './handedOver.ts';
import { knownPool } from './knownPool.ts';

/** Looks at each address when a container gets it. While the agent is down plugins know what it knew. */
export function notExcluded(): Checker {
  return {
    invariant: 'S9',
    says: 'no node gives an address newly that it knows to be excluded',
    claimed(node, address, name) {
      if (isSecondPod(node, address, name)) return undefined;
      const { space } = node.cluster;
      const pool = knownPool(node, address);
      const prefix = pool?.exclude?.find((each) => {
        const { from, to } = space.numbersOf(pool.name, each);
        return address >= from && address < to;
      });
      if (prefix === undefined) return undefined;
      return `${node.name} allocates ${space.textOf(address)}, although it knows that ${pool?.name} excludes ${prefix}`;
    },
  };
}
