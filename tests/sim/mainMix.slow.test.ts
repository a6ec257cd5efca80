// What the main mix draws, some of its seeds, and its use as a preset.
import {
  action,
  type CheckOptions,
  type ClusterOptions,
  check,
  defaultPools,
  faultNames,
  type Machine,
  simulate,
  ViolationError,
} from '@hedgerow/core/testing';
import { mainMix } from '@hedgerow/node-agent/testing';
import { expect, it } from 'vitest';
import { featuresOf } from '../../packages/node-agent/src/testing/mainMix.ts';
import { appliesToPeers } from '../../packages/node-agent/src/testing/ranges.ts';
import { sample } from '../support/sample.ts';

const seeds = Array.from({ length: 1_000 }, (_, at) => at + 1);
const calm = {
  preset: mainMix,
  seeds: 1,
  nodes: 3,
  lastsMs: 30_000,
  faults: {},
  shrink: false,
} as const;

it('the main mix enables the shipped features in every seed, and the Yjs replica in at least a quarter', () => {
  const all = seeds.map((seed) => mainMix(seed).options);
  const ships = all.filter((o) => o.checkpoints && o.runDir && o.probesHoldDowns);
  expect(ships).toHaveLength(seeds.length);
  expect(all.filter(({ replica }) => replica).length).toBeGreaterThanOrEqual(250);
});

it('the main mix draws every pair of features and faults that apply to each other within 2,000 seeds', () => {
  const drawn = Array.from({ length: 2_000 }, (_, seed) => seed).map(
    (seed) => new Set([...featuresOf(seed), ...Object.keys(mainMix(seed).script.events.faults)]),
  );
  const names = [...new Set(seeds.flatMap(featuresOf)), ...faultNames];
  const missing = names.flatMap((a) =>
    names.filter((b) => !drawn.some((set) => set.has(a) && set.has(b))).map((b) => `${a} ${b}`),
  );
  const impossible = [...new Set(seeds.flatMap(featuresOf))]
    .filter((name) => !appliesToPeers(name))
    .flatMap((name) =>
      ['ranges', 'smallReinstall'].flatMap((peers) => [`${name} ${peers}`, `${peers} ${name}`]),
    )
    .concat('hostRanges singleAddresses', 'singleAddresses hostRanges');
  expect(missing.filter((pair) => !impossible.includes(pair))).toEqual([]);
});

it.each(sample(seeds.slice(0, 36), 6))('seed %i breaks no invariant', (seed) => {
  const { script, options } = mainMix(seed);
  expect(simulate(script, options).violation).toBe(undefined);
});

it.each([
  ['no member can propose a checkpoint', 2500148],
  ['a donor cannot repeat its grant', 2500176],
])('a lost quorum is excused where %s', (_, seed) => {
  const { script, options } = mainMix(seed);
  const { cluster, violation } = simulate(script, options);
  expect(violation).toBe(undefined);
  expect(cluster.excused.has('a register without a quorum of voting guardians')).toBe(true);
});

it('a node that boots alone need not open its block of a pool that is being removed', () => {
  const { script, options } = mainMix(2600073);
  expect(simulate(script, { ...options, untilMs: 400_000 }).violation).toBe(undefined);
});

it('the blocks of a killed agent expire from its end, not from its last step', () => {
  const { script, options } = mainMix(2700047);
  expect(simulate(script, { ...options, untilMs: 100_000 }).violation).toBe(undefined);
});

it('with --forget-after, a node that is cut off is forgotten, and stops allocating', () => {
  const actions = [
    { atMs: 0, name: 'forgetAfter', args: [60_000] },
    action(60_000, 'partition', { apart: [4], lastsMs: 900_000 }),
  ];
  const events = { faults: {}, workload: {}, actions };
  const options = { ...mainMix(1).options, tuning: { heartbeatMs: 10_000 }, untilMs: 400_000 };
  const { cluster, violation } = simulate({ seed: 1, nodes: 5, lastsMs: 600_000, events }, options);
  const [operator, , , , apart] = cluster.nodes;
  expect(violation).toBe(undefined);
  expect(operator?.replica?.present.has(apart?.member ?? '')).toBe(false);
  expect(apart?.alarms.map(({ code }) => code)).toContain('isolated');
  apart?.containers.add();
  expect(apart?.containers.running).toEqual([]);
});

