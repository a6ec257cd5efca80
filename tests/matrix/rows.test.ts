// The rows of the matrix cover every pair, whatever the seed.

import { describe, expect, it } from 'vitest';
import { drawRows, type Row } from './rows.ts';

const draws = Array.from({ length: 100 }, (_, seed) => drawRows(seed));

function combinations(rows: readonly Row[], ...columns: readonly (keyof Row)[]): number {
  return new Set(rows.map((row) => columns.map((column) => row[column]).join())).size;
}

describe('the rows of the matrix', () => {
  it.each([
    ['firewall', 'underlay', 4 * 6],
    ['firewall', 'runtime', 4 * 3],
    ['underlay', 'runtime', 6 * 3],
    ['firewall', 'breakage', 4 * 6],
  ] as const)('pair every %s with every %s', (one, other, pairs) => {
    for (const rows of draws) {
      expect(rows).toHaveLength(24);
      expect(combinations(rows, one, other)).toBe(pairs);
    }
  });

  it('depend only on the seed, which must be an integer', () => {
    expect(drawRows(1)).toEqual(draws[1]);
    expect(drawRows(2)).not.toEqual(draws[1]);
    expect(() => drawRows(Number('one'))).toThrow('MATRIX_SEED');
  });

  it("cover every combination of firewall, underlay and runtime across seeds, except two that flush Docker's IPv6 rules", () => {
    expect(combinations(draws.flat(), 'firewall', 'underlay', 'runtime')).toBe(4 * 6 * 3 - 2);
  });
});
