import { expect, test } from 'vitest';
import { type RouteChange, removeLeftRoutes, tableOf } from './kernel.ts';

const via = '192.0.2.2';

/** A host with routes to these prefixes, and what is changed there. */
function host(...prefixes: readonly string[]) {
  const changes: RouteChange[] = [];
  const table = {
    list: async () => prefixes.map((prefix) => ({ prefix, via })),
    apply: async (more: readonly RouteChange[]) => {
      changes.push(...more);
      return [];
    },
  };
  return { table, changes };
}

test('routes of another cluster on this host are not seen, and so never removed', async () => {
  const { table, changes } = host('10.244.1.0/24', '10.99.1.0/24', 'fd00::/64');
  const pools = [{ prefix: '10.244.0.0/16' }];
  expect(await tableOf(() => pools, table).list()).toEqual([{ prefix: '10.244.1.0/24', via }]);
  expect(await removeLeftRoutes(pools, table)).toBe(1);
  expect(changes).toEqual([{ action: 'delete', route: { prefix: '10.244.1.0/24', via } }]);
});

test('a route into two neighbouring pools is of both', async () => {
  const { table } = host('10.0.0.0/23', '10.0.0.0/22');
  const pools = [{ prefix: '10.0.0.0/24' }, { prefix: '10.0.1.0/24' }];
  expect(await tableOf(() => pools, table).list()).toEqual([{ prefix: '10.0.0.0/23', via }]);
});
