// Nodes die and join for hours, without an operator.
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { poolBlocks, runUnattended, type Sample } from './unattendedRun.ts';

it.each(sample([2, 8], 2))(
  'thirty nodes with a death and a join every 10 minutes serve for %i hours',
  { timeout: 900_000 },
  (hours) => {
    const samples: Sample[] = [];
    runUnattended(hours, hours, (each) => samples.push(each));
    expect(samples).toHaveLength(hours);
    for (const { unforgotten, usable, heldDown, waiting } of samples) {
      expect(unforgotten).toBeLessThanOrEqual(6);
      expect(usable + heldDown + waiting).toBe(poolBlocks);
    }
    expect(samples.at(-1)?.heldDown).toBeGreaterThan(0);
  },
);
