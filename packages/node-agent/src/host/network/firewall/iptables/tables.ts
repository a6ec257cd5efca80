/** The iptables tables that the agent uses, and the form in which it reads them. */
import type { Place } from './comments.ts';

/** What identifies a cluster's rules: its id, and the prefixes of its pools. */
export interface Cluster {
  readonly network: string;
  readonly pools: readonly string[];
}

/** A rule in the kernel. */
export interface ListedRule {
  /** Matches and target, without `-A CHAIN`. */
  readonly text: string;
  /** If set, only nft can be relied on to delete the rule, by this handle. */
  readonly handle?: number;
  /** The group of a rule that stems from the agent, shows no comment, and must be deleted. */
  readonly obsolete?: Place | undefined;
}

/** The rules of one address family, by table and chain. */
export type Listing = ReadonlyMap<string, ReadonlyMap<string, readonly ListedRule[]>>;

/**
 * The chains to which this or an earlier release writes, by table. The nat table is repaired last, because its rules
 * identify obsolete ones in the others.
 */
export const ownChains: Readonly<Record<string, readonly string[]>> = {
  filter: ['INPUT', 'FORWARD', 'DOCKER-USER'],
  raw: ['PREROUTING', 'OUTPUT'],
  nat: ['PREROUTING', 'OUTPUT', 'POSTROUTING'],
};

/** Names the iptables program of an address family. */
export function programOf(family: 4 | 6): string {
  return family === 4 ? 'iptables' : 'ip6tables';
}
