// Durable addresses pass to an heir under scripted faults. The mutants in tests/sim/mutants/durable.ts name these tests.

import { durableId } from '@hedgerow/core/internal/claims';
import { durableKey, namesOf } from '@hedgerow/core/internal/estate';
import { featureLevel } from '@hedgerow/core/internal/membership';
import { answersOf } from '@hedgerow/core/internal/testing/checkers';
import {
  action,
  allCheckers,
  Cluster,
  type ClusterOptions,
  check,
  type SimNode,
  tellForget,
} from '@hedgerow/core/testing';
import { expect, it, vi } from 'vitest';
import { type ClaimsRunDir, claimsRunDir } from './claimsRunDir.ts';
import { durableNamesWorkload } from './durable.ts';
import { mainMix } from './mainMix.ts';

const options: ClusterOptions = {
  pools: [{ name: 'default', prefix: '10.96.0.0/25', blockLength: 29, subnet: 'pool' }],
  tuning: { heartbeatMs: 10_000, lowFree: 2, highFree: 4, forgetRestMs: 60_000 },
  runDir: claimsRunDir,
  featureLevels: [featureLevel],
  checkers: allCheckers,
};

const estateOf = (node: SimNode) => node.disk.register.estate;
const blocksOf = (node: SimNode) => estateOf(node).holdings.filter((each) => each.durableKeys);
const namesOn = (node: SimNode) => blocksOf(node).flatMap(namesOf).sort();

/** A cluster whose second node has the durable names a and b. `heir` is the member that its leave chooses. */
function stage(size: number, more: ClusterOptions = {}) {
  const cluster = new Cluster(1, size, { ...options, ...more });
  const nodes = cluster.nodes as readonly SimNode[];
  const owner = nodes[1] as SimNode;
  const [heir, third] = nodes
    .filter((each) => each !== owner)
    .sort((a, b) => (a.member < b.member ? -1 : 1)) as [SimNode, SimNode];
  const wait = (ms: number): void => {
    cluster.runUntil(cluster.nowMs + ms);
    expect(cluster.violation).toBe(undefined);
  };
  const until = (condition: () => boolean): void => {
    for (let ms = 0; ms < 200_000 && !condition(); ms += 100) wait(100);
    expect(condition()).toBe(true);
  };
  const add = (node: SimNode, name: string): void => {
    const run = node.run as ClaimsRunDir;
    const key = durableKey(name);
    run.durableOf(node)?.storeName([durableId({ key, pool: 'default' })], name);
    run
      .durableOf(node)
      ?.queueChange('bindDurable', run.claimDurable(key, 'default') ?? expect.fail());
    wait(2_000);
  };
  const leave = (): void => {
    owner.isLeaving = true;
    owner.take({ type: 'leave' });
  };
  const forget = (dead: SimNode, by: SimNode, now = false): void => {
    if (dead.isUp) dead.crash('power loss', true);
    wait(60_000);
    tellForget(by, dead.member, now, false);
    wait(20_000);
  };
  /** Makes the owner leave, and powers the heir off while the block is in the owner's outbox. */
  const interruptTransfer = (): void => {
    const take = heir.take.bind(heir);
    heir.take = (input) => {
      if (input.type !== 'message' || input.message.type !== 'grant') take(input);
    };
    leave();
    until(() => estateOf(owner).outbox.some((each) => each.durableKeys));
    heir.crash('power loss', true);
  };
  /** Starts containers until the node's blocks with durable addresses are full. */
  const fill = (node: SimNode): void => {
    for (let count = 0; count < 24; count++) {
      node.containers.add();
      wait(500);
    }
    for (const { prefix } of blocksOf(node))
      expect(node.state?.blocks.get(`default ${prefix}`)?.used).toBeGreaterThanOrEqual(6);
  };
  wait(60_000);
  durableNamesWorkload.play(cluster, [Number.POSITIVE_INFINITY]);
  for (const name of 'ab') add(owner, name);
  expect(answersOf(cluster).size).toBe(2);
  return { nodes, owner, heir, third, wait, until, add, leave, forget, interruptTransfer, fill };
}

it("an heir opens a forgotten member's block with durable addresses after its hold-down", () => {
  const { owner, heir, wait, forget, fill } = stage(3);
  forget(owner, heir);
  expect(blocksOf(heir)).toMatchObject([{ use: 'resting', durableNames: 'a b' }]);
  wait(70_000);
  fill(heir);
});

