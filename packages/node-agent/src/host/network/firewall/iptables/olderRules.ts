/**
 * Releases up to 0.4.0 wrote their rules directly into the shared chains. This module finds them for an upgrade. A rule
 * without a comment is never among them, because it may be the user's. Pure.
 */
import type { Cluster, Firewall } from '../../state.ts';
import { placeOfScriptRule } from '../upScript.ts';
import { type JumpPosition, jumpPositionInComment, type OwnChain } from './chains.ts';
import type { ListedRule, ListedTables } from './listing.ts';

/** Returns the place of a rule in a shared chain if an older release wrote it. */
export type OlderRuleClassifier = (rule: ListedRule) => JumpPosition | undefined;

/** Release 0.3.0 diverted DNS queries in these chains. */
export const olderDnsParentChains: readonly string[] = ['PREROUTING', 'OUTPUT'];

/** Such a rule, as `listRulesWithNft` gives it. */
const redirectPattern: RegExp =
  /--dport 53 xt match "?string"?( xt target "?(CT|REDIRECT)| redirect to :4753|$)/;

/** Returns the function that recognizes the older rules in this listing. */
export function olderRuleClassifier(
  listing: ListedTables,
  { network, pools }: Cluster,
  own: readonly OwnChain[],
  scriptRules: Firewall['scriptRules'],
): OlderRuleClassifier {
  const hidden = olderRulesWithoutComments(listing, network, own);
  return (rule) => {
    if (rule.hidesComment) return redirectPattern.test(rule.text) ? 'first' : hidden.get(rule);
    const scriptRulePosition =
      scriptRules === 'replace' ? placeOfScriptRule(rule.text, pools) : undefined;
    return scriptRulePosition ?? jumpPositionInComment(network, rule.text);
  };
}

/**
 * A native rule in a shared chain can hide the comments in that chain. There, the older rules are a run that equals
 * the whole chain that replaces it. They count only if the host has the rest of the cluster's older rules too.
 */
function olderRulesWithoutComments(
  listing: ListedTables,
  network: string,
  own: readonly OwnChain[],
): ReadonlyMap<ListedRule, JumpPosition> {
  const positionByRule = new Map<ListedRule, JumpPosition>();
  for (const { table, parent, name, place, rules, isOptional, isFinal } of own) {
    if (rules.length === 0 || isFinal) continue;
    const listed = listing.get(table)?.get(parent) ?? [];
    if (listed.some(({ text }) => text.endsWith(`-j ${name}`))) return new Map();
    if (listed.some(({ text }) => jumpPositionInComment(network, text) === place)) continue;
    const hidden = listed.filter(({ hidesComment }) => hidesComment);
    // One rule served both replies and DNAT, and nft shows only its DNAT.
    const expectedRules = rules.filter((text) => !text.includes('RELATED,ESTABLISHED'));
    const start = hidden.findLastIndex((_, from) =>
      expectedRules.every((text, at) => hidden[from + at]?.text === text),
    );
    if (start < 0 && isOptional) continue;
    if (start < 0) return new Map();
    for (const rule of hidden.slice(start, start + expectedRules.length))
      positionByRule.set(rule, place);
  }
  return positionByRule;
}

/**
 * A ruleset that nft saved under an older release has inexact copies of its rules, without comments. They stay, but
 * would drop replies. Returns how many of a chain's rules precede the copies, so that the jump can go just ahead of them.
 */
export function positionOfNftSavedCopies(
  rules: readonly string[],
  place: JumpPosition,
): number | undefined {
  const last = rules.findIndex((rule, at) => {
    const pair = `${rule} ${rules[at + 1]}`;
    const isForwarding = /^-s (\S+) -j ACCEPT -d \1 -m conntrack --ctstate DNAT -j ACCEPT$/.test(
      pair,
    );
    return isForwarding || /^-s (\S+) ! -d \1 -m addrtype --dst-type UNICAST -j MA/.test(rule);
  });
  if (last < 0) return undefined;
  if (place === 'last') return last;
  const [, pool] = rules[last]?.split(' ') ?? [];
  const first = rules.lastIndexOf(`-s ${pool} -d ${pool} -j ACCEPT`, last);
  return first < 0 ? undefined : first;
}
