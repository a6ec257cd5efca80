import { expect, test } from 'vitest';
import { poolRouteTable } from './routeTable.ts';

const via = '192.0.2.2';

/** A host with routes to these prefixes. */
function host(...prefixes: readonly string[]) {
  return { list: async () => prefixes.map((prefix) => ({ prefix, via })), apply: async () => [] };
}

test('routes of another cluster on this host are not seen, and so never removed', async () => {
  const table = host('10.244.1.0/24', '10.99.1.0/24', 'fd00::/64');
  const pools = [{ prefix: '10.244.0.0/16' }];
  expect(await poolRouteTable(() => pools, table).list()).toEqual([
    { prefix: '10.244.1.0/24', via },
  ]);
});

test('a route that spans two adjacent pools belongs to the cluster, but a wider one does not', async () => {
  const table = host('10.0.0.0/23', '10.0.0.0/22');
  const pools = [{ prefix: '10.0.0.0/24' }, { prefix: '10.0.1.0/24' }];
  expect(await poolRouteTable(() => pools, table).list()).toEqual([{ prefix: '10.0.0.0/23', via }]);
});
