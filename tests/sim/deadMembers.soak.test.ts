// Scripted cases of members that are dead or presumed dead. Random runs reach them only by chance.
import { type Cluster, type SimNode, tellForget } from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { minute, nodeAt } from './mutants/helpers.ts';
import {
  countReserve,
  die,
  expectEmptyEstate,
  hour,
  reclaimMs,
  runUntil,
  settleAndCheck,
  spreadOverZones,
  startCluster,
} from './scriptedCluster.ts';

/** Cuts all links between a node and the others. */
function cutOff(cluster: Cluster, node: SimNode): void {
  for (const other of cluster.nodes) {
    if (other === node) continue;
    cluster.links.cut(node, other);
    cluster.links.cut(other, node);
  }
}

/** Starts containers on a node until a grant to it is in flight. Returns the donor. */
function untilGiven(cluster: Cluster, recipient: SimNode): SimNode {
  const donor = (): SimNode | undefined =>
    cluster.nodes.find(({ member }) =>
      cluster.registers
        .of(member)
        .some(({ outbox }) => outbox.some(({ to }) => to === recipient.member)),
    );
  for (let second = 0; second < 200 && donor() === undefined; second += 1) {
    for (let pod = 0; pod < 10; pod += 1) recipient.containers.add();
    const untilMs = cluster.nowMs + 1_000;
    while (donor() === undefined && cluster.nowMs < untilMs)
      cluster.runUntil(untilMs, cluster.steps + 1);
  }
  return donor() as SimNode;
}

/** Members whose ballots a guardian of this owner has promised, the owner aside. */
function asksOthers(cluster: Cluster, { member }: SimNode): readonly string[] {
  const kept = cluster.nodes.flatMap(({ disk }) => [...disk.acceptors.values()]);
  const promised = kept.filter(({ owner }) => owner === member).map(({ promised }) => promised);
  return promised.map(({ proposer }) => proposer).filter((proposer) => proposer !== member);
}

/** True when a node is a guardian of this owner. */
function keeps({ disk }: SimNode, { member }: SimNode): boolean {
  return [...disk.acceptors.values()].some(
    ({ owner, accepted }) => owner === member && accepted !== undefined,
  );
}

describe('a dead member', () => {
  it('is forgotten safely when two nodes forget it at the same time', () => {
    for (let seed = 1; seed <= 6; seed += 1) {
      const cluster = startCluster(seed, 5);
      const dead = nodeAt(cluster, 2);
      die(dead);
      cluster.runUntil(cluster.nowMs + 5_000);
      for (const index of [0, 3]) {
        tellForget(nodeAt(cluster, index), dead.member, true);
      }
      cluster.tried.add('forget');
      settleAndCheck(cluster);
      expectEmptyEstate(dead);
    }
  });

  it('is forgotten although its heir crashes after the seal', () => {
    for (let seed = 1; seed <= 6; seed += 1) {
      const cluster = startCluster(seed, 7);
      const [heir, dead] = [nodeAt(cluster, 0), nodeAt(cluster, 4)];
      die(dead);
      cluster.runUntil(cluster.nowMs + 5_000);
      tellForget(heir, dead.member, true);
      cluster.tried.add('forget');
      const isSealed = (): boolean => cluster.registers.of(dead.member)[0]?.sealed === true;
      runUntil(cluster, isSealed, minute);
      heir.crash('test', true);
      cluster.runUntil(cluster.nowMs + 5 * minute);
      heir.start();
      settleAndCheck(cluster);
      expectEmptyEstate(dead);
    }
  });

  it('can restart safely during or just after the reclaim of its reserve', () => {
    for (let seed = 1; seed <= 6; seed += 1) {
      const cluster = startCluster(seed, 5);
      const owner = nodeAt(cluster, 1);
      owner.crash('test', false);
      runUntil(cluster, () => countReserve(owner) === 0, 3 * reclaimMs);
      if (seed % 2 === 0) cluster.runUntil(cluster.nowMs + seed * 1_000);
      owner.start();
      settleAndCheck(cluster);
    }
  });

  it('has its reserve and pending grant recovered, although a guardian leaves or dies meanwhile', () => {
    let played = 0;
    for (let seed = 1; seed <= 12; seed += 1) {
      const cluster = startCluster(seed, 8);
      const recipient = nodeAt(cluster, 2);
      const donor = untilGiven(cluster, recipient);
      cutOff(cluster, recipient);
      die(donor);
      cluster.links.mendAll();
      const isAsked = (): boolean => asksOthers(cluster, donor).length > 0;
      runUntil(cluster, isAsked, 3 * reclaimMs);
      const [asking] = asksOthers(cluster, donor);
      // If both the donor and this node are the recipient's guardians, the recipient would lose its quorum.
      const mayGo = (node: SimNode): boolean =>
        node !== recipient && !(keeps(donor, recipient) && keeps(node, recipient));
      const guardian = cluster.nodes.find(
        (node) => node !== donor && node.member !== asking && keeps(node, donor) && mayGo(node),
      );
      if (guardian === undefined) continue;
      played += 1;
      if (seed % 2 === 0) guardian.take({ type: 'leave' });
      else die(guardian);
      settleAndCheck(cluster);
      expect(countReserve(donor)).toBe(0);
      expect(cluster.registers.of(donor.member).flatMap(({ outbox }) => outbox)).toEqual([]);
    }
    expect(played).toBeGreaterThanOrEqual(6);
  });

  it('loses no space if the recipient of its grant dies too, at any stage of the transfer', () => {
    for (let seed = 1; seed <= 8; seed += 1) {
      // Two guardians may be among the dead, which only a register with six survives.
      const cluster = startCluster(seed, 9);
      spreadOverZones(cluster);
      const recipient = nodeAt(cluster, 2);
      const donor = untilGiven(cluster, recipient);
      cluster.runUntil(cluster.nowMs + 1_000, cluster.steps + 3 * seed);
      die(recipient);
      die(donor);
      cluster.runUntil(cluster.nowMs + 10_000);
      const operator = cluster.nodes.find(({ isUp }) => isUp) as SimNode;
      for (const dead of [donor, recipient]) {
        tellForget(operator, dead.member, true);
      }
      cluster.tried.add('forget');
      settleAndCheck(cluster);
      expectEmptyEstate(donor);
      expectEmptyEstate(recipient);
    }
  });

  it('has its reserve reclaimed only by a node whose own register has a quorum', () => {
    const cluster = startCluster(4, 10);
    const stuck = nodeAt(cluster, 1);
    const lost = stuck.state?.register.proposing?.proposer.set.members.slice(0, 3) ?? [];
    const dead = cluster.nodes.filter(({ member }) => lost.some((each) => each.member === member));
    for (const node of dead) die(node);
    cluster.runUntil(cluster.nowMs + 3 * reclaimMs);
    const onTheirWay = dead.flatMap(({ member }) =>
      cluster.registers.of(member).flatMap(({ outbox }) => outbox.map(({ to }) => to)),
    );
    expect(onTheirWay).not.toContain(stuck.member);
    expect(dead.map(countReserve)).toContain(0);
  });
});

