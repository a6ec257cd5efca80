// Checks that allocations obey the properties of their pool.

import { covers, parseAddress, prefixOf } from '../../address/index.ts';
import type { Pool } from '../../pool/types.ts';
import { must } from '../../result.ts';
import { inSpans, parseSpan, spanOf, withoutSpans } from '../../spans/spans.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { isSecondPodOfVm } from './handedOver.ts';

/**
 * Checks that no container gets an address that its pool excludes (S9). While the agent is down, plugins use the
 * exclusions that it last knew.
 */
export function noExcludedAllocation(): Checker {
  return {
    invariant: 'S9',
    says: 'no node gives an address newly that it knows to be excluded',
    claimed(node, address, name) {
      const { space } = node.cluster;
      const pool = knownPool(node, address);
      const prefix = pool?.exclude?.find((each) => {
        const { from, to } = space.numbersOf(pool.name, each);
        return address >= from && address < to;
      });
      if (prefix === undefined) return undefined;
      if (isSecondPodOfVm(node, address, name))
        return void node.cluster.excuse('S9', "a VM's second pod");
      return `${node.name} allocates ${space.textOf(address)}, although it knows that ${pool?.name} excludes ${prefix}`;
    },
  };
}

/**
 * S14: automatic allocation obeys a pool's ranges and static area, and stops in a disabled pool.
 * Looks at each address when a container gets it. It reads the pool as written, and does not use the code that selects addresses.
 */
export function withinRanges(): Checker {
  return {
    invariant: 'S14',
    says: 'no node allocates automatically where it knows the pool to be disabled, static or outside its ranges',
    claimed(node, address, name) {
      const violation = checkRanges(node, address);
      if (violation === undefined || !isSecondPodOfVm(node, address, name)) return violation;
      return void node.cluster.excuse('S14', "a VM's second pod");
    },
  };
}

function checkRanges(node: Machine, address: number): string | undefined {
  const pool = knownPool(node, address);
  if (pool === undefined || (pool.range ?? pool.static ?? pool.disabled) === undefined)
    return undefined;
  const text = node.cluster.space.textOf(address);
  const isInSpans = (items: readonly string[] = []): boolean =>
    inSpans(
      items.map((item) => must(parseSpan(item))),
      must(parseAddress(text)),
    );
  const messagePrefix = `${node.name} allocates ${text}, although it knows that`;
  if (pool.disabled === true) return `${messagePrefix} ${pool.name} is disabled`;
  if (isInSpans(pool.static) && node.containers.isRequested(address)) return undefined;
  if (isInNamedStaticBlock(node, address, pool)) return undefined;
  if (isInSpans(pool.static)) return `${messagePrefix} it is in the static area of ${pool.name}`;
  if (pool.range === undefined || isInSpans(pool.range)) return undefined;
  return `${messagePrefix} ${pool.name} has only ${pool.range.join(', ')}`;
}

/** True if the host names the address's block as its range, and that whole block is static. */
function isInNamedStaticBlock({ state, cluster }: Machine, address: number, pool: Pool): boolean {
  const block = cluster.space.prefixOf(address >> 8);
  if (!state?.namedRanges?.includes(block)) return false;
  const statics = (pool.static ?? []).map((item) => must(parseSpan(item)));
  return withoutSpans([spanOf(prefixOf(block))], statics).length === 0;
}

/**
 * Finds the pool of an address among the pools that this node knows. `Space.poolOf` is not enough, because it
 * attributes all addresses that were added during the run to `spare`.
 */
export function knownPool(
  { replica, cluster: { space } }: Machine,
  address: number,
): Pool | undefined {
  const pools = replica?.pools.current;
  const initialPool = pools?.get(space.poolOf(address >> 8));
  if (initialPool !== undefined || pools === undefined) return initialPool;
  const block = prefixOf(space.prefixOf(address >> 8));
  return [...pools.values()].find(({ prefix }) => covers(prefixOf(prefix), block));
}
