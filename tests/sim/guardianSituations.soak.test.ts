// Scripted cases in which guardians are killed, are wiped, leave, or all fail at once. Random runs reach them only by chance.
import { alarmsOf, type NodeState } from '@hedgerow/core/internal/cluster';
import { firstEstate } from '@hedgerow/core/internal/estate';
import { allCheckers, Cluster } from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { minute, nodeAt, tuning } from './mutants/helpers.ts';
import {
  countReserve,
  die,
  expectEmptyEstate,
  runUntil,
  settleAndCheck,
  spreadOverZones,
  startCluster,
} from './scriptedCluster.ts';

it('an uncontended register write takes one round trip to the guardians', () => {
  const cluster = startCluster(1, 5);
  const owner = nodeAt(cluster, 0);
  const before = cluster.links.sent;
  const { version } = {
    version: owner.state?.register.proposing?.proposer.current?.cell.version ?? 0,
  };
  owner.take({ type: 'wanted', pool: 'default' });
  runUntil(cluster, () => (owner.state?.register.writing ?? []).length > 0, 1_000);
  runUntil(cluster, () => owner.state?.register.writing === undefined, 1_000);
  expect(owner.state?.register.proposing?.proposer.current?.cell.version).toBe(version + 1);
  expect(cluster.links.sent - before).toBeLessThanOrEqual(8);
});

describe('a guardian', () => {
  it('can be killed at any message of a register write without breaking an invariant', () => {
    for (let step = 0; step < 48; step += 2) {
      const cluster = startCluster(step, 5);
      nodeAt(cluster, 0).take({ type: 'wanted', pool: 'default' });
      nodeAt(cluster, 2).take({ type: 'wanted', pool: 'default' });
      cluster.runUntil(cluster.nowMs + 5_000, cluster.steps + step);
      const guardian = nodeAt(cluster, 1 + (step % 4));
      guardian.crash('test', true);
      cluster.runUntil(cluster.nowMs + 20_000);
      guardian.start();
      settleAndCheck(cluster);
    }
  });

  it('that returns with the same key and an empty disk is no longer listed under its old store id', () => {
    for (let seed = 6; seed <= 9; seed += 1) {
      const cluster = startCluster(seed, 6);
      const guardian = nodeAt(cluster, 3);
      const { storeId, acceptors } = guardian.disk;
      const owners = [...acceptors.values()].map(({ owner }) => owner);
      expect(owners.length).toBeGreaterThan(0);
      guardian.crash('test', true);
      guardian.containers.reboot();
      const born = guardian.cluster.replicas.birth(guardian.signer, `${storeId}+`);
      guardian.disk.wipe(firstEstate(guardian.member, []), `${storeId}+`, born);
      guardian.memory.forget();
      cluster.registers.stored(guardian, guardian.disk.register, true);
      cluster.tried.add('wipe');
      cluster.runUntil(cluster.nowMs + seed * 20_000);
      guardian.start();
      settleAndCheck(cluster);
      for (const owner of owners) {
        const sets = cluster.registers.setsOf(owner);
        const stores = sets.flatMap(({ members }) => members.map(({ store }) => store));
        expect(stores).not.toContain(storeId);
      }
    }
  });

  it('that leaves is replaced in every register', () => {
    const cluster = startCluster(2, 6);
    const guardian = nodeAt(cluster, 3);
    guardian.take({ type: 'leave' });
    runUntil(cluster, () => guardian.state?.hasLeft === true, 5 * minute);
    die(guardian);
    expectEmptyEstate(guardian);
    for (const node of cluster.nodes) {
      if (node === guardian) continue;
      const sets = cluster.registers.setsOf(node.member);
      expect(sets.flatMap(({ members }) => members.map(({ member }) => member))).not.toContain(
        guardian.member,
      );
    }
    settleAndCheck(cluster);
  });
});

