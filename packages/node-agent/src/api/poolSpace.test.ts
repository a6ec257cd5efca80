import { expect, test } from 'vitest';
import type { PoolReport } from '../contract/pools.ts';
import type { PoolStatus } from '../contract/status.ts';
import { capacityOf, withheldOf } from './metrics.ts';

const shape = { name: 'p', prefix: '10.0.0.0/16', blockLength: 26 };

/** A node with ten containers in one block, and another block in reserve. `usable`: of each block. */
function node(usable: number, reserve: number): PoolStatus {
  const block = { version: 1, size: 64 };
  return {
    ...shape,
    holdings: [
      { ...block, prefix: '10.0.1.0/26', use: 'committed', used: 10, usable },
      { ...block, prefix: '10.0.1.64/26', use: 'reserve', used: 0 },
    ],
    free: { committed: Math.max(0, usable - 10), reserve },
  };
}

test.each([
  ['plain', {}, false, node(64, 64), 128, 0],
  ['disabled', { disabled: true }, false, node(0, 0), 0, 118],
  ['fenced', {}, true, node(0, 0), 0, 118],
  [
    'static in the used block',
    { static: ['10.0.1.0/26'], range: ['10.0.1.64/30'] },
    false,
    node(0, 4),
    4,
    54,
  ],
  ['narrowed to other addresses', { range: ['10.0.1.64/30'] }, false, node(0, 4), 4, 0],
  ['excluded in the used block', { exclude: ['10.0.1.0/26'] }, false, node(0, 64), 64, 0],
  ['full beside a static area', { static: ['10.0.1.10-10.0.1.127'] }, false, node(10, 0), 10, 118],
])('capacity and withheld addresses of a pool that is %s', (_, set, isFenced, own, ...expected) => {
  const pool = { ...shape, subnet: 'pool', exclude: [], ...set } as unknown as PoolReport;
  expect([capacityOf(own), withheldOf(own, pool, isFenced)]).toEqual(expected);
});
