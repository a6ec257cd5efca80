/**
 * Joins the sections of the packet filter into one nftables table. Each chain on a hook costs time for every packet of the
 * host, so the sections share one chain for each hook. Pure.
 */
import type { NftChain, NftTable } from './nftables.ts';

/** The priority of each shared chain. Those at -301 run ahead of connection tracking and of the raw table of iptables. */
const hookPriorities = { prerouting: -301, input: 0, forward: 0, output: -301, postrouting: 0 };

type Hook = keyof typeof hookPriorities;

/**
 * The rules for one purpose. The rules of other sections follow them, so they never `accept` a packet. To spare a
 * packet, a section jumps to a chain of its own, and returns from that.
 */
export interface RuleSection {
  /** The section's rules in the shared chains. Established flows pass these too, so they should be few. */
  readonly hooks: Readonly<Partial<Record<Hook, readonly string[]>>>;
  /** The chains that those rules jump to, and NAT chains, which see only the first packet of a flow. */
  readonly chains: readonly NftChain[];
  readonly sets?: NftTable['sets'];
}

/** A section without rules. */
export const noRules: RuleSection = { hooks: {}, chains: [] };

/** Returns one section with the rules of all, in their order. */
export function joinSections(...sections: readonly RuleSection[]): RuleSection {
  const hooks = (Object.keys(hookPriorities) as Hook[])
    .map((hook) => [hook, sections.flatMap((section) => section.hooks[hook] ?? [])] as const)
    .filter(([, rules]) => rules.length > 0);
  const sets = sections.flatMap((section) => section.sets ?? []);
  return {
    hooks: Object.fromEntries(hooks),
    chains: sections.flatMap(({ chains }) => chains),
    ...(sets.length > 0 && { sets }),
  };
}

/** Returns the table with these sections. Without rules it has no chains, so it is removed. */
export function tableFromSections(name: string, sections: readonly RuleSection[]): NftTable {
  const { hooks, chains, sets } = joinSections(...sections);
  const hookChains = Object.entries(hooks).map(([hook, rules]) => ({
    name: hook,
    hook: `type filter hook ${hook} priority ${hookPriorities[hook as Hook]}`,
    rules,
  }));
  return { name, chains: [...chains, ...hookChains], ...(sets && { sets }) };
}
