import { expect, it } from 'vitest';
import { tunnelAddresses } from './tunnelAddresses.ts';

it.each([
  ['resting', true],
  ['reserve', false],
])('a leaving node with %s space needs an address to probe from: %s', async (use, isNeeded) => {
  const register = { value: { estate: { holdings: [{ use, prefix: '10.0.0.0/26' }] } } };
  const node = {
    options: { runDir: '/nonexistent' },
    bootId: 'boot',
    pools: [{ name: 'default', prefix: '10.0.0.0/24' }],
    shell: { state: { isLeaving: true, register } },
  } as unknown as Parameters<typeof tunnelAddresses>[0];
  expect(await tunnelAddresses(node)).toEqual({ addresses: [], isComplete: !isNeeded });
});
