/**
 * Computes the firewall rules that divert DNS queries for `hedgerow.internal` to dnsmasq. The rules affect only queries
 * that contain that domain. This module does no I/O.
 */
import { dnsDomain } from '@hedgerow/core/internal/podNames';
import { familyOf } from '../../support/addresses.ts';
import { firstDnsZone } from './dnsZone.ts';
import type { FirewallRule } from './iptables.ts';
import type { KernelInputs, KernelState } from './state.ts';

/** dnsmasq listens on this port. */
export const dnsPort = 4753;

/**
 * The domain of containers as it appears in a DNS packet, in the syntax of iptables' `--hex-string`. Each label follows
 * its length, and an empty label ends the name.
 */
const encodedDomain = [...dnsDomain.split('.'), '']
  .map((label) => `|${label.length.toString(16).padStart(2, '0')}|${label}`)
  .join('');
const match = `-p udp --dport 53 -m string --algo kmp --icase --hex-string ${encodedDomain}`;

/**
 * These two rules divert a DNS query to dnsmasq. The first gives the query its own conntrack zone, or later queries
 * from the same socket would be diverted too.
 */
export const diversion: readonly Pick<FirewallRule, 'table' | 'text'>[] = [
  { table: 'raw', text: `${match} -j CT --zone-orig ${firstDnsZone}` },
  { table: 'nat', text: `${match} -j REDIRECT --to-ports ${dnsPort}` },
];

/**
 * These rules let only diverted DNS queries reach dnsmasq. firewalld needs no rule, because it accepts redirected
 * packets itself.
 */
const inputRules = [
  `-p udp --dport ${dnsPort} -m conntrack --ctstate DNAT -j ACCEPT`,
  `-p udp --dport ${dnsPort} -m conntrack ! --ctstate ESTABLISHED -j DROP`,
  `-p tcp --dport ${dnsPort} -m conntrack ! --ctstate ESTABLISHED -j DROP`,
];

/** Adds the rules of the option `dns` in both families, because a name server's family need not be that of a pool. */
export function withDns(
  state: KernelState,
  { options, pools, lacksIpv6 }: KernelInputs,
): KernelState {
  if (options.dns === undefined) return state;
  const firewall = state.firewall ?? { rules: [], sources: [], scriptRules: 'keep' };
  const routed = pools.filter(({ routes }) => routes !== 'none').map(({ prefix }) => prefix);
  const families: readonly (4 | 6)[] = lacksIpv6 ? [4] : [4, 6];
  const own = options.dns === 'on' ? families.flatMap((family) => rulesOf(family, routed)) : [];
  // Put the DNS rules first. The other rules of the raw table accept traffic between pools, which includes queries to a
  // name server in a container.
  const rules = [...own, ...firewall.rules];
  return { ...state, firewall: { ...firewall, rules, coversBothFamilies: true } };
}

function rulesOf(family: 4 | 6, pools: readonly string[]): readonly FirewallRule[] {
  const common = { family, place: 'first' } as const;
  const sources = pools.filter((pool) => familyOf(pool) === family).map((pool) => `-s ${pool}`);
  // Also divert queries from Docker's other bridges, because a container with a second network may send them there.
  const origins = [...sources, '-i br-+', '-i docker0'];
  const diverting = diversion.flatMap(({ table, text }) => [
    { table, chain: 'OUTPUT', text },
    ...origins.map((origin) => ({ table, chain: 'PREROUTING', text: `${origin} ${text}` })),
  ]);
  return [
    ...inputRules.map(
      (text): FirewallRule => ({ ...common, table: 'filter', chain: 'INPUT', text }),
    ),
    ...diverting.map((rule): FirewallRule => ({ ...common, ...rule, isDispensable: true })),
  ];
}
