import { prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { desiredState } from '../desiredState.ts';
import type { KernelInputs } from '../state.ts';
import { testInputs, testPools } from '../testKernel.ts';

const whole = ['10.0.0.0/16'];
const on = (device: string, address: string, prefix: string) => ({
  networks: [
    { device, isBridge: true, address: prefixOf(`${address}/32`), prefix: prefixOf(prefix) },
  ],
});
const grown = { grownFrom: ['10.0.0.0/17'], exclude: ['10.0.127.254/31'] };

test.each<[string, Partial<KernelInputs>, string[]]>([
  ['no known members', { members: new Map() }, whole],
  ["Docker's bridge", on('hedgerow0', '10.0.0.1', '10.0.0.0/16'), whole],
  ['a CNI bridge', on('cni0', '10.0.0.1', '10.0.0.0/16'), whole],
  ['a grown pool', { pools: testInputs().pools.map((pool) => ({ ...pool, ...grown })) }, whole],
  ['a LAN in the pool', on('br0', '10.0.0.7', '10.0.0.0/17'), ['10.0.128.0/17']],
  ['a LAN around the pool', on('br0', '10.9.0.7', '10.0.0.0/8'), []],
  [
    "another member's LAN",
    { members: new Map([['birch', { nodeAddresses: ['10.0.0.7'], dial: [] }]]) },
    [],
  ],
  ['an exclusion', { pools: testPools('a=10.0.0.0/16,exclude=10.0.128.0/17') }, ['10.0.0.0/17']],
  ['a migration', { fenced: ['a'] }, []],
  ['an unrouted pool', { pools: testPools('a=10.0.0.0/16,routes=none') }, []],
])(
  'a starting agent blackholes and filters only space that is used by containers alone, with %s',
  (_name, inputs, closed) => {
    const { blackholes, poolFilter } = desiredState(testInputs({ holdings: undefined, ...inputs }));
    expect(blackholes?.prefixes ?? []).toEqual(closed);
    expect(poolFilter?.chains.length).toBe(closed.length === 0 ? 0 : 3);
  },
);

test.each(['host-gw', 'export'] as const)(
  'mode %s neither filters pool traffic on the uplink nor blackholes the whole pool',
  (routes) => {
    const state = desiredState(testInputs({ options: { routes, forwarding: 'on' } }));
    expect(state.poolFilter?.chains.map(({ name }) => name)).toEqual(['other_networks']);
    expect(state.blackholes?.prefixes).not.toContain(whole[0]);
  },
);
