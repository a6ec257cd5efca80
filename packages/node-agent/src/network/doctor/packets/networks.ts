/** Chooses the networks that the packet probe tests. */

import { isDeepStrictEqual } from 'node:util';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Facts, RuntimeFacts, RuntimeNetwork } from '../../../cli/doctor/facts.ts';
import { ptpPlugin } from '../../../runtimes/setup/cni.ts';
import { familyOf } from '../../../support/addresses.ts';
import { bridgeSysctls } from '../hostChecks.ts';
import type { ProbedNetwork } from './types.ts';

/** The valid networks with routed pools. Of several with the same configuration, only the first is probed. */
export function probedNetworks(facts: Facts): readonly ProbedNetwork[] {
  const routedPools = facts.pools.filter(({ routes }) => routes !== 'none');
  const isRouted = (pool: string): boolean => routedPools.some(({ name }) => name === pool);
  const allNetworks = [
    ...(facts.runtimes ?? []).flatMap((runtime) =>
      (runtime.networks ?? []).flatMap((network) =>
        fromRuntimeNetwork(runtime, network, routedPools),
      ),
    ),
    ...fromCniFiles(facts),
  ].filter(({ pools }) => pools.length > 0 && pools.every(isRouted));
  const isFirstOfDuplicates = (network: ProbedNetwork): boolean =>
    network ===
    allNetworks.find(
      ({ plugin, bridge }) =>
        bridge === network.bridge && isDeepStrictEqual(plugin, network.plugin),
    );
  return allNetworks.filter(isFirstOfDuplicates);
}

function fromRuntimeNetwork(
  { id, name, obstacle }: RuntimeFacts,
  { label, link, isInternal, fallbacks = [], ...network }: RuntimeNetwork,
  routed: readonly Pool[],
): readonly ProbedNetwork[] {
  if (link === undefined || obstacle !== undefined) return [];
  const pools = network.pools.filter((pool) => !fallbacks.includes(pool));
  const used = routed.filter((pool) => pools.includes(pool.name));
  if (link.type === 'ptp') {
    const plugin = {
      ...ptpPlugin(used),
      cniVersion: '1.0.0',
      ...(link.mtu > 0 && { mtu: link.mtu }),
    };
    return [{ label, isInternal, pools, plugin, repair: 'repeat "hedgerow up"' }];
  }
  const pool = used.find(({ prefix }) => familyOf(prefix) === 4);
  if (pool === undefined) return [];
  const commonFields = {
    label,
    isInternal,
    pools: [pool.name],
    poolPrefix: pool.prefix,
    bridge: link.bridge,
  };
  if (id === 'docker')
    return [
      {
        ...commonFields,
        dockerName: network.name,
        ipRanges: network.ipRanges ?? [],
        repair: `restart ${name}, which recreates its bridge`,
      },
    ];
  return [
    { ...commonFields, createsBridgeLate: true, repair: 'run "podman network reload --all"' },
  ];
}

function fromCniFiles({ cni, config, sysctls }: Facts): readonly ProbedNetwork[] {
  return cni.networks.flatMap(({ file, pools, plugin, bridge, missing, refusal, runDir }) => {
    const isValid = missing.length === 0 && !refusal && (runDir ?? config.run) === config.run;
    // Probe a bridge network only if its bridge exists, because the plugin would create one and leave it behind.
    const hasBridge = bridge !== undefined && Boolean(sysctls[bridgeSysctls(bridge).arp]);
    if (!isValid || !(plugin?.type === 'ptp' || hasBridge)) return [];
    const repair = `correct ${file} or the plugin. If "hedgerow up" wrote the file, remove it and repeat that command`;
    return { label: file, pools, plugin, bridge, repair };
  });
}
