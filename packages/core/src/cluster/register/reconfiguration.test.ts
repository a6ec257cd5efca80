import { expect, it } from 'vitest';
import type { SimNode } from '../../testing/machine/node.ts';
import { bury } from '../../testing/machine/operatorResponse.ts';
import { settledCluster } from '../../testing/run/lossFixtures.ts';
import { sliceOf } from '../state/index.ts';

/** A joining node that moves its register from its own store straight to four guardians, and those guardians. */
function handedOver(seed: number): { readonly owner: SimNode; readonly guardians: SimNode[] } {
  const cluster = settledCluster(6, seed);
  const owner = cluster.addNode();
  owner.start();
  // Delays the move, which would otherwise pick the node itself and its first two peers.
  if (owner.state) sliceOf(owner.state, 'register').register.moveAtMs = cluster.nowMs + 20_000;
  const untilMs = cluster.nowMs + 60_000;
  const guardians = (): SimNode[] =>
    cluster.registers
      .setsOf(owner.member)
      .flatMap(({ members }) => members.flatMap(({ member }) => cluster.nodesOf(member)));
  const isDone = (): boolean =>
    guardians().length === 4 && guardians().every((node) => kept(node, owner)?.accepted);
  while (!isDone() && cluster.nowMs < untilMs) cluster.runUntil(untilMs, cluster.steps + 1);
  expect(isDone()).toBe(true);
  return { owner, guardians: guardians() };
}

/** What a store keeps of a register in its second epoch. */
function kept({ disk }: SimNode, { member }: SimNode) {
  return disk.acceptors.get(`${member} 2`);
}

/** Restarts the node from the latest disk state in which the condition was false. */
function goBack(node: SimNode, isSo: () => boolean): void {
  node.crash('restore', false);
  while (isSo()) node.disk.rollBack(1);
  node.memory.forget();
  node.start();
}

// Only the owner's disk had the reconfiguration, and the set has only its votes. With seeds 3 and 5, the owner gets a `hello` before they are published.
it.each([1, 2, 3, 5])(
  'a rolled-back owner seeds a guardian that was also rolled back, seed %i',
  (seed) => {
    const { owner, guardians } = handedOver(seed);
    const { cluster, disk } = owner;
    const [, , dead, forgetful] = guardians as [SimNode, SimNode, SimNode, SimNode];
    bury(dead, 'die');
    const isStopped = (): boolean => disk.acceptors.get(`${owner.member} 1`) !== undefined;
    goBack(owner, isStopped);
    expect(disk.register.estate.guardians.members).toEqual([]);
    goBack(forgetful, () => kept(forgetful, owner)?.accepted !== undefined);
    expect(kept(forgetful, owner)).toMatchObject({ ready: true });
    // Another member must reach the owner first, because two rolled-back disks would confirm each other.
    const links = [[owner, forgetful] as const, [forgetful, owner] as const];
    for (const [from, to] of links) cluster.links.cut(from, to);
    cluster.runUntil(cluster.nowMs + 2_000);
    for (const [from, to] of links) cluster.links.mend(from, to);
    cluster.runUntil(cluster.nowMs + 120_000);
    expect(cluster.violation).toBe(undefined);
    expect(owner.state).toMatchObject({ booted: true, quarantined: false });
    expect(kept(forgetful, owner)?.accepted).toBeDefined();
  },
);
