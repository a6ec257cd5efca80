// A member that has left stays a guardian until other guardians have taken over its registers.

import { forgetRefusalText } from '@hedgerow/core/internal/diagnostics';
import type { SimNode } from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { die, forget, isSealed, minute, nodeAt, reclaimMs, startCluster } from './forgets.ts';

/** One of four has left, and stays as guardian of one that is silent. */
function leftAndStays(seed: number): { leaver: SimNode; dead: SimNode } {
  const cluster = startCluster(seed, 4);
  const [leaver, dead] = [nodeAt(cluster, 1), nodeAt(cluster, 3)];
  die(dead);
  cluster.runUntil(cluster.nowMs + 10_000);
  while (leaver.containers.running.length > 0) leaver.containers.del(0);
  leaver.take({ type: 'leave' });
  cluster.tried.add('leave');
  cluster.runUntil(cluster.nowMs + 5 * minute);
  expect(isSealed(leaver)).toBe(true);
  expect(leaver.state?.hasLeft).toBe(false);
  return { leaver, dead };
}

describe('a node that has left and stays as guardian', () => {
  it.each([3, 5, 7, 8, 9])('reclaims no space from a silent owner, seed %i', (seed) => {
    const { leaver, dead } = leftAndStays(seed);
    const { cluster } = leaver;
    const given = (): number => cluster.registers.of(dead.member)[0]?.out[leaver.member] ?? 0;
    const before = given();
    cluster.runUntil(cluster.nowMs + 4 * reclaimMs);
    expect(given()).toBe(before);
    const [estate] = cluster.registers.of(dead.member);
    expect(estate?.holdings.filter(({ use }) => use === 'reserve')).toEqual([]);
    expect(estate?.outbox).toEqual([]);
    expect(cluster.violation).toBe(undefined);
  });

  it('refuses to forget a member, because it cannot be an heir', () => {
    const { leaver, dead } = leftAndStays(3);
    forget(leaver, dead, false);
    leaver.cluster.runUntil(leaver.cluster.nowMs + minute);
    expect(leaver.forgotten).toMatchObject([{ outcome: 'refused' }]);
    expect(leaver.forgotten[0]?.message).toBe(forgetRefusalText('ended', {}));
    expect(isSealed(dead)).toBe(false);
  });
});
