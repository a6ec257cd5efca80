/**
 * Decides where the jumps to our chains stand among the rules of other programs. A rule that rejects everything at the end of a chain is a default,
 * like the chain's policy, so our jumps go ahead of it. A rule that drops certain packets is a decision, which keeps its effect.
 */
import { covers, parsePrefix, prefixOf } from '@hedgerow/core/address';
import { withoutComment } from './listing.ts';

/** The rules of one table by chain, without `-A CHAIN`. */
type Chains = ReadonlyMap<string, readonly string[]>;

/** How many rules of other programs precede each of our two jumps. */
export interface JumpPositions {
  readonly first: number;
  readonly last: number;
}

interface ChainFacts {
  readonly name: string;
  /** The rules of other programs in this chain. */
  readonly others: readonly string[];
  /** Where our two jumps are now. A position is undefined if the chain lacks that jump. */
  readonly current: Readonly<Record<keyof JumpPositions, number | undefined>>;
  readonly table: Chains;
  readonly pools: readonly string[];
}

/**
 * Decides where our jumps go in an iptables chain. They keep their positions, unless they would bypass `DOCKER-USER`,
 * or come after a rule that rejects all remaining packets.
 */
export function jumpPositions({ name, others, current, table, pools }: ChainFacts): JumpPositions {
  const rules = others.map(withoutComment);
  if (name !== 'FORWARD') {
    const first = current.first ?? (name === 'DOCKER-USER' ? firstReturnIndex(rules) : 0);
    return { first, last: Math.max(first, current.last ?? rules.length) };
  }
  // Look for a rule that rejects all packets, starting at Hedgerow's first rule. If the user has put such a rule ahead
  // of all of Hedgerow's, that order is deliberate.
  const end = finalRejectionIndex(rules, current.first ?? 0, table);
  const reachableRules = rules.slice(0, end);
  const first = Math.max(
    current.first ?? reachableRules.findLastIndex((rule) => restrictsPool(rule, pools)) + 1,
    reachableRules.indexOf('-j DOCKER-USER') + 1,
  );
  return { first, last: Math.max(first, Math.min(current.last ?? end, end)) };
}

/** Finds the first rule that hands new connections back to Docker, which may drop them. */
function firstReturnIndex(rules: readonly string[]): number {
  const at = rules.findIndex((rule) => rule.endsWith('-j RETURN') && !rule.includes('ESTABLISHED'));
  return at < 0 ? rules.length : at;
}

/** Finds where the rejection of all remaining packets begins, including the rules that log them. Without one, it is the chain's end. */
function finalRejectionIndex(rules: readonly string[], from: number, table: Chains): number {
  let at = rules.findIndex((rule, index) => index >= from && rejectsAll(rule, table));
  if (at < 0) return rules.length;
  while (at > from && /^(-m limit .*)?-j (NF)?LOG\b/.test(rules[at - 1] ?? '')) at--;
  return at;
}

/**
 * True if the rule rejects all packets, or jumps to a chain that only accepts or logs before it rejects the rest. The
 * recursion ends, because the kernel refuses loops of chains.
 */
function rejectsAll(rule: string, table: Chains): boolean {
  const [, target] = /^-[jg] (\S+)/.exec(rule) ?? [];
  if (target === undefined || target === 'DOCKER-USER') return false;
  if (target === 'REJECT' || target === 'DROP') return true;
  const rules = table.get(target)?.map(withoutComment);
  const decidingRule = rules?.find((each) => !/-j (ACCEPT|LOG|NFLOG)( |$)/.test(each));
  return decidingRule !== undefined && rejectsAll(decidingRule, table);
}

function restrictsPool(rule: string, pools: readonly string[]): boolean {
  if (!/-j (DROP|REJECT)( |$)/.test(rule)) return false;
  return [...rule.matchAll(/-[sd] (\S+)/g)].some(([, text = '']) => {
    const prefix = parsePrefix(text);
    return prefix.ok && pools.some((pool) => covers(prefixOf(pool), prefix.value));
  });
}
