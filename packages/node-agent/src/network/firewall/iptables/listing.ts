/** The form in which the agent reads the tables of iptables. */

/** A rule in the kernel. */
export interface ListedRule {
  /** Matches and target, without `-A CHAIN`. */
  readonly text: string;
  /** If set, only nft can be relied on to delete the rule, by this handle. */
  readonly handle?: number;
  /** True if the rule may have a comment that neither iptables nor nft shows. */
  readonly hidesComment?: boolean;
}

/** The rules of one table by chain. */
export type ListedTable = ReadonlyMap<string, readonly ListedRule[]>;

/** The tables of one address family by name. */
export type ListedTables = ReadonlyMap<string, ListedTable>;

/** Removes the comment from the text of a rule. */
export function withoutComment(text: string): string {
  return text.replace(/-m comment --comment ("(\\.|[^"\\])*"|\S+) /, '');
}
