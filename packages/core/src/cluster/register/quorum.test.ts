import { expect, test } from 'vitest';
import { type Checker, Cluster, type SimNode } from '../../testing/index.ts';
import { acceptorKey } from '../guarding/index.ts';
import { guardiansOf } from './quorum.ts';

/** The number of nodes that store a value of this member's register in that epoch. */
function keepersOf(cluster: SimNode['cluster'], member: string, epoch: number): number {
  const records = cluster.nodes.map(
    ({ state }) => state?.acceptors.get(acceptorKey(member, epoch))?.record,
  );
  return records.filter((record) => record?.accepted !== undefined).length;
}

test("status lists a node's guardians only once a quorum of them stores its register", () => {
  const shown = new Set<string>();
  const early = new Set<string>();
  const stepped: Checker['stepped'] = (node) => {
    const { state, member, cluster } = node as SimNode;
    if (state === undefined) return undefined;
    const { members, epoch, quorum } = guardiansOf(state);
    if (members.length === 0) return undefined;
    shown.add(`${member} ${epoch}`);
    if (keepersOf(cluster, member, epoch) < quorum) early.add(`${member} ${epoch}`);
    return undefined;
  };
  const checkers = () => [{ invariant: 'none', says: 'notes who is shown too early', stepped }];
  const cluster = new Cluster(3, 4, { checkers });
  cluster.runUntil(120_000);
  expect(shown.size).toBeGreaterThanOrEqual(4);
  expect([...early]).toEqual([]);
});
