import { expect, test } from 'vitest';
import type { PoolReport } from '../../contract/pools.ts';
import { changedPoolText, poolsText } from './pools.ts';

const lan: PoolReport = {
  name: 'lan',
  prefix: '192.0.2.0/24',
  blockLength: 28,
  subnet: 'pool',
  gateway: '192.0.2.254',
  exclude: ['192.0.2.0/28', '192.0.2.77/32'],
  routes: 'none',
  restMs: 30_000,
  stickyMs: 0,
  quota: 90,
  lowFree: 16,
  highFree: 160,
  reserveBlocks: 1,
  kept: [
    {
      address: '192.0.2.77',
      pool: 'lan',
      block: '192.0.2.64/28',
      network: 'pods',
      container: 'c1',
      interface: 'eth0',
      pod: 'lab/web-1',
    },
  ],
};

test("the pool list uses the command line's syntax, and shows excluded addresses that are still in use", () => {
  const classic: PoolReport = {
    ...{ name: 'classic', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'block' },
    ...{ exclude: [], routes: 'default', restMs: 0, stickyMs: 600_000, quota: 100, kept: [] },
    ...{ lowFree: 4, highFree: 160, reserveBlocks: 1 },
  };
  expect(poolsText([classic, lan]).split('\n')).toEqual([
    '  classic  10.0.0.0/16   block=26  subnet=block  gateway=default      routes=default  cooldown=0s   quota=100%',
    '    sticky=10m  low-free=4  high-free=160  reserve-blocks=1',
    '  lan      192.0.2.0/24  block=28  subnet=pool   gateway=192.0.2.254  routes=none     cooldown=30s  quota=90%',
    '    exclude=192.0.2.0/28',
    '    exclude=192.0.2.77/32',
    '    The pool no longer allows these addresses. Containers and durable names on this host keep them until they are released:',
    '      192.0.2.77  lab/web-1 (pods/c1:eth0)',
  ]);
});

test('the output of a pool change shows old and new values, excluded addresses still in use, and warnings', () => {
  const change = {
    network: 'n',
    pool: 'lan',
    sequence: 1,
    properties: { routes: 'none' },
  } as const;
  const before: PoolReport = { ...lan, routes: 'default', exclude: [], kept: [] };
  const text = changedPoolText({ change, before, after: lan, warnings: ['Look out.'] });
  expect(text.split('\n')).toEqual([
    'Changed pool lan:',
    '  exclude=192.0.2.0/28 192.0.2.77/32, was nothing',
    '  routes=none, was default',
    'The pool no longer allows these addresses. Containers and durable names on this host keep them until they are released:',
    '  192.0.2.77  lab/web-1 (pods/c1:eth0)',
    'Look out.',
  ]);
});

test('a default quota that does not limit containers is not shown as 90%', () => {
  expect(poolsText([{ ...lan, isQuotaWaived: true }])).toContain('quota=default');
});
