/** Reads the output of `iptables -S`. */
import {
  type Condition,
  type ForwardChain,
  interfaceMatch,
  type Rule,
  stateMatch,
} from './chains.ts';

const actionByTarget: ReadonlyMap<string, Rule['action']> = new Map([
  ['ACCEPT', 'accept'],
  ['DROP', 'drop'],
  ['REJECT', 'drop'],
  ['RETURN', 'return'],
]);

/** The FORWARD chain of the filter table, as `program` printed it. */
export function parseIptables(program: string, text: string): ForwardChain {
  const chains = new Map<string, Rule[]>([['FORWARD', []]]);
  for (const line of text.split('\n')) {
    const [verb, name = '', ...words] = line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
    if (verb === '-N') chains.set(name, []);
    if (verb === '-A') chains.get(name)?.push(...parseRule(words, chains));
  }
  return {
    program,
    label: 'FORWARD',
    families: [program.startsWith('ip6') ? 6 : 4],
    policy: /^-P FORWARD DROP/m.test(text) ? 'drop' : 'accept',
    dropsInput: /^-P INPUT DROP/m.test(text),
    rules: chains.get('FORWARD') ?? [],
    chains,
  };
}

/**
 * Parses one iptables rule, whose target comes last. `chains` already has every chain that the rule can jump to,
 * because iptables prints all chains before any rule.
 */
function parseRule(
  words: readonly string[],
  chains: ReadonlyMap<string, unknown>,
): readonly Rule[] {
  const end = words.findLastIndex((word) => word === '-j' || word === '-g');
  if (end < 0) return [];
  const conditions = words.slice(0, end).flatMap((word, at): readonly Condition[] => {
    if (!word.startsWith('-')) return [];
    return [parseCondition(word, words[at + 1] ?? '', words[at - 1] === '!')];
  });
  const target = words[end + 1] ?? '';
  const verdict = actionByTarget.get(target);
  if (verdict !== undefined) return [{ conditions, action: verdict, text: words.join(' ') }];
  const action = words[end] === '-g' ? 'goto' : 'jump';
  return chains.has(target) ? [{ conditions, action, chain: target, text: words.join(' ') }] : [];
}

function parseCondition(option: string, value: string, isNegated: boolean): Condition {
  if (option === '-s' || option === '-d') return { prefixes: [value], not: isNegated };
  if (option === '-i' || option === '-o') return interfaceMatch(value, isNegated);
  if (option === '--ctstate' || option === '--state')
    return stateMatch(value.split(','), isNegated);
  return option === '-m' || option === '--comment' ? 'yes' : 'maybe';
}
