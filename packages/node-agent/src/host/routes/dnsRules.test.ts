// The rules that divert queries are kept like the other firewall rules, and never endanger those.
import { expect, it } from 'vitest';
import { desiredState } from './desiredState.ts';
import { applyState } from './reconcile.ts';
import type { KernelState } from './state.ts';
import { FakeKernel, testInputs } from './testKernel.ts';

function stateWith(dns: 'on' | 'off'): KernelState {
  return desiredState(
    testInputs({ options: { routes: 'vxlan', forwarding: 'on', dns }, lacksIpv6: true }),
  );
}

function createKernel(): FakeKernel {
  const kernel = new FakeKernel();
  kernel.missing.add('ip6tables-save');
  for (const chain of ['raw OUTPUT', 'nat OUTPUT', 'nat PREROUTING', 'filter INPUT'])
    kernel.chains.set(chain, []);
  return kernel;
}

it('puts its rules ahead of a final REJECT and of the accept between pools', async () => {
  const kernel = createKernel();
  kernel.chains.set('filter INPUT', ['-j REJECT']);
  const targets = (chain: string) =>
    kernel.chains.get(chain)?.map((rule) => /-j (\w+)/.exec(rule)?.[1]);
  expect((await applyState(stateWith('on'), kernel)).failures).toEqual({});
  expect(targets('filter INPUT')).toEqual(['ACCEPT', 'DROP', 'DROP', 'REJECT']);
  expect(targets('raw PREROUTING')).toEqual(['CT', 'CT', 'CT', 'ACCEPT']);
  await applyState(stateWith('off'), kernel);
  expect(targets('filter INPUT')).toEqual(['REJECT']);
});

it('still masquerades if the kernel lacks the string match', async () => {
  const kernel = createKernel();
  const run = kernel.run.bind(kernel);
  kernel.run = async (program, args, input) =>
    input?.includes('-m string')
      ? { status: 1, stdout: '', stderr: 'no string match' }
      : run(program, args, input);
  const { failures } = await applyState(stateWith('on'), kernel);
  expect(failures['IPv4 firewall rules']).toContain('no string match');
  expect(kernel.chains.get('nat POSTROUTING')?.join()).toContain('MASQUERADE');
});

it('moves queries to a new conntrack zone after a repair, and only then', async () => {
  const kernel = createKernel();
  const zonesAfterRound = async (): Promise<readonly string[]> => {
    await applyState(stateWith('on'), kernel);
    return [...new Set([...kernel.chains.values()].join().match(/--zone-orig \d+/g))];
  };
  const first = await zonesAfterRound();
  expect(await zonesAfterRound()).toEqual(first);
  kernel.chains.set('nat PREROUTING', []);
  const second = await zonesAfterRound();
  expect(second).toHaveLength(1);
  expect(second).not.toEqual(first);
});
