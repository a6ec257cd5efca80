/**
 * Finds the pools whose containers may use each other's source addresses. A container on two networks answers from the
 * address that was called, by whichever interface its routes choose. Pure.
 */
import { overlaps, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { isPodBridge } from '../routes/desired.ts';
import type { KernelInputs } from '../state.ts';

/** The routed pools that are not isolated, and have no closed Docker network on this host. */
export interface OpenPools {
  readonly prefixes: readonly string[];
  /** The bridges that have only such pools. */
  readonly bridges: readonly string[];
  /** True if every routed pool is open. */
  readonly areAllOpen: boolean;
}

/** Returns the open pools of this host. */
export function openPoolsOf({ pools, networks, closedBridges = [] }: KernelInputs): OpenPools {
  const routed = pools.filter(({ routes }) => routes !== 'none');
  const closed = routed.filter(
    ({ isolated, prefix }) =>
      isolated || closedBridges.some(({ subnet }) => overlaps(prefixOf(subnet), prefixOf(prefix))),
  );
  const open = routed.filter((pool) => !closed.includes(pool));
  const bridgesOf = (some: readonly Pool[]): readonly string[] =>
    networks
      .filter((network) => some.some((pool) => isPodBridge(network, pool)))
      .map(({ device }) => device);
  const ofClosedPools = bridgesOf(closed);
  return {
    prefixes: open.map(({ prefix }) => prefix),
    bridges: [...new Set(bridgesOf(open))].filter((each) => !ofClosedPools.includes(each)).sort(),
    areAllOpen: closed.length === 0,
  };
}
