import { expect, test } from 'vitest';
import { preserveSourceTable } from './preserveSources.ts';

const routed = (prefix: string) => ({ prefix, subnet: 'pool', blockLength: 26 }) as const;
const network = `sha256:${'0123456789abcdef'.repeat(4)}`;
const lan = { ...routed('192.0.2.0/24'), routes: 'none' } as const;
const chainsOf = (pools: Parameters<typeof preserveSourceTable>[1]) =>
  preserveSourceTable(network, pools, 'on').chains;
const sourceRules = (pools: Parameters<typeof chainsOf>[0]) =>
  chainsOf(pools)
    .flatMap(({ rules }) => rules)
    .join('\n');

test('traffic between routed pools of one family is exempt from masquerading', () => {
  const pools = ['10.244.0.0/16', 'fd00:1::/64', '10.245.0.0/20', 'fd00:2::/64'].map(routed);
  const rules = sourceRules([...pools, lan]);
  expect(rules.match(/ip6? saddr \S+ ip6? daddr \{.*\}/g)).toEqual([
    'ip saddr 10.244.0.0/16 ip daddr { 10.245.0.0/20 }',
    'ip6 saddr fd00:1::/64 ip6 daddr { fd00:2::/64 }',
    'ip saddr 10.245.0.0/20 ip daddr { 10.244.0.0/16 }',
    'ip6 saddr fd00:2::/64 ip6 daddr { fd00:1::/64 }',
  ]);
});

test('traffic inside a grown pool is exempt from masquerading', () => {
  const grown = { ...routed('10.244.0.0/15'), grownFrom: ['10.244.0.0/16'] };
  expect(sourceRules([grown])).toContain('ip saddr 10.244.0.0/15 ip daddr { 10.244.0.0/15 }');
});

test("traffic between the hosts' ranges is exempt from masquerading", () => {
  const ranged = { ...routed('10.22.0.0/16'), subnet: 'block' } as const;
  expect(sourceRules([ranged])).toContain('ip saddr 10.22.0.0/16 ip daddr { 10.22.0.0/16 }');
});

test('there are no masquerading exemptions if no family has two routed pools', () => {
  expect(chainsOf([routed('10.244.0.0/16'), routed('fd00:1::/64'), lan])).toEqual([]);
});
