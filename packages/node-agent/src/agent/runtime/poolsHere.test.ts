import { must } from '@hedgerow/core';
import { parsePoolSpec } from '@hedgerow/core/pool';
import { expect, test } from 'vitest';
import type { Parts } from './parts.ts';
import { poolsHere } from './poolsHere.ts';

const fences = { of: () => new Map() };
const signer = { member: 'Ka' };

test('what a revoked member said of its host keeps nothing back any more', () => {
  const said = { nodeAddresses: ['203.0.113.2'], inPools: ['203.0.113.64/26'] };
  const keptWith = (isAdmitted: boolean): unknown => {
    const replica = {
      members: new Map([['Kb', said]]),
      admissions: { isAdmitted: () => isAdmitted },
      fences,
    };
    const pools = [must(parsePoolSpec('lan=203.0.113.0/24'))];
    const near = { networks: [], addresses: [], routers: [] };
    const env = { replica, signer } as unknown as Parts['env'];
    return poolsHere({ pools, near, env }, [])[0]?.exclude;
  };
  expect(keptWith(true)).toEqual(['203.0.113.2/32', '203.0.113.64/26']);
  expect(keptWith(false)).toBeUndefined();
});

test('of a thousand hosts in a pool those in blocks of this node are kept back in any case', () => {
  const hosts = Array.from({ length: 1000 }, (_, at) => `10.77.${at >> 2}.${(at & 3) * 64 + 9}`);
  const members = new Map(hosts.map((host) => [host, { nodeAddresses: [host] }]));
  const env = {
    replica: { members, admissions: { isAdmitted: () => true }, fences },
    signer,
  } as unknown as Parts['env'];
  const pools = [must(parsePoolSpec('lan=10.77.0.0/16'))];
  const near = { networks: [], addresses: [], routers: [] };
  const [pool] = poolsHere({ pools, near, env }, [{ prefix: '10.77.249.0/26', use: 'committed' }]);
  expect(pool?.exclude).toContain('10.77.249.9/32');
  expect(pool?.exclude).toHaveLength(512);
});
