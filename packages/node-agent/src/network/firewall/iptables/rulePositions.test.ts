import { expect, test } from 'vitest';
import { jumpPositions } from './rulePositions.ts';

const table = new Map([
  ['logdrop', ['-j LOG', '-j DROP']],
  ['picky', ['-p tcp -j DROP', '-j REJECT']],
  ['DOCKER-USER', ['-j DROP']],
]);

/** `first` and `last` stand for our two groups of rules. */
function arranged(name: string, chain: string): string {
  const rules = chain.split(', ');
  const isOthers = (rule: string) => rule.startsWith('-');
  const ahead = (group: string) =>
    rules.includes(group)
      ? rules.slice(0, rules.indexOf(group)).filter(isOthers).length
      : undefined;
  const others = rules.filter(isOthers);
  const current = { first: ahead('first'), last: ahead('last') };
  const { first, last } = jumpPositions({ name, others, current, table, pools: ['10.0.0.0/16'] });
  return others.toSpliced(last, 0, 'last').toSpliced(first, 0, 'first').join(', ');
}

test.each([
  ['-j REJECT', 'first, last, -j REJECT'],
  ['first, -j REJECT, last', 'first, last, -j REJECT'],
  ['-m comment --comment "a b" -j DROP', 'first, last, -m comment --comment "a b" -j DROP'],
  ['-p tcp -j DROP, -j LOG, -j DROP', 'first, -p tcp -j DROP, last, -j LOG, -j DROP'],
  ['-j logdrop', 'first, last, -j logdrop'],
  ['-j picky', 'first, -j picky, last'],
  ['-j DROP, first, last', '-j DROP, first, last'],
  ['-d 10.0.0.9/32 -j DROP', '-d 10.0.0.9/32 -j DROP, first, last'],
  ['first, -j DOCKER-USER, -j DOCKER, last', '-j DOCKER-USER, first, -j DOCKER, last'],
])(
  'inserting the agent\'s rule groups "first" and "last" turns the FORWARD chain "%s" into "%s", which then stays',
  (before, after) => {
    expect(arranged('FORWARD', before)).toBe(after);
    expect(arranged('FORWARD', after)).toBe(after);
  },
);

test("the user's rules in DOCKER-USER come first", () => {
  expect(arranged('DOCKER-USER', '-p tcp -j DROP, -j RETURN')).toContain('DROP, first, -j RETURN');
});
