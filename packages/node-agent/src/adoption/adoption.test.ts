/** What is read of other allocators, and what is made of it. The whole story is in tests/callers/import.test.ts. */
import { ok, refuse } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { planSteps, settled } from './plan.ts';
import { planText, refusalsIn } from './planText.ts';

it('a plan tells what lives here, what is done, and who speaks against the rest', () => {
  const of = (address: string, container: string) => ({
    ...{ address, container, network: 'old', interface: 'eth0' },
  });
  const foreign = [
    of('10.244.0.10', 'a'),
    of('10.244.0.9', 'b'),
    of('10.244.0.8', 'c'),
    of('10.244.0.7', 'd'),
  ];
  const here = new Map([
    ['10.244.0.10', '/run/netns/a'],
    ['10.244.0.9', ''],
    ['10.244.0.8', ''],
  ]);
  const attachment = { container: 'b', interface: 'eth0' };
  const steps = planSteps(
    {
      holder: (address) =>
        ok(address === '10.244.0.9' ? { network: 'old', attachment } : undefined),
      probe: (address) =>
        address === '10.244.0.8'
          ? refuse('not-here', 'it belongs to node birch')
          : ok({ pool: 'default' }),
    },
    foreign,
    here,
  );
  expect(steps.map(({ address, state }) => `${address} ${state}`)).toEqual([
    '10.244.0.7 gone',
    '10.244.0.8 refused',
    '10.244.0.9 adopted',
    '10.244.0.10 adopt',
  ]);
  const plan = { steps, objections: ['no pool has it'] };
  expect(refusalsIn(plan)).toBe(2);
  expect(planText(plan)).toContain('REFUSE  10.244.0.8  old/c:eth0: it belongs to node birch');
});

it('an address whose block another node has is adopted once that came, and refused when it did not', () => {
  const foreign = [{ address: '10.244.0.8', container: 'c', network: 'old', interface: 'eth0' }];
  const plan = (from?: string) =>
    planSteps(
      { holder: () => ok(undefined), probe: () => ok({ pool: 'default', ...(from && { from }) }) },
      foreign,
      new Map([['10.244.0.8', '/run/netns/c']]),
    );
  const [asked, came] = [plan('birch'), plan()];
  expect(asked).toMatchObject([
    { state: 'adopt', reason: expect.stringContaining("node birch's") },
  ]);
  expect(settled(asked)).toMatchObject([
    { state: 'refused', reason: expect.stringContaining('belongs to node birch') },
  ]);
  expect(settled(came)).toEqual(came);
});
