/**
 * Finds the pools whose containers may use each other's source addresses. A container on two networks answers from the
 * address that was called, by whichever interface its routes choose. Pure.
 */

import { contains, overlaps, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { isPodBridge } from '../../containers/networks/containerBridges.ts';
import type { HostNetwork } from '../../containers/networks/networks.ts';
import { familyOf } from '../../support/addresses.ts';
import type { KernelInputs } from '../state.ts';

/** The routed pools that are not isolated, and have no closed Docker network on this host. */
export interface OpenPools {
  readonly prefixes: readonly string[];
  /** The bridges that have only such pools. */
  readonly bridges: readonly string[];
  /**
   * The host's interfaces of `ptp` that have only such pools. They change with each container, so the list is empty unless
   * this host has containers in two such pools of one family.
   */
  readonly ptpInterfaces: readonly string[];
  /** True if every routed pool is open. */
  readonly areAllOpen: boolean;
}

/** Returns the open pools of this host. */
export function openPoolsOf(inputs: KernelInputs): OpenPools {
  const { pools, networks, ptpGateways = [], closedBridges = [] } = inputs;
  const routed = pools.filter(({ routes }) => routes !== 'none');
  const closed = routed.filter(
    ({ isolated, prefix }) =>
      isolated || closedBridges.some(({ subnet }) => overlaps(prefixOf(subnet), prefixOf(prefix))),
  );
  const open = routed.filter((pool) => !closed.includes(pool));
  const bridgesOf = (pool: Pool) => networks.filter((network) => isPodBridge(network, pool));
  const gatewaysOf = ({ prefix }: Pool) =>
    ptpGateways.filter(({ address }) => contains(prefixOf(prefix), address));
  const openDevices = (interfacesOf: (pool: Pool) => readonly HostNetwork[]): readonly string[] => {
    const devicesOf = (some: readonly Pool[]) =>
      new Set(some.flatMap(interfacesOf).map(({ device }) => device));
    const ofClosedPools = devicesOf(closed);
    return [...devicesOf(open)].filter((device) => !ofClosedPools.has(device)).sort();
  };
  const familiesInUse = open
    .filter((pool) => bridgesOf(pool).length + gatewaysOf(pool).length > 0)
    .map(({ prefix }) => familyOf(prefix));
  const hasTwoOfOneFamily = new Set(familiesInUse).size < familiesInUse.length;
  return {
    prefixes: open.map(({ prefix }) => prefix),
    bridges: openDevices(bridgesOf),
    ptpInterfaces: hasTwoOfOneFamily ? openDevices(gatewaysOf) : [],
    areAllOpen: closed.length === 0,
  };
}
