import { expect, test } from 'vitest';
import { prefixOf } from '../../address/index.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import { estimateFullness } from './usage.ts';

const excludes = [[], [prefixOf('10.1.0.0/31')], [prefixOf('10.1.0.0/16')]];

test.each(['pool', 'block'] as const)(
  'with subnet=%s, a block has free space until all its usable addresses are allocated',
  (subnet) => {
    for (const blockLength of [26, 29, 30, 31, 32]) {
      const pool = {
        ...bookPool({ name: 'p', prefix: '10.1.0.0/16', blockLength, subnet }),
        restMs: 0,
      };
      for (const start of ['10.1.0.0', '10.1.7.64', '10.1.255.255']) {
        const mask = blockLength === 32 ? start : start.replace('255.255', '255.192');
        const block = prefixOf(`${mask}/${blockLength}`);
        for (const excluded of excludes) {
          const usable = usableCount(pool, block, excluded);
          for (let taken = 0; taken <= 2 ** (32 - blockLength); taken++) {
            const fullness = estimateFullness(taken, block, { pool, excluded });
            expect(fullness === 'free').toBe(taken < usable);
            if (usable === 0) expect(fullness).toBe('full');
          }
        }
      }
    }
  },
);

test('the check for a full block takes the exclusions of the pool into account', () => {
  const pool = bookPool({
    ...{ name: 'lan', prefix: '192.0.2.0/24', blockLength: 28, subnet: 'pool' },
    ...{ exclude: ['192.0.2.0/29', '192.0.2.100/32'], gateway: '192.0.2.254' },
  });
  const open = { ...pool, restMs: 0 };
  for (const [cidr, usable] of [
    ['192.0.2.0/28', 8],
    ['192.0.2.16/28', 16],
    ['192.0.2.96/28', 15],
    ['192.0.2.240/28', 14],
  ] as const) {
    expect(usableCount(pool, prefixOf(cidr))).toBe(usable);
    const told = (taken: number) =>
      estimateFullness(taken, prefixOf(cidr), { pool: open, excluded: [] });
    expect(told(usable - 1)).toBe('free');
    // Containers may have had addresses before the pool excluded them.
    expect(told(usable)).toBe(usable === 16 ? 'full' : 'unsure');
  }
});
