import { expect, it } from 'vitest';
import { formatPrefix } from '../address/index.ts';
import {
  announcedRanges,
  maxListedRanges,
  mayOmitRanges,
  withoutRangeGateways,
  withRangeGateways,
} from '../cluster/blocks/index.ts';
import { isHostPrefixes } from '../entries/hostPrefixes.ts';
import { parsePoolSpec } from '../pool/index.ts';
import type { Replica } from '../replica/types.ts';
import { must } from '../result.ts';
import { publishedRanges } from './list.ts';

const pools = [
  'pods=10.1.0.0/16,block=24,subnet=block',
  'links=10.2.0.0/16,block=31,subnet=block',
  'six=fd00::/48,block=64,subnet=block',
  'flat=10.3.0.0/16,block=24',
].map((spec) => must(parsePoolSpec(spec)));
const podRanges = (count: number) =>
  Array.from({ length: count }, (_, at) => ({ pool: 'pods', prefix: `10.1.${at}.0/24` }));

it("ranges and a host's own addresses are told apart, even where their prefixes merge", () => {
  const addresses = ['10.1.9.7/32', '10.2.0.1/32', '10.3.5.1/32'];
  const ranges = [
    { pool: 'pods', prefix: '10.1.4.0/24' },
    { pool: 'links', prefix: '10.2.0.0/31' },
    { pool: 'six', prefix: 'fd00:0:0:7::/64' },
  ];
  const inPools = withRangeGateways(pools, addresses, ranges);
  expect(isHostPrefixes(inPools)).toBe(true);
  expect(announcedRanges(pools, { inPools })).toEqual(ranges);
  expect(withoutRangeGateways(pools, { inPools }).map(formatPrefix)).toEqual(addresses);
});

it.each([
  [[], maxListedRanges, maxListedRanges, false],
  [[], 100, 64, true],
  [['10.3.0.9/32'], 100, 63, true],
  [['10.3.1.0/24'], 1, 0, true],
])('with the addresses %j and %i ranges, a host announces %i', (addresses, count, fit, isFull) => {
  const inPools = withRangeGateways(pools, addresses, podRanges(count));
  expect(isHostPrefixes(inPools)).toBe(true);
  expect(inPools).toEqual(expect.arrayContaining(addresses));
  expect(announcedRanges(pools, { inPools })).toEqual(podRanges(fit));
  expect(mayOmitRanges({ inPools })).toBe(isFull);
});

it('an announced range counts only for the member that owns it', () => {
  const inPools = withRangeGateways(pools, [], podRanges(1));
  const replica = {
    pools: { current: new Map(pools.map((pool) => [pool.name, pool])) },
    members: new Map(['owner', 'former'].map((member) => [member, { inPools }])),
    pins: { inForce: () => [] },
    view: { lookup: () => ({ owner: 'owner' }) },
  } as unknown as Replica;
  expect(publishedRanges(replica)).toEqual([{ ...podRanges(1)[0], member: 'owner' }]);
});
