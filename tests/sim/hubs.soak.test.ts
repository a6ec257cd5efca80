// Who is there first when very many join keeps no more registers than others can.
import { Cluster } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const members = 150;

// Each newcomer needs guardians before it can take any space, and by then knows only those that came before it. These kept up to 50 registers here,
// 140 of a thousand, and stayed connected to the owners of all.
it('of a crowd nobody keeps the registers of very many for long', () => {
  const cluster = new Cluster(1, members, { tokenPlaces: 4, linkMs: 1 });
  const mostKept = (): number => {
    const registers = cluster.nodes[0]?.replica?.registers;
    const kept = new Map<string, number>();
    for (const { member } of cluster.nodes) {
      for (const guardian of registers?.latest(member)?.members ?? [])
        kept.set(guardian.member, (kept.get(guardian.member) ?? 0) + 1);
    }
    return Math.max(...kept.values());
  };
  cluster.runUntil(30_000);
  expect(mostKept()).toBeGreaterThan(26);
  cluster.runUntil(12 * 60_000);
  expect(mostKept()).toBeLessThanOrEqual(26);
});
