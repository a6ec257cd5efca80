import { prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { orphanedRouteWarnings } from './orphanedRoutes.ts';

/** The advised commands on a host with routes to `there`, in a cluster with the pool 10.99.0.0/20. */
async function commands(
  there: readonly string[],
  present: readonly string[] = [],
): Promise<readonly (string | undefined)[]> {
  const table = {
    list: async () => there.map((prefix) => ({ prefix, via: '192.0.2.2' })),
    apply: async () => [],
  };
  const told = await orphanedRouteWarnings(
    [{ prefix: '10.99.0.0/20' }],
    table,
    present.map(prefixOf),
  );
  return told.map(({ remedy }) => remedy?.split('run: ip ')[1]);
}

test('leftover routes of a cluster without an agent on this host get a warning, with commands that remove them', async () => {
  const old = ['10.244.0.0/22', '10.244.6.0/23', '10.244.8.0/21', 'fd00:244::/65'];
  expect(await commands([...old, '10.99.1.0/24'])).toEqual([
    'route flush root 10.244.0.0/20 proto 104',
    '-6 route flush root fd00:244::/65 proto 104',
  ]);
});

test('the routes of another cluster whose agent runs get no warning', async () => {
  expect(await commands(['10.244.0.0/22'], ['10.244.0.0/20'])).toEqual([]);
  expect(await commands([])).toEqual([]);
});

test('the advised flush commands cover no pool in use, and do not merge distant routes', async () => {
  const told = await commands(
    ['10.99.32.0/24', '10.98.0.0/24', '10.99.64.0/24'],
    ['10.99.48.0/20'],
  );
  expect(told).toEqual([
    'route flush root 10.98.0.0/24 proto 104',
    'route flush root 10.99.32.0/24 proto 104',
    'route flush root 10.99.64.0/24 proto 104',
  ]);
});

test("a route to a draining member's stand-in address gets no warning", async () => {
  expect(await commands(['251.83.68.0/32', 'fdf1:1:2::3/128'])).toEqual([]);
});
