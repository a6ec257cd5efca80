/** Recognizes the agent's iptables rules without their comments, by their chain, matches and target. Pure. */
import { covers, parsePrefix, prefixOf } from '@hedgerow/core/address';
import { dnsInputRules } from '../dnsRules.ts';
import { masqueradeTarget } from '../masquerade.ts';
import type { Place } from './comments.ts';

const betweenPools = '-s POOL -d POOL -j ACCEPT';
const outbound = '-s POOL ! -d POOL -m addrtype --dst-type UNICAST';
/** nft 1.0.6 saves the IPv6 rule of release 0.3.0 without its target. */
const masquerades: readonly string[] = [
  outbound,
  ...Object.values(masqueradeTarget).map((target) => `${outbound} ${target}`),
];
const prefixPattern = /\S+\/\d+/g;

/** The group of each rule, by `TABLE CHAIN RULE`. */
const shapes: ReadonlyMap<string, Place> = new Map([
  ...dnsInputRules.map((text) => [`filter INPUT ${text}`, 'first'] as const),
  [`filter DOCKER-USER ${betweenPools}`, 'first'],
  [`filter FORWARD ${betweenPools}`, 'first'],
  ['filter FORWARD -s POOL -j ACCEPT', 'last'],
  ['filter FORWARD -d POOL -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT', 'last'],
  [`raw PREROUTING ${betweenPools}`, 'first'],
  [`nat POSTROUTING ${betweenPools}`, 'last'],
  ...masquerades.map((text) => [`nat POSTROUTING ${text}`, 'last'] as const),
]);

/**
 * Returns the group of a rule if the agent writes such a rule for these pools. `where` is `TABLE CHAIN`, and `chain`
 * has all rules of that chain.
 */
export function placeByShape(
  where: string,
  text: string,
  chain: readonly string[],
  pools: readonly string[],
): Place | undefined {
  const shape = text.replace(prefixPattern, (prefix) => (pools.includes(prefix) ? 'POOL' : prefix));
  const [, closed] = /^-d (\S+) -o \S+ -j DROP$/.exec(text) ?? [];
  if (closed === undefined) return shapes.get(`${where} ${shape}`);
  // The agent's drop for another bridge always comes with one for its own devices.
  const isOwn = isInPools(closed, pools) && chain.includes(`-d ${closed} -o hedgerow+ -j DROP`);
  return where === 'filter FORWARD' && isOwn ? 'last' : undefined;
}

/** Returns the pools that these rules masquerade as the agent does, with the prefixes that they had at that time. */
export function masqueradedPools(
  rules: readonly { readonly text: string }[],
  pools: readonly string[],
): readonly string[] {
  return rules
    .filter(({ text }) => masquerades.includes(text.replace(prefixPattern, 'POOL')))
    .flatMap(({ text }) => text.match(prefixPattern)?.[0] ?? [])
    .filter((prefix) => isInPools(prefix, pools));
}

function isInPools(text: string, pools: readonly string[]): boolean {
  const prefix = parsePrefix(text);
  return prefix.ok && pools.some((pool) => covers(prefixOf(pool), prefix.value));
}
