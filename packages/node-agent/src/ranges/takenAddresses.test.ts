import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { TakenAddresses } from './takenAddresses.ts';

const value = fc.bigInt(0n, 12n);

it('finds the same free address as a scan, after any changes', async () => {
  const changes = fc.array(fc.tuple(fc.constantFrom('add', 'add', 'delete'), value), {
    size: 'medium',
  });
  await fc.assert(
    fc.property(changes, value, value, (drawn, first, length) => {
      const [taken, model] = [new TakenAddresses(), new Set<bigint>()];
      for (const [method, each] of drawn) {
        taken[method]({ family: 4, value: each });
        model[method](each);
      }
      const span = { first, last: first + length };
      let free = first;
      while (model.has(free)) free += 1n;
      const expected = free <= span.last ? { family: 4, value: free } : { family: 6, value: first };
      const spans = ([4, 6] as const).map((family) => ({ family, ...span }));
      expect(taken.firstFree(spans)).toEqual(expected);
    }),
  );
});
