/**
 * Masquerades the pools of a CNI network in place of its plugin. The plugin reads the whole nat table for each pod, and
 * does not restore its rules after a reload of the firewall.
 *
 * The agent's switch is `ipMasq` in its own copy of the network file, and `install` turns it off in the runtime's copy. The agent's
 * copy must keep that key: 0.8.0 may read it at any time during an upgrade or a rollback.
 */

import { readFileSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { overlaps, parsePrefix, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { familyOf } from '../../support/addresses.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import type { FirewallRule } from './iptables/chains.ts';

interface Plugin {
  ipMasq?: unknown;
  readonly ipam?: Readonly<Record<string, unknown>>;
}

/** Returns the pools that a CNI network file masquerades, each as a name or a prefix. Code: `bad-option`. */
export function readMasqueradedPools(file: string): Result<readonly string[]> {
  try {
    const network = JSON.parse(readFileSync(file, 'utf8'));
    return ok(masqueradingPlugins(network).flatMap(({ ipam = {} }) => poolsOf(ipam)));
  } catch (error) {
    return refuse(
      'bad-option',
      `masquerade-network must name a CNI network file, but ${file} cannot be read as one: ${(error as Error).message}`,
    );
  }
}

/** Returns a network file without the masquerading that the agent does for it. */
export function withoutPluginMasquerading(contents: Uint8Array): Uint8Array {
  const network = JSON.parse(Buffer.from(contents).toString());
  const plugins = masqueradingPlugins(network);
  for (const plugin of plugins) plugin.ipMasq = false;
  return plugins.length > 0 ? Buffer.from(`${JSON.stringify(network, undefined, 2)}\n`) : contents;
}

function masqueradingPlugins(network: Plugin & { plugins?: Plugin[] }): readonly Plugin[] {
  return (network.plugins ?? [network]).filter(
    ({ ipMasq, ipam }) => ipMasq === true && ipam?.['type'] === 'hedgerow-ipam',
  );
}

function poolsOf(ipam: NonNullable<Plugin['ipam']>): readonly string[] {
  const { pools, subnet, ranges, poolsByNamespace, allowedPools, fallbackPools } = ipam;
  const usual = pools ?? (subnet || ranges ? [subnet, ranges] : 'default');
  return stringsIn([usual, poolsByNamespace, allowedPools, fallbackPools]);
}

function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return Object.values(value ?? {}).flatMap(stringsIn);
}

/** Adds the rules of a pod network. With `forwarding: on`, every routed pool is masqueraded already. */
export function withPodMasquerading(state: KernelState, inputs: KernelInputs): KernelState {
  const { firewall } = state;
  const { options, pools, masqueradedPools } = inputs;
  if (!firewall?.rules.length || masqueradedPools === undefined) return state;
  const outboundRules = (options.forwarding === 'accept' ? pools : [])
    .filter((pool) => masqueradedPools.some((each) => selects(each, pool)))
    .flatMap((pool) => masqueradeRules(pool, pools));
  const rules = [...hostSourceRules(state, pools), ...outboundRules];
  return {
    ...state,
    firewall: { ...firewall, rules: [...firewall.rules, ...rules], watchesNat: true },
  };
}

/**
 * Gives the host's own connections into the tunnel the tunnel's address. The host chooses its source before kube-proxy
 * translates a Service's address, so the reply would otherwise miss the tunnel.
 */
function hostSourceRules(
  { network, tunnel }: KernelState,
  pools: readonly Pool[],
): readonly FirewallRule[] {
  if (tunnel === undefined) return [];
  return pools
    .filter(({ routes }) => routes !== 'none')
    .map(({ prefix }) => ({
      family: familyOf(prefix),
      chain: 'nat',
      text: `! -s ${prefix} -d ${prefix} -o ${tunnelDeviceName(network)} -m addrtype --src-type LOCAL -j MASQUERADE`,
    }));
}

function selects(nameOrPrefix: string, { name, prefix }: Pool): boolean {
  const parsed = parsePrefix(nameOrPrefix);
  return parsed.ok ? overlaps(parsed.value, prefixOf(prefix)) : nameOrPrefix === name;
}

/**
 * Traffic between routed pools returns, so that later rules still decide it. Unlike `forwarding: on`, IPv6 uses no mark:
 * after a downgrade, release 0.6.0 leaves these rules in place, but would remove the table that acts on the mark.
 */
function masqueradeRules(pool: Pool, pools: readonly Pool[]): readonly FirewallRule[] {
  const { prefix } = pool;
  const family = familyOf(prefix);
  const routed = pools.filter((each) => each.routes !== 'none' && familyOf(each.prefix) === family);
  const peers = routed.includes(pool) ? routed.filter((each) => each !== pool) : [];
  return [
    ...peers.map((peer) => `-s ${prefix} -d ${peer.prefix} -j RETURN`),
    `-s ${prefix} ! -d ${prefix} -m addrtype --dst-type UNICAST -j MASQUERADE`,
  ].map((text) => ({ family, chain: 'nat', text }));
}
