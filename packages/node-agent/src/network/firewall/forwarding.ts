/**
 * Computes the rules for the option `forwarding`, without I/O. They make the host forward the traffic of routed pools
 * and, with `on`, masquerade traffic from the pools to other networks.
 */
import type { Pool } from '@hedgerow/core/internal/pool';
import { familyOf } from '../../support/addresses.ts';
import type { KernelOptions, KernelState } from '../state.ts';
import type { ChainId, FirewallRule } from './iptables/chains.ts';
import { masqueradeTarget } from './masquerade.ts';
import type { ScriptState } from './upScript.ts';

/**
 * Computes the firewall rules and the address families to forward, from the option `forwarding`. If that is unset, the
 * firewall script that `up` of 0.2.0 installed decides. Without either, the firewall stays as it is.
 */
export function desiredForwarding(
  option: KernelOptions['forwarding'],
  script: ScriptState,
  pools: readonly Pick<Pool, 'prefix' | 'routes'>[],
): Pick<KernelState, 'firewall' | 'forwarded'> {
  if (option === 'off')
    return { firewall: { rules: [], sources: [], scriptRules: 'keep' }, forwarded: [] };
  if (option === undefined && script === 'absent') return { firewall: undefined, forwarded: [] };
  if (option === undefined && script === 'edited')
    return { firewall: { rules: [], sources: [], scriptRules: 'await' }, forwarded: [] };
  const routed = pools.filter(({ routes }) => routes !== 'none').map(({ prefix }) => prefix);
  if (option === 'accept') {
    const rules = routed.flatMap(acceptingRules);
    return { firewall: { rules, sources: [], scriptRules: 'keep' }, forwarded: [] };
  }
  return {
    firewall: {
      rules: routed.flatMap((pool) => poolFirewallRules(pool, routed)),
      sources: routed,
      scriptRules: script === 'edited' ? 'keep' : 'replace',
    },
    forwarded: [...new Set(routed.map(familyOf))],
  };
}

/**
 * Returns the rules that exempt a pool from the policy of FORWARD. They come last, so kube-proxy and network policies
 * decide first. They accept any source, because a pod is also reached from other nodes, as for a NodePort or a webhook.
 */
function acceptingRules(pool: string): readonly FirewallRule[] {
  const texts = [`-s ${pool} -j ACCEPT`, `-d ${pool} -j ACCEPT`];
  return texts.map((text) => ({ family: familyOf(pool), chain: 'forward', text }));
}

/**
 * Returns the firewall rules for one pool. Traffic between pools is accepted first. Other traffic is accepted last, so
 * that the user's rules and Docker's isolation apply to it.
 */
function poolFirewallRules(pool: string, all: readonly string[]): readonly FirewallRule[] {
  const family = familyOf(pool);
  const rule = (chain: ChainId, text: string): FirewallRule => ({ family, chain, text });
  const betweenPools = all
    .filter((peer) => familyOf(peer) === family)
    .flatMap((peer) => {
      const chains: ChainId[] = ['pools', 'docker', 'raw'];
      if (peer !== pool) chains.push('nat');
      return chains.map((chain) => rule(chain, `-s ${pool} -d ${peer} -j ACCEPT`));
    });
  const outbound = `-s ${pool} ! -d ${pool} -m addrtype --dst-type UNICAST`;
  return [
    ...betweenPools,
    rule('forward', `-s ${pool} -j ACCEPT`),
    // These are two rules, because nft saves only the DNAT of a match that has other states too.
    rule('forward', `-d ${pool} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`),
    rule('forward', `-d ${pool} -m conntrack --ctstate DNAT -j ACCEPT`),
    rule('nat', `${outbound} ${masqueradeTarget[family]}`),
  ];
}
