// `check` stops at a violation, shrinks the run, and prints a script that reproduces it.
import { describe, expect, it } from 'vitest';
import { featureLevel } from '../../membership/levels.ts';
import { allCheckers } from '../checkers/index.ts';
import type { Checker, Script } from '../contract/index.ts';
import { action, allFaultEvents } from '../events/index.ts';
import { type CheckOptions, check } from './check.ts';
import { simulate } from './simulate.ts';
import type { ViolationError } from './violationError.ts';

const minute = 60_000;

/** An invariant that any restart of an agent violates. */
const neverKilled = (): Checker => ({
  invariant: 'P1',
  says: 'no agent is started twice',
  stepped: ({ name, life }) => (life > 1 ? `${name} was started again` : undefined),
});

const small: CheckOptions = { nodes: 3, lastsMs: 5 * minute, faults: {} };

function failure(options: CheckOptions): ViolationError {
  try {
    check(options);
  } catch (error) {
    return error as ViolationError;
  }
  throw new Error('nothing was broken');
}

describe("the simulator's check function", () => {
  it('runs every seed if no invariant is violated, and reports the injected faults', () => {
    const done = check({ ...small, seeds: [3, 4], faults: { crash: 20 } });
    expect(done).toMatchObject({ runs: 2, steps: expect.any(Number) });
    expect(done.coverage.faults.get('crash')).toBeGreaterThan(0);
  });

  it.each([2, 3])('reinstalls a peer in a cluster of %i', (nodes) => {
    const actions = [action(minute, 'reinstallPeer', { node: 1 })];
    const peers = { ranges: true, pools: ['vms=10.155.0.0/21,block=24'], workload: {} };
    const { coverage } = check({ ...small, ...peers, seeds: 1, nodes, actions });
    expect(coverage.faults.get('reinstallPeer')).toBe(1);
  });

  it('fails if a scripted event does not happen, unless the script was drawn', () => {
    const actions = [action(0, 'die', { node: 0 })];
    const options = { nodes: 1, seeds: 1, lastsMs: 1_000, actions };
    expect(() => check({ ...options, faults: {} })).toThrow(
      'die node=0" did not happen with seed 1',
    );
    expect(() => check({ ...options, faults: { crash: 1 } })).toThrow('did not happen in any run');
    const events = { actions, net: [], writeErrors: 0 };
    const script = { seed: 1, nodes: 1, lastsMs: 1_000, events };
    expect(() => check({ script })).toThrow('did not happen');
    expect(check({ script: { ...script, isDrawn: true } }).runs).toBe(1);
  });

  it.each<[string, CheckOptions]>([
    ['hosts', {}],
    ['peers', { ranges: true }],
  ])('runs %s with the features that ship', (_, options) => {
    const seen: unknown[] = [];
    const settled: Checker['settled'] = ({ nodes }) => {
      for (const { featureLevel: announced, disk } of nodes)
        seen.push([announced, Boolean(disk.offline?.pinned?.length)]);
      return undefined;
    };
    const checkers = () => [{ invariant: 'P1', says: 'looks', settled }];
    const pools = ['default=10.244.0.0/16'];
    check({ ...small, ...options, seeds: 1, lastsMs: 1_000, pools, checkers });
    expect(seen).toEqual(Array(3).fill([featureLevel, true]));
  });

  it('runs only the scripted actions and the workload', () => {
    const actions = [action(minute, 'crash', { node: 1, downMs: 50 })];
    const { coverage } = check({ ...small, seeds: 1, actions, workload: { add: 60 } });
    expect([...coverage.faults.keys()].sort()).toEqual(['add', 'crash']);
    expect(coverage.faults.get('crash')).toBe(1);
  });

  it('stops at the first violation, shrinks the run, and prints a script that reproduces it', () => {
    const faults = { crash: 10, reboot: 6, partition: 4, lose: 0.1 };
    const error = failure({ ...small, faults, checkers: () => [neverKilled()] });
    expect(error.violation).toMatchObject({ invariant: 'P1', message: 'n0 was started again' });
    expect(error.script).toMatchObject({ nodes: 1 });
    const { events } = error.script;
    expect(events).toEqual({
      actions: [{ atMs: 0, name: expect.stringMatching(/^(crash|reboot)$/), args: [0, 0, 10, 0] }],
      net: [],
      writeErrors: 0,
    });
    expect(error.message).toMatch(
      /^P1 is broken: no agent is started twice\n\nn0 was started again/,
    );
    expect(error.message).toMatch(/0\.000s (crash|reboot) node=0 downMs=10 losesUnflushed=0\n/);
    const [, printed = ''] = /check\(\{ script: (.*) \}\)/.exec(error.message) ?? [];
    const script = JSON.parse(printed) as Script;
    expect(script).toEqual(error.script);
    const again = failure({ checkers: () => [neverKilled()], script, shrink: false });
    expect(again.violation).toEqual(error.violation);
  });

  it.each<[string, object]>([
    ['seeds is 0, not a whole number of at least 1', { seeds: 0 }],
    ['seeds is an empty list, so nothing would run', { seeds: [] }],
    ['seed is "2", not a whole number of at least 0', { seeds: [1, '2'] }],
    ['checkers must be a function', { checkers: [] }],
    [
      'the pools have more than',
      { pools: [{ name: 'p', prefix: 'fd00::/64', blockLength: 122, subnet: 'pool' }] },
    ],
    ['no limit or invariant of this run is named a clone: ', { tolerated: ['a clone'] }],
    ['no option is named fautls: seeds, ', { fautls: {} }],
    ['no event is named crush: ', { actions: [{ atMs: 0, name: 'crush', args: [] }] }],
  ])('refuses invalid options instead of passing: %s', (message, options) => {
    expect(() => check({ ...small, ...options })).toThrow(message);
  });
});

describe('a run with random faults and scripted actions', () => {
  it('replays from its event list to the same final hash', () => {
    const actions = [action(2 * minute, 'partition', { apart: [0], lastsMs: minute })];
    const events = { faults: { crash: 10 }, actions };
    const first = simulate({ seed: 5, nodes: 4, lastsMs: 5 * minute, events });
    expect(first.cluster.coverage.faults.get('partition')).toBe(1);
    expect(simulate(first.listed).hash).toBe(first.hash);
  });

  it('draws the same faults as without the actions', () => {
    const script = { seed: 5, nodes: 4, lastsMs: 5 * minute };
    const listedOf = (actions: readonly ReturnType<typeof action>[]) => {
      const { listed } = simulate({ ...script, events: { faults: { crash: 10 }, actions } });
      return 'net' in listed.events ? listed.events.actions : [];
    };
    const late = action(5 * minute, 'stop');
    expect(listedOf([late])).toEqual([...listedOf([]), late]);
  });
});

it('every checker names and describes its invariant', () => {
  for (const { invariant, says } of allCheckers()) expect([invariant, says]).not.toContain('');
  expect(allFaultEvents.length).toBeGreaterThan(50);
});

it('the simulator accepts a /64 if no checker tracks its blocks', () => {
  const pools = [{ name: 'p', prefix: 'fd00::/64', blockLength: 122, subnet: 'pool' } as const];
  const checkers = () => [{ invariant: 'X', says: 'holds', stepped: () => undefined }];
  expect(check({ seeds: 1, nodes: 1, lastsMs: 1_000, faults: {}, pools, checkers }).runs).toBe(1);
});
