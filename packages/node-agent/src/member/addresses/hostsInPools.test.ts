import { must } from '@hedgerow/core';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, it, vi } from 'vitest';
import { hostsInPools, type PoolSources } from '../status/localPools.ts';

it('hostsInPools scans the members again only after they or the pools have changed', () => {
  const members = new Map([
    ['Ka', { nodeAddresses: ['192.0.2.3'] }],
    ['Kb', { nodeAddresses: ['192.0.3.3'] }],
  ]);
  const replica = { members, memberChanges: 2 };
  const walks = vi.spyOn(members, Symbol.iterator as never);
  const inside = (prefix: string): readonly string[] => {
    const parts = { pools: [must(parsePoolSpec(`lan=${prefix}`))], env: { replica } };
    return hostsInPools(parts as unknown as PoolSources).map(([member]) => member);
  };
  expect([inside('192.0.2.0/24'), inside('192.0.2.0/24')]).toEqual([['Ka'], ['Ka']]);
  expect(walks).toHaveBeenCalledTimes(1);
  expect(inside('192.0.2.0/23')).toEqual(['Ka', 'Kb']);
  members.set('Ka', { nodeAddresses: ['198.51.100.3'] });
  replica.memberChanges += 1;
  expect(inside('192.0.2.0/23')).toEqual(['Kb']);
});
