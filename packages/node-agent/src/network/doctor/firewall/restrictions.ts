/**
 * Finds the rules with which the user restricts a pool. Accepting the pool ahead of such a rule would bypass all of the
 * user's restrictions, so `doctor` names the rule instead.
 */
import type { Prefix } from '@hedgerow/core/address';
import { evaluateCondition, type ForwardChain, predictVerdict, type Rule } from './chains.ts';

/** A rule that drops packets of a pool. */
interface DropRule {
  readonly chain: string;
  readonly rule: string;
  /** The command that deletes the rule. */
  readonly command: string;
}

/** Returns a restriction that drops all packets within the pool, if no earlier rule accepts them. */
export function findBlockingDropRule(forward: ForwardChain, pool: Prefix): DropRule | undefined {
  const [first] = suspectDropRules(forward, pool, (rule) => dropsPoolByItself(forward, pool, rule));
  return first;
}

/** Lists the rules that may drop packets of the pool, and either name the pool or are in DOCKER-USER. */
export function suspectDropRules(
  forward: ForwardChain,
  pool: Prefix,
  isWanted: (rule: Rule) => boolean = () => true,
): readonly DropRule[] {
  // Skip the tables of firewalld and of the agent, which would restore a deleted rule.
  if (/firewalld|hedgerow/.test(forward.label)) return [];
  return [...forward.chains].flatMap(([name, rules]) =>
    rules
      .filter((rule) => isSuspectDropRule(name, rule, pool) && isWanted(rule))
      .map((rule) => describeDropRule(forward, name, rule)),
  );
}

function isSuspectDropRule(
  chain: string,
  { action, conditions, text }: Rule,
  pool: Prefix,
): boolean {
  const isOwn = /^hedgerow[\da-f]{6}-/.test(chain) || /--comment "?hedgerow/.test(text ?? '');
  if (action !== 'drop' || isOwn) return false;
  if (conditions.some((each) => evaluateCondition(each, pool) === 'no')) return false;
  const mentionsPool = conditions.some(
    (each) => typeof each !== 'string' && !each.not && evaluateCondition(each, pool) === 'yes',
  );
  return mentionsPool || chain === 'DOCKER-USER';
}

/** True if the pool's packets would still be dropped if the policy and every other dropping rule accepted them. */
function dropsPoolByItself(forward: ForwardChain, pool: Prefix, suspectRule: Rule): boolean {
  const relaxRules = (rules: readonly Rule[]): readonly Rule[] =>
    rules.map((rule) =>
      rule.action === 'drop' && rule !== suspectRule ? { ...rule, action: 'accept' } : rule,
    );
  const chains = new Map([...forward.chains].map(([name, rules]) => [name, relaxRules(rules)]));
  return (
    predictVerdict(
      { ...forward, policy: 'accept', rules: relaxRules(forward.rules), chains },
      pool,
    ) !== 'accepted'
  );
}

function describeDropRule(
  { program, label }: ForwardChain,
  name: string,
  { text = '' }: Rule,
): DropRule {
  if (program !== 'nft')
    return { chain: `${name} of ${program}`, rule: text, command: `${program} -D ${name} ${text}` };
  const [family, table] = label.split(' ');
  const path = `${family} ${table} ${name}`;
  return { chain: `${path} of nft`, rule: text, command: `nft delete rule ${path} ${text}` };
}
