import { must } from '@hedgerow/core';
import { covers, prefixOf } from '@hedgerow/core/address';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkGenesisLimits, divideSpace } from './divide.ts';
import { exportFormat, type NodeExport } from './nodeExport.ts';

const blocks = Array.from({ length: 16 }, (_, at) => `10.0.0.${at * 16}/28`);
const partsOf = (...prefixes: string[]) => prefixes.map((prefix) => ({ pool: 'p', prefix }));

function exportOf(member: string, more: Partial<NodeExport> = {}): NodeExport {
  return {
    format: exportFormat,
    cluster: 'c',
    network: 'old',
    pools: [{ name: 'p', prefix: '10.0.0.0/24', blockLength: 28, subnet: 'pool' }],
    member,
    name: `node-${member}`,
    blocks: [],
    holdDown: [],
    reserve: [],
    members: [],
    ...more,
  };
}

it('the upgrade from 0.1.0 gives each block to the node that uses it, or else to the one that has it in hold-down', async () => {
  const users = fc.array(fc.integer({ min: -3, max: 2 }), { minLength: 16, maxLength: 16 });
  const stale = fc.array(fc.subarray([...blocks, '10.0.0.0/25', '10.0.0.192/26']), {
    minLength: 3,
    maxLength: 3,
  });
  await fc.assert(
    fc.property(users, users, stale, (user, holder, reserves) => {
      const exports = reserves.map((reserve, at) =>
        exportOf(`${at}`, {
          blocks: partsOf(...blocks.filter((_, block) => user[block] === at)),
          holdDown: partsOf(...blocks.filter((_, block) => holder[block] === at)),
          reserve: partsOf(...reserve),
        }),
      );
      const { founders } = must(divideSpace(exports, []));
      expect(must(divideSpace(exports.toReversed(), [])).founders).toEqual(founders);
      for (const [at, block] of blocks.entries()) {
        const owners = founders.filter(({ prefixes }) =>
          prefixes.some(({ prefix }) => covers(prefixOf(prefix), prefixOf(block))),
        );
        const due = [user[at], holder[at]].find((each = -1) => each >= 0);
        expect(owners.map(({ member }) => member)).toEqual([
          due === undefined ? expect.any(String) : `${due}`,
        ]);
      }
    }),
  );
});

const heard = (member: string, isGone = false, name = `node-${member}`) => ({
  member,
  name,
  isGone,
});
const using = { blocks: partsOf('10.0.0.0/28') };

it.each([
  ['two clusters', [exportOf('a'), exportOf('b', { network: 'other' })], [], 'input'],
  ['one node twice', [exportOf('a'), exportOf('a')], [], 'input'],
  [
    'a block in use on two nodes',
    [exportOf('a', using), exportOf('b', using)],
    [],
    'exports-conflict',
  ],
  [
    'a forgotten node',
    [exportOf('a', { members: [heard('b', true)] }), exportOf('b')],
    [],
    'exports-conflict',
  ],
  [
    'a member that only one node knows',
    [exportOf('a'), exportOf('b', { members: [heard('c')] })],
    [],
    'exports-missing',
  ],
  ['--gone for a node with an export', [exportOf('a')], ['node-a'], 'unknown-member'],
  [
    '--gone for a name that two have',
    [exportOf('a', { members: [heard('b', false, 'twin'), heard('c', false, 'twin')] })],
    ['twin'],
    'unknown-member',
  ],
])('the upgrade from 0.1.0 refuses exports with %s', (_what, exports, gone, code) => {
  expect(divideSpace(exports, gone)).toMatchObject({ error: { code } });
});

it('the upgrade from 0.1.0 needs no export of a member that any node knows to have left', () => {
  const exports = [
    exportOf('a', { members: [heard('c')] }),
    exportOf('b', { members: [heard('c', true)] }),
  ];
  expect(must(divideSpace(exports, [])).founders.map(({ member }) => member)).toEqual(['a', 'b']);
});

it.each([
  [1, true],
  [8, false],
])(
  'the size limit of a genesis is checked for %i founders with 1,000 IPv4 prefixes each (fits: %s)',
  (count, fits) => {
    const pools = [
      { name: 'default', prefix: '10.0.0.0/8', blockLength: 24, subnet: 'pool' as const },
    ];
    const founders = Array.from({ length: count }, (_, node) => ({
      member: `${node + 1}`.repeat(52),
      prefixes: Array.from({ length: 1000 }, (_, at) => ({
        pool: 'default',
        prefix: `10.${node * 4 + (at >> 8)}.${at & 255}.0/24`,
      })),
    }));
    expect(checkGenesisLimits({ cluster: 'c', pools }, founders).ok).toBe(fits);
  },
);
