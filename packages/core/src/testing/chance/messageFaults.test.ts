import { describe, expect, it } from 'vitest';
import { listedFates, randomFates } from './messageFaults.ts';

describe('simulated message faults', () => {
  it('occur at their configured rates, and can be replayed from a list', () => {
    const random = randomFates(3, { lose: 0.2, delay: 0.1 });
    const struck = Array.from({ length: 10_000 }, (_, n) => random.of(1, 2, n)).flatMap(
      (each) => each ?? [],
    );
    expect(struck.filter(({ kind }) => kind === 'lose').length / 10_000).toBeCloseTo(0.2, 1);
    expect(struck.filter(({ kind }) => kind === 'delay').length / 10_000).toBeCloseTo(0.1, 1);
    const listed = listedFates(struck);
    for (let n = 0; n < 10_000; n += 1) expect(listed.of(1, 2, n)).toEqual(random.of(1, 2, n));
    expect(listed.of(2, 1, 0)).toBe(undefined);
  });
});
