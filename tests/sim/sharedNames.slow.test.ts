// The name log beside the reducer, with the main mix's events and checkers, through each change of the membership.
import {
  type Action,
  action,
  allCheckers,
  type Cluster,
  defaultPools,
  type FaultEvent,
  simulate,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SharedNames } from '../../packages/node-agent/src/ipam/names/nameLog.ts';
import { devicePool } from '../../packages/node-agent/src/testing/nameLog/pool.ts';
import {
  nameLogLivenessChecker,
  nameLogWorkload,
} from '../../packages/node-agent/src/testing/nameLog/workload.ts';

const moveDisk: FaultEvent = {
  name: 'moveDisk',
  hourly: () => 0,
  draw: () => [],
  play({ nodes: [node] }) {
    if (node === undefined) return undefined;
    node.crash('stop', false);
    node.disk.isCopied = true;
    node.start();
    return `${node.name} restarts on another disk`;
  },
};
/** Keeps all but two members from becoming voters for a minute, by losing their messages of the name log. */
const twoVoters: FaultEvent = {
  name: 'twoVoters',
  hourly: () => 0,
  draw: () => [],
  play(cluster) {
    const muted = cluster.nodes.slice(2).map(({ member }) => member);
    const { receive } = SharedNames.prototype;
    const spy = vi.spyOn(SharedNames.prototype, 'receive');
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementation(function (this: SharedNames, from, frame) {
      if (cluster.nowMs > 60_000 || !muted.includes(from)) receive.call(this, from, frame);
    });
    return 'only two members vote';
  },
};
const faultEvents = [...survivableFaultEvents, moveDisk, twoVoters, nameLogWorkload];

function at(seconds: number, name: string, args?: Parameters<typeof action>[2]): Action {
  const event = faultEvents.find((each) => each.name === name);
  if (event === undefined) throw new Error(`no event is named ${name}`);
  return action(seconds * 1_000, event, args);
}

/** Checks that every action strikes, that devices get addresses, and that only the `excused` limits apply. */
function play(nodes: number, actions: readonly Action[], excused: readonly string[] = []): Cluster {
  const events = { faults: {}, workload: {}, actions: [at(0, 'sharedNames'), ...actions] };
  const { cluster, violation } = simulate(
    { seed: 1, nodes, lastsMs: 300_000, events },
    {
      pools: [...defaultPools, devicePool],
      tuning: { heartbeatMs: 20_000, reclaimMs: 300_000, forgetRestMs: 600_000 },
      faultEvents,
      checkers: () => [...allCheckers(), nameLogLivenessChecker()],
      isTraced: true,
    },
  );
  expect(violation && `${violation.invariant}: ${violation.message}`).toBe(undefined);
  expect(actions.filter(({ name }) => !cluster.coverage.faults.has(name))).toEqual([]);
  expect([...cluster.excused.keys()].filter((key) => /^(S23: |L15$)/.test(key))).toEqual(excused);
  expect(linesWith(cluster, /confirms that device\d has 10\./).length).toBeGreaterThan(20);
  return cluster;
}

function linesWith({ history }: Cluster, pattern: RegExp): readonly string[] {
  return history.lines.filter((line) => pattern.test(line));
}

it('the name log replaces a voter whose volume was lost with a new member', () => {
  const cluster = play(4, [at(60, 'wipe', { node: 1 }), at(200, 'forget', { node: 2 })]);
  expect(linesWith(cluster, /has applied entry/).at(-1)).toContain('node4');
});

it('the name log removes a voter that leaves, and one that is revoked', () => {
  const cluster = play(5, [at(60, 'leave', { node: 4 }), at(200, 'revoke', { node: 1 })]);
  expect(cluster.nodes[4]?.buriedBy).toBe('left');
});

it('the name log keeps every name when all nodes lose power with full disks', () => {
  const actions = [0, 1, 2].flatMap((node) => [
    at(60, 'diskFull', { node, lastsMs: 60_000 }),
    at(110, 'reboot', { node, downMs: 15_000 }),
  ]);
  play(3, actions);
});

it('the name log keeps serving after a member is cloned, and excludes the detected clone', () => {
  play(6, [at(150, 'clone', { node: 1, lastsMs: 120_000 })]);
});

it('the name log loses no name when a partition leaves a restored voter together with two voters that lag behind', () => {
  play(5, [
    at(60, 'partition', { apart: [3, 4], lastsMs: 61_000 }),
    // These restarts write registers, which gives the restore a state from within the partition.
    ...[0, 1, 2].map((node) => at(70 + node, 'crash', { node })),
    at(120, 'partition', { apart: [0, 1], lastsMs: 90_000 }),
    at(120, 'restore', { node: 2, writes: 1 }),
  ]);
});

it("--alone restores the name log's service when a voter whose disk was moved waits for a dead voter", () => {
  const cluster = play(3, [at(200, 'dieBeyond', { node: 2 }), at(210, 'moveDisk')]);
  expect(linesWith(cluster, /with --alone/)).toHaveLength(1);
});

it('the name log reports a loss when the majority that had the latest names is force-forgotten', () => {
  const actions = [
    at(60, 'partition', { apart: [0, 1], lastsMs: 60_000 }),
    ...[2, 3, 4].map((node) => at(110, 'dieBeyond', { node })),
    at(220, 'forgetUnsafe'),
  ];
  play(5, actions, ['S23: a majority of the voters was lost', 'S23: half of the voters were lost']);
});

it('the name log reports a loss if its only survivor is one of two voters, and was forgotten while cut off', () => {
  const actions = [
    at(0, 'twoVoters'),
    at(50, 'partition', { apart: [1], lastsMs: 200_000 }),
    at(130, 'wrongForget', { node: 0, other: 1 }),
    at(240, 'outage', { dying: 0b11101, rebooting: 0 }),
    at(280, 'forgetUnsafe'),
  ];
  play(5, actions, [
    'S23: half of the voters were lost',
    'S23: the lost half of the voters continued alone',
  ]);
});

it.each([
  [3, 'forget'],
  [4, 'forgetUnsafe'],
])('no name is lost when %d voters shrink to two by %s, and then to one', (nodes, removal) => {
  const cluster = play(nodes, [
    at(40, 'outage', { dying: 0b1100, rebooting: 0 }),
    at(120, removal),
    at(200, 'outage', { dying: 0b10, rebooting: 0 }),
    at(280, 'forgetUnsafe'),
  ]);
  expect(linesWith(cluster, /has applied entry/).at(-1)).not.toMatch(/node[1-3]/);
});