it('the main mix starts with one node in some seeds, and with two in others', () => {
  expect(seeds.map((seed) => mainMix(seed).script.nodes)).toEqual(expect.arrayContaining([1, 2]));
});

it('only one of two nodes that request the same address at once allocates it', () => {
  const actions = [1, 2].map((node) => ({
    atMs: 60_000,
    name: 'requestAddress',
    args: [node, 0, 1, 9],
  }));
  const events = { faults: {}, workload: {}, actions };
  const { runDir, faultEvents } = mainMix(1).options as Required<ClusterOptions>;
  const options = { runDir, faultEvents, pools: defaultPools, untilMs: 70_000, isTraced: true };
  const { cluster, violation } = simulate({ seed: 1, nodes: 3, lastsMs: 600_000, events }, options);
  const [, requested] = /on n1 requests (\S+)/.exec(cluster.history.lines.join('\n')) ?? [];
  const running = cluster.nodes.flatMap(({ containers }) => containers.running);
  expect(violation).toBe(undefined);
  expect(running).toHaveLength(1);
  expect(running[0]?.addresses.map((each) => cluster.space.textOf(each))).toContain(requested);
});

it("check() adds the caller's events to the preset's, and uses the caller's pools", () => {
  const seen = new Set<string>();
  const { coverage } = check({
    ...calm,
    pools: [{ name: 'own', prefix: '10.96.0.0/20', blockLength: 27, subnet: 'pool' }],
    actions: [action(9_000, 'crash', { node: 1 })],
    faultEvents: [
      {
        name: 'look',
        hourly: () => 600,
        draw: () => [],
        play: ({ poolNames, nodes }) => void seen.add(`${poolNames} on ${nodes.length}`),
      },
    ],
  });
  expect([...seen]).toEqual(['own on 3']);
  expect(coverage.faults.get('crash')).toBe(1);
});

it("check() reproduces a failure from its script, with the options of the script's seed", () => {
  const checkers = () => [
    { invariant: 'X', says: 'fails', stored: (node: Machine) => node.cluster.space.prefixOf(0) },
  ];
  const failure = (more: CheckOptions): ViolationError => {
    try {
      check({ ...calm, checkers, ...more });
    } catch (error) {
      if (error instanceof ViolationError) return error;
    }
    throw new Error('no invariant was violated');
  };
  const { script, violation } = failure({ seeds: [9] });
  expect(violation.message).toBe('10.96.0.0/32');
  expect(failure({ script }).violation).toEqual(violation);
});

it("check() drops the preset's actions that fall after the end of a shortened run", () => {
  const late = seeds.filter((seed) => featuresOf(seed).includes('requestedAddresses'));
  expect(check({ ...calm, seeds: late.slice(0, 1) }).runs).toBe(1);
});

it('a seed with ranges accepts scripted events for containers, and its peers get ranges', () => {
  const { script, options } = mainMix(
    seeds.find((seed) => featuresOf(seed).includes('ranges')) ?? 0,
  );
  const actions = [action(0, 'durableNames'), action(9_000, 'add', { count: 5 })];
  const events = { faults: {}, workload: {}, actions };
  const { cluster } = simulate({ ...script, events }, { ...options, untilMs: 20_000 });
  expect(cluster.nodes.flatMap(({ containers }) => containers.running)).toEqual([]);
  expect(cluster.nodes.filter(({ program }) => !program?.ranges.length)).toEqual([]);
});

it('check() refuses a preset that is given as a string', () => {
  expect(() => check({ preset: 'main' as never })).toThrow(/import mainMix/);
});
