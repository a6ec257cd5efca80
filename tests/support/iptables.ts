// Compares iptables rules by their effect, whether or not they are in the agent's chains.

/**
 * Returns the rules in the output of `iptables-save`, with each jump to a chain of the agent replaced by that chain's
 * rules. It omits the agent's comments, and splits the rule that older releases had for both replies and DNAT.
 */
export function inlineChains(saved: string): readonly string[] {
  const tables = saved
    .replace(/ -m comment --comment "?hedgerow\S*/g, '')
    .replace(/^(.*)(RELATED,ESTABLISHED),DNAT(.*)/gm, '$1$2$3\n$1DNAT$3')
    .split(/^\*/m);
  return tables.flatMap((table) => {
    const rules = table.split('\n').filter((line) => line.startsWith('-A '));
    const shared = rules.filter((rule) => !rule.startsWith('-A hedgerow'));
    return shared.flatMap((rule) => {
      const [, parent = '', target] = /^-A (\S+) -j (hedgerow\S+)$/.exec(rule) ?? [];
      if (target === undefined) return rule;
      const own = rules.filter((each) => each.startsWith(`-A ${target} `));
      return own.map((each) => each.replace(target, parent));
    });
  });
}
