// Durable allocations under scripted and random faults. The mutants in tests/sim/mutants/durable.ts name these tests.

import { fakeSigner } from '@hedgerow/core/internal/crypto';
import { recordId, signRecord } from '@hedgerow/core/internal/entries';
import { durableAddressCount } from '@hedgerow/core/internal/estate';
import { featureLevel } from '@hedgerow/core/internal/membership';
import { answersOf, durableKept } from '@hedgerow/core/internal/testing/checkers';
import {
  allCheckers,
  Cluster,
  type ClusterOptions,
  type SimNode,
  simulate,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { decideForgets } from '../member/forgetting/policy.ts';
import { type ClaimsRunDir, claimsRunDir } from './claimsRunDir.ts';
import { durableNamesWorkload } from './durable.ts';

const options: ClusterOptions = {
  pools: [{ name: 'default', prefix: '10.96.0.0/25', blockLength: 29, subnet: 'pool' }],
  tuning: {
    heartbeatMs: 10_000,
    lowFree: 2,
    highFree: 4,
    withdrawAfterMs: 5_000,
    reclaimMs: 60_000,
  },
  runDir: claimsRunDir,
  featureLevels: [featureLevel],
  checkers: allCheckers,
  faultEvents: [...survivableFaultEvents, durableNamesWorkload],
};

/** A cluster whose second node has two durable addresses. Callers get their answers, and make no further calls. */
function stage(nodes: number, more: ClusterOptions = {}) {
  const cluster = new Cluster(1, nodes, { ...options, ...more });
  const wait = (ms: number): void => {
    cluster.runUntil(cluster.nowMs + ms);
    expect(cluster.violation).toBe(undefined);
  };
  wait(60_000);
  durableNamesWorkload.play(cluster, [Number.POSITIVE_INFINITY]);
  const [other, owner] = cluster.nodes as readonly SimNode[] as [SimNode, SimNode];
  const run = owner.run as ClaimsRunDir;
  const claim = (char: string) =>
    run.claimDurable(char.repeat(12), 'default') ?? expect.fail('no free address');
  const add = (char: string): void => run.durableOf(owner)?.queueChange('bindDurable', claim(char));
  for (const char of 'ab') {
    add(char);
    wait(2_000);
  }
  expect(answersOf(cluster).size).toBe(2);
  const powerOff = (): void => {
    owner.crash('power loss', true);
    run.reboot();
  };
  /** Containers try every few milliseconds, so one gets the first address that looks free. */
  const fill = (): void => {
    for (let ms = 0; ms < 30_000 && owner.containers.running.length < 5; ms += 5) {
      if (run.stock('default', []).length > 0) owner.containers.add();
      wait(5);
    }
    expect(owner.containers.running.length).toBeGreaterThanOrEqual(5);
  };
  const isolate = (): void => {
    for (const node of cluster.nodes.filter((each) => each !== owner)) {
      cluster.links.cut(owner, node);
      cluster.links.cut(node, owner);
    }
  };
  return { cluster, other, owner, run, add, claim, wait, powerOff, fill, isolate };
}

it('durable addresses survive random reboots and torn writes', () => {
  const faults = {
    reboot: 30,
    tornWrite: 30,
    crashBeforePersist: 20,
    crashAfterPersist: 20,
    diskFull: 6,
  };
  const events = { faults, actions: [{ atMs: 0, name: durableNamesWorkload.name, args: [8_000] }] };
  const { violation, cluster } = simulate({ seed: 1, nodes: 3, lastsMs: 300_000, events }, options);
  expect(violation).toBe(undefined);
  expect(cluster.coverage.faults.get('durableAnswer')).toBeGreaterThan(10);
  expect(cluster.registers.all().map(durableAddressCount)).toEqual([0, 0, 0]);
});

it('a node that boots alone restores the claims of its durable addresses when it opens offline blocks', () => {
  const { owner, powerOff, fill, isolate } = stage(3, { offlineBlocks: 2 });
  powerOff();
  isolate();
  owner.start();
  fill();
  expect(owner.state?.booted).toBe(false);
});

it('a node with a restored disk recovers its durable addresses from its guardians', () => {
  const { owner, powerOff, fill } = stage(4, { checkers: () => [durableKept()] });
  powerOff();
  while (durableAddressCount(owner.disk.register.estate) > 0) owner.disk.rollBack(1);
  owner.memory.forget();
  owner.start();
  fill();
  expect(durableAddressCount(owner.disk.register.estate)).toBe(2);
});

it('a node whose restored disk lacks its durable addresses keeps their claims until its guardians answer', () => {
  const { owner, run, wait, isolate } = stage(4, { checkers: () => [durableKept()] });
  const before = run.stock('default', []);
  owner.crash('stop', false);
  while (durableAddressCount(owner.disk.register.estate) > 0) owner.disk.rollBack(1);
  owner.memory.forget();
  isolate();
  owner.start();
  wait(40_000);
  expect(run.stock('default', [])).toEqual(before);
});

it('a node without guardians detects that its restored disk lacks a durable address, and does not start', () => {
  const { owner, powerOff, wait } = stage(2, {
    checkers: () => [durableKept()],
  });
  powerOff();
  while (durableAddressCount(owner.disk.register.estate) > 1) owner.disk.rollBack(1);
  owner.memory.forget();
  owner.start();
  wait(30_000);
  expect(owner.state?.booted).toBe(false);
  expect(owner.alarms.map(({ code }) => code)).toContain('rolled-back');
});

it('a durable allocation on a full disk keeps its claim, and is confirmed only once it is stored', () => {
  const { cluster, owner, add, wait, fill } = stage(3, { checkers: () => [durableKept()] });
  owner.disk.isFull = true;
  add('c');
  wait(40_000);
  expect(answersOf(cluster).size).toBe(2);
  for (let count = 0; count < 16; count++) owner.containers.add();
  owner.disk.isFull = false;
  wait(10_000);
  fill();
  expect(answersOf(cluster).size).toBe(3);
});

it('a start drops the claim of a durable allocation that a crash interrupted', () => {
  const { owner, claim, wait } = stage(3);
  claim('c');
  owner.crash('before the write', false);
  owner.start();
  wait(60_000);
  expect([...(owner.state?.blocks.values() ?? [])].reduce((sum, { used }) => sum + used, 0)).toBe(
    2,
  );
});

it.each(['wipe', 'tidy'] as const)(
  'a node restores the claims of its durable addresses once the operator accepts the loss of its run directory (fault: %s)',
  (loss) => {
    const { owner, run, wait, fill } = stage(3, { checkers: () => [durableKept()] });
    run[loss]();
    owner.pollSoon(10);
    wait(5_000);
    run.acceptLoss();
    owner.pollSoon(10);
    wait(120_000);
    expect([...(owner.state?.blocks.values() ?? [])].reduce((sum, { used }) => sum + used, 0)).toBe(
      2,
    );
    fill();
  },
);

it('an operator must confirm the exact number of durable addresses for a force-forget', () => {
  const { cluster, other, owner, powerOff, wait } = stage(2, { checkers: () => [] });
  powerOff();
  wait(60_000);
  for (const releaseDurable of [undefined, 3, 2]) {
    other.take({
      type: 'giveUp',
      orders: [cluster.replicas.giveUp(owner.member, other.member)],
      now: false,
      releaseDurable,
    });
    wait(20_000);
  }
  expect(other.forgotten.map(({ outcome }) => outcome)).toEqual(['refused', 'refused', 'done']);
});

it('a node yields a disputed block only after its durable addresses are released, even across a reboot', () => {
  const { cluster, other, owner, run, powerOff, wait } = stage(3, { checkers: () => [] });
  const holding = owner.disk.register.estate.holdings.find(({ durableKeys }) => durableKeys);
  const grant = [...(owner.replica?.ids() ?? [])]
    .map((id) => owner.replica?.get(id))
    .find((each) => each?.type === 'ownership' && recordId(each.body) === holding?.record);
  if (grant?.type !== 'ownership') expect.fail('the block was not granted');
  const rival = cluster.nodes.find(
    ({ member }) => member !== owner.member && member !== grant.writer,
  ) as SimNode;
  const second = signRecord(fakeSigner(grant.writer), { ...grant.body, owner: rival.member });
  const { network } = grant.body;
  const ruling = { network, sequence: 1, stands: [recordId(second.body)], yields: [owner.member] };
  powerOff();
  other.take({ type: 'membership', entries: [second as never, cluster.replicas.rule(ruling)] });
  for (const _ of ['learns of the ruling', 'starts with it']) {
    if (owner.isUp) powerOff();
    owner.start();
    wait(120_000);
    expect(durableAddressCount(owner.disk.register.estate)).toBe(2);
    expect(owner.alarms.map(({ code }) => code)).toContain('strays');
    expect(other.replica?.rulings.waiting).toMatchObject([{ missing: [owner.member] }]);
  }
  const durable = run.durableOf(owner);
  for (const binding of durable?.bound.values() ?? [])
    durable?.queueChange('unbindDurable', binding);
  wait(120_000);
  expect(other.replica?.rulings.standing).toEqual(ruling.stands);
});

it('a member with durable addresses is never forgotten automatically', () => {
  const peer = { member: 'm', name: 'birch', connected: false, lastHeardMs: null };
  const verdict = (durable: number) =>
    decideForgets(
      { gone: {}, forgotten: {} },
      { status: { name: 'alder', peers: [{ ...peer, durable }] }, elapsedMs: 0, forgetAfterMs: 1 },
      () => 'off',
    );
  expect(verdict(0).forget).toHaveLength(1);
  expect(verdict(2)).toMatchObject({
    forget: [],
    problems: [expect.stringContaining('durable addresses (2)')],
  });
});
