import { prefixOf } from '@hedgerow/core/address';
import { expect, it } from 'vitest';
import { batchLine, parseRoutes } from '../../support/routeTable.ts';
import { routeChanges } from '../routes/routes.ts';
import { testInputs } from '../testKernel.ts';
import { exportMode } from './export.ts';

const address = prefixOf('10.0.0.1/32');
const networks = [{ device: 'cni0', isBridge: true, address, prefix: prefixOf('10.0.0.0/16') }];
const defaultHops = [{ address: prefixOf('192.0.2.9/32'), device: 'eth0' }];
const { routes } = exportMode.desired(testInputs({ networks, defaultHops }));

it('export mode writes no route without a bridge, or without a default router', () => {
  expect(exportMode.desired(testInputs({ defaultHops })).routes).toEqual([]);
  expect(exportMode.desired(testInputs({ networks })).routes).toEqual([]);
});

it('export mode replaces the route of another mode, and then changes nothing', () => {
  const row = { dst: '10.0.128.0/17', gateway: '192.0.2.2', dev: 'eth0' };
  const changes = (listed: object) =>
    routeChanges(parseRoutes(JSON.stringify([listed]), 32), routes);
  expect(changes(row).map(batchLine)).toEqual([
    'route add 10.0.128.0/17 via 192.0.2.9 proto 104 dev eth0 metric 4711',
    'route del 10.0.128.0/17 via 192.0.2.2 proto 104',
  ]);
  expect(changes({ ...row, gateway: '192.0.2.9', metric: 4711 })).toEqual([]);
});
