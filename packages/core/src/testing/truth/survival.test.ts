// What the simulator may break: only what guardians are documented to survive.
import { describe, expect, it } from 'vitest';
import { bury, type SimNode } from '../machine/index.ts';
import { Cluster } from '../world/index.ts';
import { allowGoBack, canLose } from './survival.ts';

/** Five machines, of which each has its register with the four others. */
function guardedByOthers(): { readonly cluster: Cluster; readonly nodes: readonly SimNode[] } {
  const cluster = new Cluster(7, 5, { tuning: { heartbeatMs: 5_000, reclaimMs: 600_000 } });
  cluster.runUntil(120_000);
  for (const { member } of cluster.nodes) {
    expect(cluster.registers.setsOf(member).map(({ members }) => members.length)).toEqual([4]);
  }
  return { cluster, nodes: cluster.nodes };
}

describe('among five machines, the simulator', () => {
  it('may destroy any one machine, but not a second while the first is still a guardian', () => {
    const { cluster, nodes } = guardedByOthers();
    const [first, ...others] = nodes as [SimNode, ...SimNode[]];
    expect(nodes.filter((node) => !canLose(cluster, node))).toEqual([]);
    bury(first, 'die');
    expect(others.filter((node) => canLose(cluster, node))).toEqual([]);
  });

  it('may roll back one machine repeatedly, but not a second machine', () => {
    const { cluster, nodes } = guardedByOthers();
    const [first, second] = nodes as [SimNode, SimNode];
    expect(allowGoBack(cluster, first, 1)).toBe(true);
    expect(allowGoBack(cluster, second, 1)).toBe(false);
    expect(allowGoBack(cluster, first, 1)).toBe(true);
  });
});
