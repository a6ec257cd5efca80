/** Reads the output of `nft --json list ruleset`: see libnftables-json(5). */
import {
  type Condition,
  type ForwardChain,
  interfaceMatch,
  type Rule,
  stateMatch,
} from './chains.ts';

interface TableRef {
  readonly family: string;
  readonly table: string;
}

interface RulesetItem {
  readonly chain?: TableRef & {
    readonly name: string;
    readonly hook?: string;
    readonly policy?: string;
  };
  readonly rule?: TableRef & {
    readonly chain: string;
    readonly handle: number;
    readonly expr: readonly Statement[];
  };
}

interface MatchedField {
  readonly payload?: { readonly protocol?: string; readonly field?: string };
  readonly ct?: { readonly key: string };
  readonly meta?: { readonly key: string };
}

interface Statement {
  readonly match?: { readonly op: string; readonly left: MatchedField; readonly right: unknown };
  readonly vmap?: {
    readonly key: MatchedField;
    readonly data: { readonly set?: readonly (readonly [unknown, Statement])[] };
  };
  /** An extension of iptables. Older versions of nft do not name it. */
  readonly xt?: { readonly name: string } | null;
  readonly jump?: { readonly target: string };
  readonly goto?: { readonly target: string };
}

const ipFamilies: Readonly<Record<string, readonly (4 | 6)[]>> = {
  ip: [4],
  ip6: [6],
  inet: [4, 6],
};

/** All chains on the forward hook. Throws if the text is not JSON. */
export function parseNftables(text: string): readonly ForwardChain[] {
  const items: readonly RulesetItem[] = JSON.parse(text).nftables;
  return items.flatMap(({ chain }): readonly ForwardChain[] => {
    const families = chain?.hook === 'forward' ? ipFamilies[chain.family] : undefined;
    if (chain === undefined || families === undefined) return [];
    const chains = new Map<string, Rule[]>();
    let usesSets = false;
    for (const { rule } of items) {
      if (rule?.family !== chain.family || rule.table !== chain.table) continue;
      usesSets ||= rule.expr.some(isSetLookup);
      const rules = chains.get(rule.chain) ?? [];
      rules.push(...rulesOf(rule.expr).map((each) => ({ ...each, text: `handle ${rule.handle}` })));
      chains.set(rule.chain, rules);
    }
    const label = `${chain.family} ${chain.table} ${chain.name}`;
    const policy = chain.policy === 'drop' ? 'drop' : 'accept';
    const rules = chains.get(chain.name) ?? [];
    return [{ program: 'nft', label, families, policy, rules, chains, usesSets }];
  });
}

function isSetLookup({ match }: Statement): boolean {
  return String(match?.right).startsWith('@') || 'set' in Object(match?.right);
}

/** Converts an nftables rule. It yields no `Rule` without a verdict, and one for each element of a verdict map. */
function rulesOf(statements: readonly Statement[]): readonly Rule[] {
  const conditions = statements.slice(0, -1).map(conditionOf);
  const last = statements.at(-1) ?? {};
  if (last.vmap === undefined) return rulesForVerdict(conditions, last);
  const { key: left, data } = last.vmap;
  if (data.set === undefined) return [{ conditions: ['maybe'], action: 'accept' }];
  return data.set.flatMap(([right, verdict]) =>
    rulesForVerdict([...conditions, conditionOf({ match: { op: '==', left, right } })], verdict),
  );
}

function rulesForVerdict(conditions: readonly Condition[], last: Statement): readonly Rule[] {
  if (last.jump) return [{ conditions, action: 'jump', chain: last.jump.target }];
  if (last.goto) return [{ conditions, action: 'goto', chain: last.goto.target }];
  if ('reject' in last || last.xt?.name === 'REJECT') return [{ conditions, action: 'drop' }];
  const verdicts = ['accept', 'drop', 'return'] as const;
  return verdicts.filter((action) => action in last).map((action) => ({ conditions, action }));
}

function conditionOf(statement: Statement): Condition {
  if (statement.xt?.name === 'comment') return 'yes';
  if (statement.match === undefined)
    return 'counter' in statement || 'log' in statement ? 'yes' : 'maybe';
  const { op, left, right } = statement.match;
  const [values, isNegated] = [flattenValues(right), op === '!='];
  const { protocol, field } = left.payload ?? {};
  if (/^ip6? [sd]addr$/.test(`${protocol} ${field}`)) return { prefixes: values, not: isNegated };
  if (left.ct?.key === 'state') return stateMatch(values, isNegated);
  const isInterface = /^[io]if(name)?$/.test(left.meta?.key ?? '');
  return isInterface && typeof right === 'string' ? interfaceMatch(right, isNegated) : 'maybe';
}

/**
 * Flattens an nftables value, list or anonymous set into strings. A range or a set's name does not parse as a prefix,
 * so a condition that uses one counts as uncertain.
 */
function flattenValues(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(flattenValues);
  const { set, prefix } = Object(value) as {
    readonly set?: unknown;
    readonly prefix?: { readonly addr: string; readonly len: number };
  };
  if (set !== undefined) return flattenValues(set);
  return [prefix === undefined ? String(value) : `${prefix.addr}/${prefix.len}`];
}