it('a founder that is restored from a snapshot of when it was alone finds its current guardians', () => {
  const cluster = new Cluster(10, 1, { checkers: allCheckers, tuning, founders: 1 });
  cluster.runUntil(minute);
  const founder = nodeAt(cluster, 0);
  const alone = founder.disk.history.length;
  for (let member = 1; member < 5; member += 1) cluster.addNode().start();
  cluster.runUntil(5 * minute);
  expect(founder.state?.register.proposing?.proposer.set.members).toHaveLength(4);
  founder.crash('test', false);
  founder.disk.rollBack(founder.disk.history.length - alone);
  founder.memory.forget();
  for (const fault of ['restore', 'rollback']) cluster.tried.add(fault);
  founder.start();
  cluster.runUntil(cluster.nowMs + minute);
  expect(founder.state?.register.proposing?.proposer.set.members).toHaveLength(4);
  settleAndCheck(cluster);
});

it('a rolled-back founder that allocated in isolation reports its orphaned allocations, and grants none of them', () => {
  const pools = [
    { name: 'default', prefix: '10.32.0.0/24', blockLength: 28, subnet: 'pool' as const },
  ];
  const small = { ...tuning, lowFree: 2, highFree: 20 };
  const options = { checkers: () => [], tolerated: ['linearizable'], founders: 1, pools };
  const cluster = new Cluster(10, 1, { ...options, tuning: small });
  cluster.runUntil(minute);
  const founder = nodeAt(cluster, 0);
  const alone = founder.disk.history.length;
  for (let member = 1; member < 5; member += 1) cluster.addNode().start();
  cluster.runUntil(5 * minute);
  founder.crash('test', false);
  founder.disk.rollBack(founder.disk.history.length - alone);
  founder.memory.forget();
  const others = cluster.nodes.filter((node) => node !== founder);
  for (const other of others) {
    cluster.links.cut(other, founder);
    cluster.links.cut(founder, other);
  }
  founder.start();
  cluster.runUntil(cluster.nowMs + minute);
  for (let pod = 0; pod < 150; pod += 1) {
    founder.containers.add();
    cluster.runUntil(cluster.nowMs + 500);
  }
  const addresses = founder.containers.running.flatMap((each) => each.addresses);
  const blocksOf = (uses: readonly string[]): ReadonlySet<number> => {
    const held = cluster.registers.of(founder.member).flatMap(({ holdings }) => holdings);
    const pieces = held.filter(({ use }) => uses.includes(use));
    return new Set(cluster.givenUp.blocksOf(pieces));
  };
  const [committed, reserve] = [blocksOf(['committed']), blocksOf(['reserve'])];
  const strays = addresses.filter((address) => !committed.has(address >> 8));
  const inReserve = strays.filter((address) => reserve.has(address >> 8));
  expect([strays.length > 100, inReserve.length > 0]).toEqual([true, true]);
  cluster.links.mendAll();
  cluster.runUntil(cluster.nowMs + 2 * minute);
  const told = alarmsOf(founder.state as NodeState).find(({ code }) => code === 'strays');
  expect(told?.message).toContain(`${strays.length} addresses are still in use here`);
  for (let pod = 0; pod < 60; pod += 1) {
    for (const other of others) other.containers.add();
    cluster.runUntil(cluster.nowMs + 500);
  }
  const given = others.flatMap(({ containers }) => containers.running.flatMap((e) => e.addresses));
  expect(given.filter((address) => inReserve.includes(address))).toEqual([]);
});

it('a cluster recovers without an operator after all nodes lose power at once', () => {
  const cluster = startCluster(6, 6);
  for (const node of cluster.nodes) node.crash('test', true);
  cluster.runUntil(cluster.nowMs + minute);
  for (const node of cluster.nodes) node.start();
  settleAndCheck(cluster);
  for (const { state } of cluster.nodes) expect(state?.booted).toBe(true);
});

it('a register with six guardians in three zones stays writable when one zone is lost', () => {
  const cluster = startCluster(7, 9);
  spreadOverZones(cluster);
  for (const node of cluster.nodes) if (node.index % 3 === 0) die(node);
  const writer = nodeAt(cluster, 1);
  const before = writer.state?.register.proposing?.proposer.current?.cell.version ?? 0;
  writer.take({ type: 'wanted', pool: 'default' });
  const hasWritten = (): boolean =>
    (writer.state?.register.proposing?.proposer.current?.cell.version ?? 0) > before;
  runUntil(cluster, hasWritten, minute);
  settleAndCheck(cluster);
  for (const node of cluster.nodes) if (node.isDead) expect(countReserve(node)).toBe(0);
});
