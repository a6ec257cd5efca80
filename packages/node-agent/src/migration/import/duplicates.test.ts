import { expect, it } from 'vitest';
import type { MigratingMember } from '../../contract/migrations.ts';
import type { NodeReport } from '../../contract/status.ts';
import { remoteDuplicateWarning } from './duplicates.ts';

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
  return remoteDuplicateWarning(
    { address, pool: 'lan' },
    { name: 'birch', told } as unknown as NodeReport,
    member,
  );
}

it('the import reports no duplicate for a block that only looks full because it is partly or wholly fenced', () => {
  expect(findingFor('10.0.0.0/28', 1, 0, { held: ['10.0.0.2'] })).toBeUndefined();
  expect(findingFor('10.0.0.0/28', 4, 3, {})).toBeUndefined();
  expect(findingFor('10.0.0.0/28', 1, 0)).toBeUndefined();
});

it('the import reports a certain duplicate if another node has allocated every address of the block', () => {
  expect(findingFor('10.0.0.3/32', 1, 0, {})).toMatch(/is a duplicate.*birch/);
  expect(findingFor('10.0.0.0/28', 16, 16)).toMatch(/is a duplicate.*birch/);
});

it('the import reports a possible duplicate if another node holds the address, or has it in its range or in a full unfenced block', () => {
  expect(findingFor('10.0.0.0/28', 1, 0, { held: [address] })).toMatch(/may be a duplicate/);
  expect(findingFor('10.0.0.0/28', 1, 14, { own: ['10.0.0.0/24'] })).toMatch(/may be a duplicate/);
  expect(findingFor('10.0.0.0/28', 14, 14)).toMatch(/may be a duplicate/);
});
