// S2 excuses an heir's own acceptance that the census has undone, but none that the heir's register still has.
import { expect, it } from 'vitest';
import type { Estate } from '../../estate/types.ts';
import type { Machine } from '../contract/index.ts';
import { Cluster } from '../world/index.ts';
import { risingVersions } from './risingVersions.ts';

it.each([
  ['was undone', false, undefined],
  ['still stands', true, expect.stringContaining('after another grant')],
])('an heir inherits a block whose acceptance by the heir %s', (_, stands, verdict) => {
  const cluster = new Cluster(1, 1, { pools: ['default=10.96.0.0/24,block=26'] });
  const estateWith = (...records: string[]) =>
    ({
      in: {},
      holdings: records.map((record) => ({
        pool: 'default',
        prefix: '10.96.0.64/26',
        version: 2,
        record,
        use: 'reserve',
      })),
    }) as unknown as Estate;
  const [accepted, inherited] = [estateWith('grant'), estateWith('reclaim')];
  Object.assign(cluster.givenUp, { isCensus: (_: Estate, after: Estate) => after === inherited });
  Object.assign(cluster.registers, { of: () => [inherited] });
  const replica = { registers: { givenBack: () => ({}) } };
  const heir = { cluster, member: 'heir', name: 'heir', replica } as unknown as Machine;
  const checker = risingVersions();
  checker.register?.(heir, estateWith(), accepted);
  expect(checker.register?.(heir, stands ? accepted : estateWith(), inherited)).toEqual(verdict);
});
