/**
 * Computes the rules for `forwarding: on`, without I/O. They make the host forward the traffic of routed pools, and
 * masquerade traffic from the pools to other networks.
 */
import type { Pool } from '@hedgerow/core/pool';
import { familyOf } from '../../../support/addresses.ts';
import { masqueradeTarget } from './masquerade.ts';
import type { FirewallRule, KernelOptions, KernelState } from '../state.ts';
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
  return {
    firewall: {
      rules: routed.flatMap((pool) => rulesOf(pool, routed)),
      sources: routed,
      scriptRules: script === 'edited' ? 'keep' : 'replace',
    },
    forwarded: [...new Set(routed.map(familyOf))],
  };
}

const forwardFirst = { table: 'filter', chain: 'FORWARD', place: 'first' } as const;
const forwardLast = { ...forwardFirst, place: 'last' } as const;
const sourceNat = { table: 'nat', chain: 'POSTROUTING', place: 'last' } as const;
/**
 * Places a rule in the chain DOCKER-USER. Whenever Docker starts, it puts its chains ahead of our rules in FORWARD,
 * beginning with DOCKER-USER.
 */
const dockerUser = { ...forwardFirst, chain: 'DOCKER-USER', isOptional: true } as const;
/**
 * Places a rule in the raw table, where Docker 28 drops packets from untrusted interfaces, such as those of another
 * runtime's containers.
 */
const dockerRaw = { table: 'raw', chain: 'PREROUTING', place: 'first', isOptional: true } as const;

/**
 * Returns the firewall rules for one pool. Traffic between pools is accepted first. Other traffic is accepted last, so
 * that the user's rules and Docker's isolation apply to it.
 */
function rulesOf(pool: string, all: readonly string[]): readonly FirewallRule[] {
  const family = familyOf(pool);
  const betweenPools = all
    .filter((peer) => familyOf(peer) === family)
    .flatMap((peer) => {
      const chains = [forwardFirst, dockerUser, dockerRaw, ...(peer === pool ? [] : [sourceNat])];
      return chains.map((chain) => ({ ...chain, text: `-s ${pool} -d ${peer} -j ACCEPT` }));
    });
  return [
    ...betweenPools,
    { ...forwardLast, text: `-s ${pool} -j ACCEPT` },
    {
      ...forwardLast,
      text: `-d ${pool} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT`,
    },
    {
      ...sourceNat,
      text: `-s ${pool} ! -d ${pool} -m addrtype --dst-type UNICAST ${masqueradeTarget[family]}`,
    },
  ].map((rule) => ({ ...rule, family }));
}
