import { describe, expect, it } from 'vitest';
import { checkFaults, diskFaults, faultNames, isSpecial, mixFaults } from './faults.ts';
import { Random } from './random.ts';

describe('fault rates', () => {
  it('are drawn within their bounds, and by default omit the faults that the protocol is not meant to survive', () => {
    for (let seed = 0; seed < 200; seed += 1) {
      const mixed = checkFaults(mixFaults(new Random(seed)));
      expect(faultNames.filter((name) => isSpecial(name) && mixed[name] !== undefined)).toEqual([]);
    }
  });

  it('that a seed draws do not change when disk faults are drawn as well', () => {
    let drawn = 0;
    for (let seed = 0; seed < 200; seed += 1) {
      const mixed = checkFaults(mixFaults(new Random(seed), diskFaults));
      expect(mixed).toMatchObject(mixFaults(new Random(seed)));
      if (diskFaults.some((name) => mixed[name] !== undefined)) drawn += 1;
    }
    expect(drawn).toBeGreaterThan(100);
  });

  it('are refused out of bounds', () => {
    expect(() => checkFaults({ lose: 0.9 })).toThrow(
      'the rate of lose is 0.9, but must be between 0 and 0.5',
    );
    expect(() => checkFaults({ loose: 0.1 } as object)).toThrow('no fault is named loose');
  });
});
