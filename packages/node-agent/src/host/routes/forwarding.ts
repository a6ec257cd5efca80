/** What `forwarding: on` means: the host forwards the traffic of routed pools, and masquerades what leaves them. Pure. */
import type { Pool } from '@hedgerow/core/pool';
import { familyOf } from '../../support/addresses.ts';
import type { FirewallRule } from './iptables.ts';
import type { KernelOptions, KernelState } from './state.ts';
import type { ScriptState } from './upScript.ts';

/** The option decides. Without it, the script of 0.2.0 does; without either, the firewall stays as it is. */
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
/** At each start, Docker puts its chains ahead of our rules in FORWARD, and this one first. */
const dockerUser = { ...forwardFirst, chain: 'DOCKER-USER', isOptional: true } as const;
/** Here Docker 28 drops packets from untrusted interfaces, such as those of another runtime's containers. */
const dockerRaw = { table: 'raw', chain: 'PREROUTING', place: 'first', isOptional: true } as const;

/** Traffic between pools passes first. Other traffic is accepted last, so the user's rules and Docker's isolation apply to it. */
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
    { ...sourceNat, text: `-s ${pool} ! -d ${pool} -m addrtype --dst-type UNICAST -j MASQUERADE` },
  ].map((rule) => ({ ...rule, family }));
}
