// CI runs one seed, so a change in the order of the draws could silently take a fault out of it.

import { describe, expect, it } from 'vitest';
import { defaultSeed, drawSchedule } from './schedule.ts';

describe('the default seed of the systemd chaos test', () => {
  const { hosts, settings, faults } = drawSchedule(defaultSeed);
  const outages = faults.filter((fault) => 'boots' in fault);
  const loneBoots = outages.filter(({ gapMs }) => gapMs > 0).map(({ boots }) => boots[0]);

  it('draws three hosts with the default settings', () => {
    expect([hosts, settings]).toEqual([3, 'defaults']);
  });

  it('boots a host alone with a clock that is behind, with one that is ahead, and with a full disk', () => {
    expect(loneBoots.map((boot) => boot?.clockOffset?.[0])).toEqual(
      expect.arrayContaining(['-', '+']),
    );
    expect(loneBoots.map((boot) => boot?.isDiskFull)).toContain(true);
  });

  it('cuts the power during a partition', () => {
    expect(faults).toContainEqual(expect.objectContaining({ kind: 'partition', losesPower: true }));
  });
});
