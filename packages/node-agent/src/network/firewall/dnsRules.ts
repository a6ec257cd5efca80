/**
 * Computes the firewall rules that divert DNS queries for `hedgerow.internal` to dnsmasq. The rules affect only queries
 * that contain that domain. This module does no I/O.
 *
 * It avoids the string match of iptables, which `nft list ruleset` prints in a form that nft cannot load. A host that
 * saves its rules that way would boot without a firewall.
 */
import { dnsDomain } from '@hedgerow/core/internal/claims';
import type { NftChain } from '../kernel/nftables.ts';
import { noRules, type RuleSection } from '../kernel/sections.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import type { FirewallRule } from './iptables/chains.ts';
import { addressMatches } from './poolFilter.ts';

/** dnsmasq listens on this port. */
export const dnsPort = 4753;

/**
 * Diverted queries have their own conntrack zone. Otherwise the first query of a socket would decide where all its
 * later ones go.
 */
const conntrackZone = 4710;

/** The domain as it appears in a DNS packet. Each label follows its length, and an empty label ends the name. */
const encodedDomain: Buffer = Buffer.from(
  [...dnsDomain.toUpperCase().split('.'), '']
    .map((label) => String.fromCharCode(label.length) + label)
    .join(''),
);
/** The name in a query follows the headers of UDP and DNS. Bytes. */
const queryNameOffsetBytes = 20;
/** One payload match compares at most this many bytes. */
const maxMatchBytes = 16;
/** Many kernels refuse a payload match that begins after this byte. */
const maxMatchOffsetBytes = 255;

/** Matches these upper-case bytes in either case, `offset` bytes after the start of the UDP header. */
function payloadMatch(offset: number, bytes: Buffer): string {
  const mask = Buffer.from(bytes.map((byte) => (byte >= 0x41 ? 0xdf : 0xff)));
  return `@th,${offset * 8},${bytes.length * 8} & 0x${mask.toString('hex')} == 0x${bytes.toString('hex')}`;
}

/** nftables cannot search a packet, so there is one rule for each place where the domain may begin. */
function domainRules(): readonly string[] {
  const head = encodedDomain.subarray(0, -maxMatchBytes);
  const tail = encodedDomain.subarray(-maxMatchBytes);
  const rules: string[] = [];
  for (let at = queryNameOffsetBytes; at + head.length <= maxMatchOffsetBytes; at++)
    rules.push(
      `${payloadMatch(at, head)} ${payloadMatch(at + head.length, tail)} ct original zone set ${conntrackZone} return`,
    );
  return rules;
}

const domainChain: NftChain = { name: 'domain', rules: domainRules() };

/** Returns the nftables rules that divert the queries of this host and of `pools`. */
export function dnsRules(pools: readonly string[]): RuleSection {
  // Also divert queries from Docker's other bridges, because a container with a second network may send them there.
  const origins = [...addressMatches('saddr', pools), 'iifname "br-*"', 'iifname "docker0"'];
  const containersChain = {
    name: 'containers',
    rules: origins.map((from) => `${from} goto ${domainChain.name}`),
  };
  // The priority puts these chains just ahead of the nat table of iptables.
  const redirectChains = ['output', 'prerouting'].map((hook) => ({
    name: `divert_${hook}`,
    hook: `type nat hook ${hook} priority -101`,
    rules: [`udp dport 53 ct original zone ${conntrackZone} redirect to :${dnsPort}`],
  }));
  return {
    hooks: {
      output: [`udp dport 53 jump ${domainChain.name}`],
      prerouting: [`udp dport 53 jump ${containersChain.name}`],
    },
    chains: [domainChain, containersChain, ...redirectChains],
  };
}

/** Matches the rules with which 0.3.0 diverted queries, as nft prints them. It is also a POSIX extended expression. */
export const unloadableDnsRulePattern: RegExp =
  /udp dport 53 xt match "?string"? counter( packets [0-9]+ bytes [0-9]+)? *(xt target "?(CT|REDIRECT)|redirect to :4753|$)/m;

/**
 * These rules let only diverted DNS queries reach dnsmasq. firewalld needs no rule, because it accepts redirected
 * packets itself.
 */
const dnsInputRules: readonly string[] = [
  `-p udp --dport ${dnsPort} -m conntrack --ctstate DNAT -j ACCEPT`,
  `-p udp --dport ${dnsPort} -m conntrack ! --ctstate ESTABLISHED -j DROP`,
  `-p tcp --dport ${dnsPort} -m conntrack ! --ctstate ESTABLISHED -j DROP`,
];

/** Adds the rules of the option `dns` in both families, because a name server's family need not be that of a pool. */
export function withDns(
  state: KernelState,
  { options, pools, lacksIpv6 }: KernelInputs,
): KernelState {
  if (options.dns === undefined && state.firewall === undefined) return state;
  const isOn = options.dns === 'on';
  const routed = pools.filter(({ routes }) => routes !== 'none').map(({ prefix }) => prefix);
  const dns = isOn ? dnsRules(routed) : noRules;
  if (options.dns === undefined) return { ...state, dns };
  const firewall = state.firewall ?? { rules: [], sources: [], scriptRules: 'keep' };
  const families: readonly (4 | 6)[] = lacksIpv6 ? [4] : [4, 6];
  const rules = [...(isOn ? families.flatMap(inputRulesOf) : []), ...firewall.rules];
  return { ...state, dns, firewall: { ...firewall, rules } };
}

function inputRulesOf(family: 4 | 6): readonly FirewallRule[] {
  return dnsInputRules.map((text) => ({ family, chain: 'input', text }));
}
