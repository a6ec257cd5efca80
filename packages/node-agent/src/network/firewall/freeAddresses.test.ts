import { prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { desiredState } from '../desiredState.ts';
import type { KernelInputs } from '../state.ts';
import { testInputs, testPools } from '../testKernel.ts';

const bridge = (device: string, address: string, prefix: string) => ({
  device,
  isBridge: true,
  address: prefixOf(`${address}/32`),
  prefix: prefixOf(prefix),
});
const ofDocker = bridge('hedgerow0', '10.0.0.1', '10.0.0.0/16');

test.each<[string, Partial<KernelInputs>, string[]]>([
  ['blocks and reserve', {}, ['10.0.0.0/23']],
  ['unconfirmed space', { holdings: undefined }, []],
  ['a hold-down', { holdings: [{ pool: 'a', prefix: '10.0.0.0/24', use: 'resting' }] }, []],
  ['a migration', { fenced: ['a'] }, []],
  ['a pool for live migration', { pools: testPools('a=10.0.0.0/16,block=32,sticky=1d') }, []],
  ['an unrouted pool', { pools: testPools('a=10.0.0.0/16,routes=none', 'b=10.1.0.0/16') }, []],
  ['an exclusion', { pools: testPools('a=10.0.0.0/16,exclude=10.0.1.0/24') }, ['10.0.0.0/24']],
  ['a LAN', { networks: [ofDocker, bridge('br0', '10.0.1.7', '10.0.1.0/24')] }, ['10.0.0.0/24']],
  ['forwarding off', { options: { routes: 'vxlan', forwarding: 'off' } }, []],
  ['an old kernel', { lacksResets: true }, []],
])(
  "resets only in the space of this host's own containers, with %s",
  (_name, changes, expected) => {
    const { resets } = desiredState(testInputs({ networks: [ofDocker], ...changes }));
    const rules = resets?.chains.flatMap((chain) => chain.rules) ?? [];
    const prefixes = rules.flatMap((rule) => /daddr \{ (.*?) \}.* reject/.exec(rule)?.[1] ?? []);
    expect(prefixes).toEqual([...expected, ...expected]);
  },
);
