import { must } from '@hedgerow/core';
import { diagnosticKey } from '@hedgerow/core/internal/diagnostics';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, it } from 'vitest';
import type { ForeignMachines } from '../findings.ts';
import type { Host } from '../host.ts';
import { foreignConflictAlarms, hostConflictAlarms } from './duplicates.ts';

/** A node with one block of the LAN, whose containers have .3 and .4. Other members announce the addresses in `hosts`. */
function node(hosts: Readonly<Record<string, string>>, gone: readonly string[] = []) {
  const world = { held: ['192.0.2.3', '192.0.2.4'], durable: false };
  const told = Object.entries({ Ka: '192.0.2.4', ...hosts });
  const parts = {
    pools: [must(parsePoolSpec('lan=192.0.2.0/24,block=28'))],
    env: {
      replica: {
        members: new Map(
          told.map(([id, host]) => [id, { name: `of-${id}`, nodeAddresses: [host] }]),
        ),
        registers: { isGone: (id: string) => gone.includes(id) },
      },
    },
    state: { key: { member: 'Ka' } },
    shell: { state: { blocks: new Map([['lan 192.0.2.0/28', {}]]) } },
    runDirectory: {
      addresses: () =>
        world.held.map((address) => ({
          address,
          pool: 'lan',
          durable: world.durable,
          container: `c${address.at(-1)}`,
        })),
    },
  } as unknown as Host;
  return { parts, world };
}

it("a member's host that has a container's address raises a duplicate alarm, with a remedy", () => {
  const [first, ...more] = hostConflictAlarms(node({ Kb: '192.0.2.3' }).parts);
  expect(more).toEqual([]);
  expect(first?.message).toMatch(
    /^192\.0\.2\.3 is in use twice: by the container c3 .* the host Kb.*Remove and recreate/,
  );
});

it('hosts with other addresses, departed members and this host raise no duplicate alarm', () => {
  expect(hostConflictAlarms(node({ Kb: '192.0.2.30', Kc: '192.0.2.5' }).parts)).toEqual([]);
  expect(hostConflictAlarms(node({ Kb: '192.0.2.3' }, ['Kb']).parts)).toEqual([]);
});

it('the duplicate alarm lasts until the container is gone', () => {
  const { parts, world } = node({ Kb: '192.0.2.3' });
  expect(hostConflictAlarms(parts)).toHaveLength(1);
  world.held = ['192.0.2.4'];
  expect(hostConflictAlarms(parts)).toEqual([]);
});

it("a member's host that has a durable address raises no duplicate alarm", () => {
  const { parts, world } = node({ Kb: '192.0.2.3' });
  world.durable = true;
  expect(hostConflictAlarms(parts)).toEqual([]);
});

it("each confirmed foreign machine with a container's address raises a separate alarm", () => {
  const reports = [
    { address: '192.0.2.3', container: 'c3' },
    { address: '192.0.2.4', container: 'c4' },
    { address: '192.0.2.5', container: 'c5', confirmFromMs: 2_000 },
    { address: '192.0.2.6' },
  ];
  const machines = reports.map(({ address, confirmFromMs }) => ({ text: address, confirmFromMs }));
  const alarms = foreignConflictAlarms({ machines, reports } as unknown as ForeignMachines);
  expect(alarms).toMatchObject([{ args: { container: 'c3' } }, { args: { container: 'c4' } }]);
  expect(new Set(alarms.map(diagnosticKey)).size).toBe(2);
});
