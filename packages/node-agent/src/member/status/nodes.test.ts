import { encode } from 'cborg';
import { expect, it } from 'vitest';
import type { Parts } from '../runtime/parts.ts';
import { queryNode } from './nodes.ts';

const birch = [
  ['10.0.0.0/26', 1, 12, 62],
  ['10.0.0.64/26', 1, 64, 64],
];

/** Birch is connected and says that it has both blocks; the second one is cedar's. */
function parts(connected: boolean): Pick<Parts, 'transport' | 'shell' | 'env'> {
  const owner = (prefix: string) => (prefix === '10.0.0.0/26' ? 'birch' : 'cedar');
  return {
    shell: { state: { peers: new Map([['birch', { connected }]]) } },
    env: { replica: { view: { lookup: (_: string, at: string) => ({ owner: owner(at) }) } } },
    transport: {
      queryStatus: async () => encode(['1.2.3', 5, Date.now(), [['default', 76, 50, birch]]]),
    },
  } as unknown as Parts;
}

it('queryNode drops the reported blocks that the member does not own', async () => {
  const told = await queryNode(parts(true), 'birch');
  expect(told?.pools).toEqual([
    {
      pool: 'default',
      used: 76,
      free: 50,
      blocks: [{ prefix: '10.0.0.0/26', use: 'committed', used: 12, usable: 62 }],
    },
  ]);
});

it('queryNode returns nothing for a member that is not connected', async () => {
  expect(await queryNode(parts(false), 'birch')).toBeUndefined();
});
