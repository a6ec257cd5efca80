// The name log beside the reducer, with the main mix's events and checkers, through each change of the membership.
import {
  type Action,
  action,
  allCheckers,
  bury,
  type Cluster,
  defaultPools,
  type FaultEvent,
  simulate,
  survivableFaultEvents,
  type World,
} from '@hedgerow/core/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SharedNames } from '../../packages/node-agent/src/ipam/names/nameLog.ts';
import { devicePool } from '../../packages/node-agent/src/testing/nameLog/pool.ts';
import { proposedVoters } from '../../packages/node-agent/src/testing/nameLog/safety.ts';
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

/** Loses the name log's messages from all but two members for a minute, so that only those two vote, and any that `isLost` selects. */
function keepTwoVoters(cluster: World, isLost: (from: string) => boolean = () => false): string {
  const muted = cluster.nodes.slice(2).map(({ member }) => member);
  const { receive } = SharedNames.prototype;
  const spy = vi.spyOn(SharedNames.prototype, 'receive');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: SharedNames, from, frame) {
    const isMuted = cluster.nowMs <= 60_000 && muted.includes(from);
    if (!isMuted && !isLost(from)) receive.call(this, from, frame);
  });
  return 'only two members vote';
}

const twoVoters: FaultEvent = {
  name: 'twoVoters',
  hourly: () => 0,
  draw: () => [],
  play: (cluster) => keepTwoVoters(cluster),
};
/** The second voter dies with its vote for a third undelivered. The third dies a minute later. */
const loseVoterChange: FaultEvent = {
  name: 'loseVoterChange',
  hourly: () => 0,
  draw: () => [],
  play(cluster) {
    let hasVoted = false;
    return keepTwoVoters(cluster, (from) => {
      const second = cluster.nodes[1];
      if (from !== second?.member) return false;
      if (hasVoted) return true;
      const [, voters = []] = proposedVoters(second.disk.nameLog ?? new Map()) ?? [];
      const third = cluster.nodes.find(({ member }) => member === voters[2]);
      if (third === undefined) return false;
      hasVoted = true;
      cluster.after(1, () => bury(second, 'die'));
      cluster.after(60_000, () => bury(third, 'die'));
      return true;
    });
  },
};
const faultEvents = [
  ...survivableFaultEvents,
  moveDisk,
  twoVoters,
  loseVoterChange,
  nameLogWorkload,
];

function at(seconds: number, name: string, args?: Parameters<typeof action>[2]): Action {
  const event = faultEvents.find((each) => each.name === name);
  if (event === undefined) throw new Error(`no event is named ${name}`);
  return action(seconds * 1_000, event, args);
}

/** Checks that every action strikes, that devices get addresses, and that only the `excused` limits apply. */
function play(
  nodes: number,
  actions: readonly Action[],
  excused: readonly string[] = [],
  minAddresses = 20,
): Cluster {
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
  expect(linesWith(cluster, /confirms that device\d has 10\./).length).toBeGreaterThan(
    minAddresses,
  );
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

it('the name log reports a possible loss if one of two voters is forgotten, and so is the member that was to become the third', () => {
  const actions = [
    at(0, 'loseVoterChange'),
    at(200, 'forget', { other: 0 }),
    at(220, 'forget', { other: 1 }),
  ];
  // Devices get addresses only in the first minute, because the table is unverified afterwards.
  play(7, actions, ['S23: half of the voters were lost'], 0);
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