it('a member that is forgotten during a partition keeps running, and quarantines itself afterwards', () => {
  const cluster = startCluster(5, 6);
  const victim = nodeAt(cluster, 2);
  cutOff(cluster, victim);
  for (const node of cluster.nodes) {
    if (node !== victim) cluster.links.disconnect(victim, node);
  }
  cluster.tried.add('partition');
  cluster.runUntil(cluster.nowMs + 5_000);
  tellForget(nodeAt(cluster, 0), victim.member, false);
  cluster.tried.add('forget');
  const isSealed = (): boolean => cluster.registers.of(victim.member)[0]?.sealed === true;
  runUntil(cluster, isSealed, minute);
  cluster.links.mendAll();
  cluster.runUntil(cluster.nowMs + minute);
  expect(victim.isUp).toBe(true);
  expect(victim.alarms.map(({ code }) => code)).toContain('forgotten');
  expect(victim.state?.quarantined).toBe(true);
  expect(cluster.violation).toBe(undefined);
});

it('no space leaks when one node is replaced every day for a week', () => {
  const cluster = startCluster(8, 5);
  for (let day = 1; day <= 7; day += 1) {
    cluster.runUntil(day * 24 * hour);
    const oldest = cluster.nodes.find(({ isDead }) => !isDead) as SimNode;
    cluster.addNode().start();
    cluster.runUntil(cluster.nowMs + 10 * minute);
    die(oldest);
    cluster.runUntil(cluster.nowMs + 10_000);
    const operator = cluster.nodes.find(({ isUp }) => isUp) as SimNode;
    tellForget(operator, oldest.member, true);
    cluster.tried.add('forget');
  }
  settleAndCheck(cluster);
  for (const node of cluster.nodes) if (node.isDead) expectEmptyEstate(node);
});

/** Kills one third of thirty nodes, and checks that their reserve is reclaimed. Returns how many of them still had a quorum and an heir. */
function loseThird(third: number): number {
  const pools = [
    { name: 'default', prefix: '10.32.0.0/16', blockLength: 26, subnet: 'pool' as const },
  ];
  const cluster = startCluster(9, 30, { pools });
  cluster.runUntil(5 * minute);
  const dead = cluster.nodes.filter(({ index }) => index % 3 === third);
  const aliveOf = (member: string): readonly string[] => {
    const all = cluster.registers.setsOf(member)[0]?.members.map((each) => each.member) ?? [];
    return all.filter((each) => !dead.some((node) => node.member === each));
  };
  // An heir needs a quorum of its own guardians.
  const canDecide = dead.filter(({ member }) => {
    const alive = aliveOf(member);
    return alive.length >= 4 && alive.some((each) => aliveOf(each).length >= 4);
  });
  for (const node of dead) die(node);
  cluster.runUntil(cluster.nowMs + 3 * reclaimMs);
  for (const node of canDecide) expect(countReserve(node)).toBe(0);
  expect(cluster.violation).toBe(undefined);
  return canDecide.length;
}

it('when 10 of 30 nodes die, each reserve with a quorum and an heir is reclaimed within three reclaim delays', () => {
  expect(loseThird(0) + loseThird(1) + loseThird(2)).toBeGreaterThanOrEqual(10);
});
