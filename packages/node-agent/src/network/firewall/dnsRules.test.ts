// The rules that divert queries are kept like the other firewall rules, and never endanger those.
import { expect, it } from 'vitest';
import { desiredState } from '../desiredState.ts';
import { applyState } from '../reconcile.ts';
import type { KernelState } from '../state.ts';
import { FakeKernel, testInputs } from '../testKernel.ts';

function stateWith(dns: 'on' | 'off'): KernelState {
  return desiredState(
    testInputs({ options: { routes: 'vxlan', forwarding: 'on', dns }, lacksIpv6: true }),
  );
}

function createKernel(): FakeKernel {
  const kernel = new FakeKernel();
  kernel.missing.add('ip6tables-save');
  kernel.chains.set('filter INPUT', []);
  return kernel;
}

it('the agent puts its DNS rules ahead of a final REJECT, and removes them when DNS is off', async () => {
  const kernel = createKernel();
  kernel.chains.set('filter INPUT', ['-j REJECT']);
  const targets = (chain: string) =>
    kernel.rulesFrom(chain).map((rule) => /-j (\w+)/.exec(rule)?.[1]);
  expect((await applyState(stateWith('on'), kernel)).failures).toEqual({});
  expect(targets('filter INPUT')).toEqual(['ACCEPT', 'DROP', 'DROP', 'REJECT']);
  expect([...kernel.tables.values()].join()).toContain('redirect');
  await applyState(stateWith('off'), kernel);
  expect(targets('filter INPUT')).toEqual(['REJECT']);
  expect([...kernel.tables.values()].join()).not.toContain('redirect');
});

it('the agent still filters and masquerades if the kernel cannot redirect DNS queries', async () => {
  const kernel = createKernel();
  const run = kernel.run.bind(kernel);
  kernel.run = async (program, args, input) =>
    args.join().includes('redirect')
      ? { status: 1, stdout: '', stderr: 'Error: no redirect' }
      : run(program, args, input);
  const { failures, lacksTunnelFilter } = await applyState(stateWith('on'), kernel);
  expect(failures['packet filter']).toMatch(/refuses the DNS rules.*no redirect/);
  expect(lacksTunnelFilter).toBeUndefined();
  expect([...kernel.tables.values()].join()).toMatch(/tunnel_senders.*pool_sources/);
  kernel.writes.length = 0;
  await applyState(stateWith('on'), kernel);
  expect(kernel.writes).toEqual([]);
  expect(kernel.rulesFrom('nat POSTROUTING').join()).toContain('MASQUERADE');
});