it('an heir that inherits a durable name which it already has keeps both addresses after forget --now', () => {
  const { owner, heir, add, forget, fill } = stage(3);
  add(heir, 'a');
  forget(owner, heir, true);
  expect(namesOn(heir)).toEqual(['a', 'a', 'b']);
  fill(heir);
});

it('durable addresses pass to a second heir if the first dies during the hold-down', () => {
  const { owner, heir, third, forget } = stage(5);
  forget(owner, heir);
  forget(heir, third, true);
  expect(blocksOf(third)).toMatchObject([{ use: 'resting', durableNames: 'a b' }]);
});

it('a leaving node transfers its durable addresses once the containers in the block have ended, even after a restart', () => {
  const { owner, heir, wait, until, leave, fill } = stage(3);
  fill(owner);
  leave();
  wait(90_000);
  expect(namesOn(owner)).toEqual(['a', 'b']);
  owner.crash('stop', false);
  owner.start();
  while (owner.containers.running.length > 0) owner.containers.del(0);
  until(() => estateOf(owner).sealed === true);
  expect(namesOn(heir)).toEqual(['a', 'b']);
  fill(heir);
});

it('a leaving node restores the claims of its durable addresses before a block that it had emptied for the transfer opens again', () => {
  const { owner, wait, leave } = stage(3);
  const { pool, prefix } = blocksOf(owner)[0] ?? expect.fail();
  const run = owner.run as ClaimsRunDir;
  const used = () => run.agentStarted().find((each) => each.prefix === prefix)?.used;
  leave();
  wait(4_000);
  expect(used()).toBe(0);
  run.aim('reopen', pool, prefix);
  expect(used()).toBe(2);
});

it('a donor of durable addresses takes them back if their recipient is forgotten', () => {
  const { nodes, owner, heir, third, until, forget, interruptTransfer } = stage(5);
  interruptTransfer();
  forget(heir, third);
  until(() => estateOf(owner).sealed === true);
  expect(nodes.flatMap(namesOn)).toEqual(['a', 'b']);
});

it('durable addresses survive if both the donor and the recipient are forgotten during their transfer', () => {
  const { nodes, owner, heir, third, wait, until, forget, interruptTransfer } = stage(6);
  interruptTransfer();
  // The others replace the dead heir as a guardian, so that they survive the second loss.
  wait(90_000);
  forget(owner, third);
  forget(heir, third);
  until(() => nodes.flatMap(namesOn).join() === 'a,b');
});

it('when a force-forget counts the durable addresses that it would release, it includes those still in transfer to the forgotten member', () => {
  const { owner, heir, wait, interruptTransfer } = stage(2);
  interruptTransfer();
  wait(60_000);
  owner.take({
    type: 'giveUp',
    orders: [owner.cluster.replicas.giveUp(heir.member, owner.member)],
    now: false,
  });
  expect(owner.forgotten).toMatchObject([{ message: expect.stringContaining('released: 2') }]);
});

it('a node refuses to hand a durable address over to a VM', () => {
  const { owner, heir, wait } = stage(3, {
    pools: [{ name: 'default', prefix: '10.96.0.0/26', blockLength: 32, subnet: 'pool' }],
  });
  const { pool, prefix } = blocksOf(owner)[0] ?? expect.fail();
  const [received, lent] = [vi.spyOn(heir, 'take'), vi.spyOn(owner, 'take')];
  const handover = { type: 'handover', pool, prefix, id: '1' } as const;
  owner.take({
    type: 'message',
    from: heir.member,
    message: { ...handover, step: { kind: 'request', vm: 'a' } },
  });
  wait(2_000);
  const message = { ...handover, step: { kind: 'refused', reason: 'other-workload' } };
  expect(received).toHaveBeenCalledWith(expect.objectContaining({ message }));
  expect(lent).not.toHaveBeenCalledWith(expect.objectContaining({ type: 'lent' }));
});

it("the simulator's public actions and checkers cover the inheritance of durable addresses", () => {
  expect(allCheckers().map(({ invariant }) => invariant)).toContain('S21');
  const { coverage } = check({
    preset: mainMix,
    ...options,
    seeds: 1,
    nodes: 4,
    lastsMs: 180_000,
    faults: {},
    shrink: false,
    actions: [
      action(0, 'durableNames', { pauseMs: 5_000 }),
      action(60_000, 'removeDurableHolder', { how: 1 }),
    ],
  });
  expect(coverage.faults.get('durableInherited')).toBeGreaterThan(0);
});
