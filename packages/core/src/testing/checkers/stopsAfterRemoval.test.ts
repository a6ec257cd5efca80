import { describe, expect, it } from 'vitest';
import type { SimNode } from '../machine/node.ts';
import { Cluster } from '../world/cluster.ts';
import { defaultPools } from '../world/genesis.ts';
import { allCheckers } from './all.ts';

const minute = 60_000;

/** Five nodes, one of which is partitioned and forgotten while it still runs. */
function forgottenByMistake(now = true): { cluster: Cluster; victim: SimNode; heir: SimNode } {
  const cluster = new Cluster(7, 5, {
    pools: defaultPools,
    checkers: allCheckers,
    tuning: { heartbeatMs: 5_000, reclaimMs: 10 * minute, forgetRestMs: 3 * minute },
  });
  cluster.runUntil(minute);
  const [heir, , victim] = cluster.nodes as [SimNode, SimNode, SimNode];
  for (const node of cluster.nodes) if (node !== victim) cutOff(cluster, node, victim);
  cluster.runUntil(cluster.nowMs + minute);
  cluster.tried.add('wrongForget');
  cluster.wronglyForgotten.add(victim.member);
  victim.neglect.isLeftOn = true;
  heir.take({ type: 'forget', member: victim.member, now });
  cluster.runUntil(cluster.nowMs + minute);
  return { cluster, victim, heir };
}

function cutOff({ links }: Cluster, one: SimNode, other: SimNode): void {
  links.cut(one, other);
  links.cut(other, one);
  links.disconnect(one, other);
}

/** An address that no container of the run has. */
function freeAddress({ space }: Cluster): number {
  return space.addressesOf(space.blocks - 1).at(-1) as number;
}

/** An address in a block that the node has committed, as far as it knows. */
function ownAddress({ cluster: { space }, disk }: SimNode): number {
  const { pool = '', prefix = '' } =
    disk.register.estate.holdings.find(({ use }) => use === 'committed') ?? {};
  return space.addressesOf(space.range(pool, prefix).from).at(-1) as number;
}

describe('when a running member is forgotten, the duplicate checker', () => {
  it('excuses an address that the member allocates before it can know that it was forgotten', () => {
    const { cluster, victim, heir } = forgottenByMistake();
    const address = ownAddress(victim);
    cluster.claimed(victim, address);
    cluster.claimed(heir, address);
    expect(cluster.violation?.invariant).not.toBe('S1');
    expect(cluster.excused.get('S1')).toBe(1);
  });

  it('reports a duplicate outside the space that was taken from it', () => {
    const { cluster, victim, heir } = forgottenByMistake();
    for (const node of [victim, heir]) cluster.claimed(node, ownAddress(heir));
    expect(cluster.violation?.invariant).toBe('S1');
  });

  it.each([
    { waitMs: 0, jumps: undefined, limit: undefined },
    { waitMs: 0, jumps: 'victim', limit: undefined },
    { waitMs: 0, jumps: 'heir', limit: 'after a hold-down that a fast clock shortened' },
    { waitMs: 3 * minute, jumps: undefined, limit: 'after the hold-down' },
  ] as const)(
    'excuses a duplicate only once the hold-down has ended: %o',
    ({ waitMs, jumps, limit }) => {
      const { cluster, ...nodes } = forgottenByMistake(false);
      if (jumps !== undefined) nodes[jumps].changeClock(1, 3 * minute);
      cluster.runUntil(cluster.nowMs + waitMs);
      for (const node of [nodes.victim, nodes.heir])
        cluster.claimed(node, ownAddress(nodes.victim));
      expect(cluster.violation?.invariant === 'S1').toBe(limit === undefined);
      const counted = [...cluster.excused].filter(([key]) => key.startsWith('S1: '));
      expect(counted).toEqual(limit ? [[`S1: a running node was forgotten, ${limit}`, 1]] : []);
    },
  );

  it('reports any address that the member allocates once it knows that it was forgotten, even an unused one', () => {
    const { cluster, victim } = forgottenByMistake();
    cluster.links.mendAll();
    cluster.runUntil(cluster.nowMs + 5 * minute);
    expect(victim.state?.quarantined).toBe(true);
    cluster.claimed(victim, freeAddress(cluster));
    expect(cluster.violation).toMatchObject({
      invariant: 'S1',
      message: expect.stringContaining('n2 allocates'),
    });
  });

  it('reports an allocation after the member knows that it was forgotten, even while its agent is down', () => {
    const { cluster, victim } = forgottenByMistake();
    cluster.links.mendAll();
    cluster.runUntil(cluster.nowMs + 5 * minute);
    victim.crash('test', false);
    cluster.claimed(victim, freeAddress(cluster));
    expect(cluster.violation?.invariant).toBe('S1');
  });

  it('reports a third node that has the same address as the member and its heir', () => {
    const { cluster, victim, heir } = forgottenByMistake();
    const address = ownAddress(victim);
    cluster.claimed(victim, address);
    cluster.claimed(heir, address);
    cluster.claimed(cluster.nodes[1] as SimNode, address);
    expect(cluster.violation).toMatchObject({ invariant: expect.stringMatching('S1|S4') });
  });
});
