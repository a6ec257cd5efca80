import { prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { desiredState, unmanagedState } from '../desiredState.ts';
import { tableFromSections } from '../kernel/sections.ts';
import { applyState } from '../reconcile.ts';
import type { KernelInputs, KernelOptions } from '../state.ts';
import { FakeKernel, testInputs, testPools } from '../testKernel.ts';
import { tunnelRouteBuilder } from '../tunnel/device.ts';
import { sectionsOf } from './packetFilter.ts';

const device = 'hedgerowabcdef';
const options = { routes: 'vxlan', forwarding: 'on', dns: 'on' } as const;
const stateWith = (changes: Partial<KernelInputs> = {}) =>
  desiredState(testInputs({ options, ...changes }));

function chainsWith(changes: Partial<KernelInputs>) {
  const sections = Object.values(sectionsOf(stateWith(changes)));
  return tableFromSections(
    device,
    sections.filter((each) => each !== undefined),
  ).chains;
}

test('each hook has one filter chain, which stays short with many pools', () => {
  const pools = testPools(...Array.from({ length: 20 }, (_, at) => `p${at}=10.${at}.0.0/16`));
  const [address, prefix] = [prefixOf('192.0.2.1/32'), prefixOf('192.0.2.0/24')];
  const networks = [{ device: 'eth0', isBridge: false, address, prefix }];
  const hooked = chainsWith({ pools, networks }).filter(({ hook }) =>
    hook?.startsWith('type filter'),
  );
  expect(hooked.map(({ name }) => name)).toEqual([
    'prerouting',
    'input',
    'forward',
    'output',
    'postrouting',
  ]);
  for (const { rules } of hooked) expect(rules.length).toBeLessThanOrEqual(3);
});

test.each<Partial<KernelInputs>>([
  { vpn: [{ device: 'wg0', address: '192.0.2.1', prefix: '192.0.2.0/24' }] },
  {
    options: { ...options, routes: 'wireguard' },
    sessions: { key: 'own', endpoints: new Map(), expired: [] },
  },
])(
  'no section of the packet filter accepts a packet, because that would skip the later sections (case %#)',
  (changes) => {
    const probeRoutes = [
      tunnelRouteBuilder(testInputs().network)('10.0.9.0/26', 'cedar', '192.0.2.3'),
    ];
    const pools = testPools('a=10.0.0.0/16', 'b=10.8.0.0/16,isolated=true');
    const closedBridges = [
      { device: 'br-a', subnet: '10.0.0.0/16', restriction: 'internal' },
    ] as const;
    const chains = chainsWith({ ...changes, probeRoutes, pools, closedBridges });
    expect(chains.flatMap(({ rules }) => rules).join()).not.toContain('accept');
    const hooked = chains.filter(({ hook }) => hook !== undefined);
    expect(hooked.flatMap(({ rules }) => rules).join()).not.toMatch(/goto|return/);
    expect(new Set(chains.map(({ name }) => name)).size).toBe(chains.length);
  },
);

test('the agent keeps exactly one nftables table, whose name follows from the options', async () => {
  const kernel = new FakeKernel();
  for (const suffix of ['', '_dns']) kernel.tables.set(device + suffix, ['drop']);
  const steps: [KernelOptions, string][] = [
    [options, `${device}_dns`],
    [{ routes: 'vxlan', forwarding: 'accept' }, `${device}_dns`],
    [{ routes: 'vxlan', forwarding: 'on' }, `${device}_dns`],
    [{ routes: 'vxlan' }, device],
    [{ routes: 'vxlan', dns: 'on' }, `${device}_dns`],
  ];
  for (const [each, name] of steps) {
    await applyState(stateWith({ options: each }), kernel);
    expect([...kernel.tables.keys()]).toEqual([name]);
  }
  await applyState(unmanagedState(testInputs().network, testInputs().pools), kernel);
  expect(kernel.tables.size).toBe(0);
});

test('pools stay separate at every step when the option forwarding comes and goes', async () => {
  const kernel = new FakeKernel();
  const pools = testPools('a=10.0.0.0/16', 'b=10.8.0.0/16,isolated=true');
  const copies = () => [...kernel.tables.values()].filter((rules) => /tcp reset/.test(`${rules}`));
  const run = kernel.run.bind(kernel);
  await applyState(stateWith({ pools, options: { routes: 'host-gw' } }), kernel);
  kernel.run = async (...call) => {
    const output = await run(...call);
    expect(copies()).not.toEqual([]);
    return output;
  };
  for (const more of [{ forwarding: 'on' } as const, {}]) {
    const state = stateWith({ pools, options: { routes: 'host-gw', ...more } });
    expect((await applyState(state, kernel)).failures).toEqual({});
    expect(copies()).toHaveLength(1);
  }
});

test('an agent rewrites the table at its start, and when a rule has changed under the same comment', async () => {
  const kernel = Object.assign(new FakeKernel(), { ownTables: new Map<string, string>() });
  const writes = async () => (await applyState(stateWith(), kernel)).written['packet filter'];
  expect([await writes(), await writes()]).toEqual([1, undefined]);
  kernel.ownTables.clear();
  expect([await writes(), await writes()]).toEqual([1, undefined]);
  const rules = kernel.tables.get(`${device}_dns`) ?? [];
  rules[0] = rules[0]?.replace('192.0.2.2', '192.0.2.9') ?? '';
  expect([await writes(), await writes()]).toEqual([1, undefined]);
});

test('a failure of nft that no rule caused, such as a lack of memory, leaves the existing table unchanged', async () => {
  const kernel = new FakeKernel();
  await applyState(stateWith(), kernel);
  const before = structuredClone(kernel.tables);
  const run = kernel.run.bind(kernel);
  kernel.run = async (program, args, input) =>
    args.join().includes('pool_sources')
      ? { status: 1, stdout: '', stderr: 'Error: Could not process rule: Cannot allocate memory' }
      : run(program, args, input);
  const outcome = await applyState(stateWith({ isGone: () => true }), kernel);
  expect(outcome).toMatchObject({ lacksTunnelFilter: true });
  expect(outcome.isTunnelClosed).toBeUndefined();
  expect(kernel.tables).toEqual(before);
});
