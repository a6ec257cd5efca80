import { expect, it } from 'vitest';
import type { MigratingMember } from '../../contract/migrations.ts';
import type { NodeReport } from '../../contract/status.ts';
import { rivalry } from './duplicates.ts';

const address = '10.0.0.3';

/** What the import says of `address`, if the node birch reports this block. */
function findingFor(
  prefix: string,
  used: number,
  usable: number,
  migrating?: Partial<MigratingMember>,
) {
  const told = { pools: [{ pool: 'lan', blocks: [{ prefix, used, usable }] }] };
  const member = migrating && ({ held: [], own: [], ...migrating } as MigratingMember);
  return rivalry(
    { address, pool: 'lan' },
    { name: 'birch', told } as unknown as NodeReport,
    member,
  );
}

it('reports nothing for a block that only looks full, because it is fenced in whole or in part', () => {
  expect(findingFor('10.0.0.0/28', 1, 0, { held: ['10.0.0.2'] })).toBeUndefined();
  expect(findingFor('10.0.0.0/28', 4, 3, {})).toBeUndefined();
  expect(findingFor('10.0.0.0/28', 1, 0)).toBeUndefined();
});

it('is certain if every address of the block is allocated', () => {
  expect(findingFor('10.0.0.3/32', 1, 0, {})).toMatch(/is a duplicate.*birch/);
  expect(findingFor('10.0.0.0/28', 16, 16)).toMatch(/is a duplicate.*birch/);
});

it('suspects an address that the other node holds, or that lies in its range or in a full block without a fence', () => {
  expect(findingFor('10.0.0.0/28', 1, 0, { held: [address] })).toMatch(/may be a duplicate/);
  expect(findingFor('10.0.0.0/28', 1, 14, { own: ['10.0.0.0/24'] })).toMatch(/may be a duplicate/);
  expect(findingFor('10.0.0.0/28', 14, 14)).toMatch(/may be a duplicate/);
});
