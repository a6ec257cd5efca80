/** Chooses the networks that the packet probe tests. */

import { isDeepStrictEqual } from 'node:util';
import type { Pool } from '@hedgerow/core/pool';
import { familyOf } from '../../../support/addresses.ts';
import { ptpPlugin } from '../../system/cni.ts';
import type { Facts, RuntimeFacts } from '../facts.ts';
import { bridgeSwitches } from '../hostChecks.ts';
import type { ProbedNetwork } from './types.ts';

/** The most networks to probe. Each costs a process and an address for some seconds. */
const maxNetworks = 4;

/** The valid networks with routed pools. Of several with the same configuration, only the first is probed. */
export function probedNetworks(facts: Facts): readonly ProbedNetwork[] {
  const routed = facts.pools.filter(({ routes }) => routes !== 'none');
  const isRouted = (pool: string): boolean => routed.some(({ name }) => name === pool);
  const all = [
    ...(facts.runtimes ?? []).flatMap((runtime) => storedBy(runtime, routed)),
    ...inFiles(facts),
  ].filter(({ pools }) => pools.length > 0 && pools.every(isRouted));
  const isFirst = (network: ProbedNetwork): boolean =>
    network ===
    all.find(
      ({ plugin, bridge }) =>
        bridge === network.bridge && isDeepStrictEqual(plugin, network.plugin),
    );
  return all.filter(isFirst).slice(0, maxNetworks);
}

function storedBy(runtime: RuntimeFacts, routed: readonly Pool[]): readonly ProbedNetwork[] {
  const { name, link, obstacle } = runtime;
  if (link === undefined || obstacle !== undefined) return [];
  const label = `the ${name} network`;
  const used = routed.filter((pool) => runtime.pools.includes(pool.name));
  if (link.type === 'ptp') {
    const plugin = {
      ...ptpPlugin(used),
      cniVersion: '1.0.0',
      ...(link.mtu > 0 && { mtu: link.mtu }),
    };
    return [{ label, pools: runtime.pools, plugin, repair: 'repeat "hedgerow up"' }];
  }
  const pool = used.find(({ prefix }) => familyOf(prefix) === 4);
  const repair = `restart ${name}, which recreates its bridge`;
  return pool ? [{ label, pools: [pool.name], bridge: link.bridge, repair }] : [];
}

function inFiles({ cni, config, switches }: Facts): readonly ProbedNetwork[] {
  return cni.networks.flatMap(({ file, pools, plugin, bridge, missing, refusal, runDir }) => {
    const isValid = missing.length === 0 && !refusal && (runDir ?? config.run) === config.run;
    // Probe a bridge network only if its bridge exists, because the plugin would create one and leave it behind.
    const hasBridge = bridge !== undefined && Boolean(switches[bridgeSwitches(bridge).arp]);
    if (!isValid || !(plugin?.type === 'ptp' || hasBridge)) return [];
    const repair = `correct ${file} or the plugin. If "hedgerow up" wrote the file, remove it and repeat that command`;
    return { label: file, pools, plugin, bridge, repair };
  });
}
