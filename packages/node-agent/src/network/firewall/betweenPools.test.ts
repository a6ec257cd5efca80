import { expect, test } from 'vitest';
import { desiredState } from '../desiredState.ts';
import { noRules, tableFromSections } from '../kernel/sections.ts';
import type { KernelInputs } from '../state.ts';
import { testInputs, testPools } from '../testKernel.ts';
import { tunnelRouteBuilder } from '../tunnel/device.ts';

function rulesOf(changes: Partial<KernelInputs>): readonly string[] {
  const { betweenPools, separation = noRules } = desiredState(testInputs(changes));
  const chains = [...(betweenPools?.chains ?? []), ...tableFromSections('', [separation]).chains];
  return chains.flatMap(({ rules }) => rules);
}

test.each(['vxlan', 'host-gw', 'export'] as const)(
  '%s separates an isolated pool from the routed pools of its family, also without forwarding',
  (routes) => {
    const pools = testPools(
      'a=10.0.0.0/16',
      'back=10.1.0.0/16,isolated=true',
      'lan=192.0.2.0/24,routes=none',
      'back6=fd00:1::/64,isolated=true',
    );
    const drops = rulesOf({ pools, options: { routes } }).filter((rule) => /^ip.*drop$/.test(rule));
    expect(drops).toEqual([
      'ip saddr { 10.1.0.0/16 } ip daddr { 10.0.0.0/16 } counter drop',
      'ip saddr { 10.0.0.0/16 } ip daddr { 10.1.0.0/16 } counter drop',
    ]);
  },
);

test('pools that are not isolated get no firewall rules between them', () => {
  expect(rulesOf({ pools: testPools('a=10.0.0.0/16', 'b=10.1.0.0/16') })).toEqual([]);
});

test.each([
  [{ routes: 'host-gw', forwarding: 'on' }, true],
  [{ routes: 'vxlan' }, true],
  [{ routes: 'host-gw' }, false],
] as const)(
  'with %j, traffic between the ranges of a pool keeps its source: %s',
  (options, keeps) => {
    const rules = rulesOf({ pools: testPools('a=10.0.0.0/16,block=24,subnet=block'), options });
    const rule = 'ip saddr { 10.0.0.0/16 } ip daddr { 10.0.0.0/16 } snat ip to ip saddr';
    expect(rules).toEqual(keeps ? ['ct status dnat accept', rule] : []);
  },
);

test('an agent that writes only routes removes the rules of a pool that is no longer isolated', () => {
  const inputs = testInputs({ options: { routes: 'host-gw' }, hasUsedIsolation: true });
  expect(desiredState(inputs).betweenPools?.chains).toEqual([]);
});

test('hold-down probes get TTL 255, so that they pass the isolation rules of a forgotten host', () => {
  const route = tunnelRouteBuilder(testInputs().network, [])('10.0.9.0/26', 'cedar', '192.0.2.3');
  expect(rulesOf({ probeRoutes: [route] })).toEqual([expect.stringContaining('ip ttl set 255')]);
});
