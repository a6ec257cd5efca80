/** S13: pools grow one step at a time, and containers from before a step keep a working subnet. */
import {
  contains,
  formatAddress,
  lastAddress,
  parseAddress,
  prefixOf,
} from '../../address/index.ts';
import type { Address, Cidr } from '../../address/types.ts';
import { bookPool, gatewayOf } from '../../book/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Replica } from '../../replica/types.ts';
import { must } from '../../result.ts';
import type { Checker } from '../contract/index.ts';

/** Checks each address when a container gets it, and each node's pools at the end of the run. */
export function poolGrowthChecker(): Checker {
  return {
    invariant: 'S13',
    says: 'a pool grows only into unused addresses, keeps its gateway, and allocates nothing that an earlier subnet reserved',
    claimed({ name, replica, cluster }, number) {
      if (replica === undefined || replica.view.added.length === 0) return undefined;
      const text = cluster.space.textOf(number);
      const address = must(parseAddress(text));
      for (const { grownFrom = [], prefix, subnet } of replica.pools.current.values()) {
        if (subnet === 'block' || !contains(prefixOf(prefix), address)) continue;
        const formerSubnet = grownFrom.find((each) => isSubnetBoundary(each, address));
        if (formerSubnet !== undefined)
          return `${name} allocates ${text}, which ${formerSubnet} reserved`;
      }
      return undefined;
    },
    settled({ nodes, liars }) {
      if (liars.size > 0) return undefined;
      for (const { name, replica } of nodes) {
        const problem = replica && (checkGatewayUnchanged(replica) ?? checkGrowthRecorded(replica));
        if (problem !== undefined) return `on ${name}, ${problem}`;
      }
      return undefined;
    },
  };
}

function isSubnetBoundary(subnet: Cidr, { family, value }: Address): boolean {
  const prefix = prefixOf(subnet);
  return value === prefix.value || (family === 4 && value === lastAddress(prefix).value);
}

function checkGatewayUnchanged({ pools }: Replica): string | undefined {
  const gatewayText = (pool: Pool): string | undefined => {
    const gateway = gatewayOf(bookPool(pool));
    return gateway && formatAddress(gateway);
  };
  for (const pool of pools.current.values()) {
    const [first] = pool.grownFrom ?? [];
    if (first === undefined || pool.gateway === 'none') continue;
    const [oldGateway, newGateway] = [gatewayText({ ...pool, prefix: first }), gatewayText(pool)];
    if (oldGateway !== newGateway)
      return `the gateway of ${pool.name} moved from ${oldGateway} to ${newGateway}`;
  }
  return undefined;
}

/**
 * Describes the violation if a record gives an owner to the addresses of a pool's growth, but the pool's history of
 * prefixes lacks that growth.
 */
function checkGrowthRecorded({ view, pools }: Replica): string | undefined {
  for (const { pool, grows } of view.added.map(({ addition }) => addition.body)) {
    if (grows === undefined || (pool.epoch ?? 0) < pools.epochFor(pool.name)) continue;
    const { grownFrom = [], prefix } = pools.current.get(pool.name) ?? {};
    const prefixHistory = [...grownFrom, prefix];
    if (
      prefixHistory.includes(grows) &&
      prefixHistory[prefixHistory.indexOf(grows) + 1] === pool.prefix
    )
      continue;
    return `${pool.name} was widened from ${grows} to ${pool.prefix}, and its history is ${prefixHistory.join(', ')}`;
  }
  return undefined;
}
