import { must } from '@hedgerow/core';
import { parseAddress, prefixOf } from '@hedgerow/core/address';
import type { Fence } from '@hedgerow/core/internal/fence';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import {
  causesAt,
  type PoolFacts,
  type UnavailableCause,
  unavailablePrefixes,
} from './unavailable.ts';

const address = must(parseAddress('10.0.0.70'));
const block = { prefix: '10.0.0.64/26', use: 'committed', isClosed: false } as const;
const nothing: PoolFacts = {
  self: 'Ka',
  zone: 'a',
  fence: undefined,
  holdings: [block],
  hostAndRouters: [],
  memberHosts: [],
  foreign: [],
  held: [],
};
const live = {
  held: [{ address, where: 'web' }],
  foreign: [{ address, mac: '02:00:00:00:00:01', device: 'eth0' }],
};

/** A migration of the block, before or after this node has imported it as its own range. */
function migration(stage: 'none' | 'imported'): Fence {
  const range = [prefixOf(block.prefix)];
  const statements = new Map([['Ka', { generation: 1, stage }]]);
  return {
    generation: 1,
    range,
    fenced: stage === 'none' ? range : [],
    statements,
  } as unknown as Fence;
}

test.each<[string, string, Partial<PoolFacts>, UnavailableCause[]]>([
  ['is free', '', {}, []],
  [
    'is the gateway',
    ',gateway=10.0.0.70',
    { hostAndRouters: [address] },
    ['subnet', 'host-or-router'],
  ],
  ['is outside the ranges', ',range=10.0.0.0/26', {}, ['outside-range']],
  ['is static beside the ranges', ',range=10.0.0.0/26,static=10.0.0.70', {}, ['static']],
  ['is static and live', ',static=10.0.0.70', live, ['held', 'foreign', 'static']],
  ['is live before the import', '', { ...live, fence: migration('none') }, ['fenced']],
  ['is live after the import', '', { ...live, fence: migration('imported') }, ['held']],
  ['is in a closed block', '', { holdings: [{ ...block, isClosed: true }] }, ['closed']],
  [
    'is excluded in a hold-down',
    ',exclude=10.0.0.70',
    { holdings: [{ ...block, use: 'resting' }] },
    ['pool-excluded', 'hold-down'],
  ],
  ['this node owns outside the zones', ',zone=b', {}, ['outside-zone']],
  ['a node of another zone owns', ',zone=b', { holdings: [] }, []],
])(
  'causesAt lists all the reasons, if any, not to allocate an address that %s',
  (_, settings, facts, expected) => {
    const pool = must(parsePoolSpec(`p=10.0.0.0/24,block=26${settings}`));
    const unavailable = unavailablePrefixes(pool, { ...nothing, ...facts });
    expect(causesAt(pool, unavailable, address).map(({ cause }) => cause)).toEqual(expected);
  },
);
