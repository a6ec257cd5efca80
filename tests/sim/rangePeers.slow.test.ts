// Simulated peers of `openRanges`.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { rangeSituations } from './mutants/rangeSituations.ts';
import { rangeWaits } from './mutants/rangeWaits.ts';

it('a node gets a range while one of five is off, and has it after it boots alone', () => {
  expect(rangeSituations.chosenWhileOneIsOff(testing)).toBe(undefined);
});

it('no other node gets a range of a node that was cut off and then forgotten', () => {
  expect(rangeSituations.chosenWhileCutOff(testing)).toBe(undefined);
});

it('a range that is requested right after its return is reported only once it is pinned again', () => {
  expect(rangeSituations.requestedAfterReturn(testing)).toBe(undefined);
});

it('a restored peer opens without the range that it has returned since', () => {
  expect(rangeSituations.restoredAfterReturn(testing)).toBe(undefined);
});

it('the range of a removed peer stays unused beyond the hold-down, until a removal with `now`', () => {
  expect(rangeSituations.removedWhileStopped(testing)).toBe(undefined);
});

it.each(['statementKeptInCensus', 'statementLostInCensus'] as const)(
  'an heir frees the range of a force-forgotten peer only if no remaining member stored it: %s',
  (name) => {
    expect(rangeSituations[name](testing)).toBe(undefined);
  },
);

it.each(['poolSetAtOnce', 'poolSetInPartition'] as const)(
  'no successful setPool is lost: %s',
  (name) => {
    expect(rangeSituations[name](testing)).toBe(undefined);
  },
);

it.each([2, 3, 5, 9])('no call waits for a timer while all %i peers run', (size) => {
  expect(rangeWaits.callsWithoutTimers(testing, size)).toBe(undefined);
});

it('a peer fetches the gap before a statement at once, also right after it has synchronized', () => {
  expect(rangeWaits.statementAfterGap(testing)).toBe(undefined);
});

it('a power cut after any write of a request loses no range that the program uses', () => {
  expect(rangeWaits.powerCutsInRequest(testing)).toBe(undefined);
});

it.each([4, 12, 20])('each of %i peers that join at once opens with all its guardians', (size) => {
  expect(rangeSituations.crowdJoins(testing, 7, size)).toBe(undefined);
});

it('peers get guardians and ranges although most that were admitted with them never start', () => {
  expect(rangeSituations.crowdStaysAway(testing)).toBe(undefined);
});

it('a script chooses a /64, returns it, and replaces a host, with public exports alone', () => {
  const { action, simulate } = testing;
  const actions = [
    action(60_000, 'chooseRange', { node: 1, block: 200 }),
    action(70_000, 'returnRange', { node: 1, range: 0 }),
    action(80_000, 'replacePeer', { node: 4, other: 0, joinMs: 30_000 }),
    action(200_000, 'leave', { node: 2 }),
  ];
  const script = {
    seed: 1,
    nodes: 5,
    lastsMs: 240_000,
    events: { actions, net: [], writeErrors: 0 },
  };
  const { cluster, violation } = simulate(script, {
    ranges: true,
    pools: ['six=fd00::/48,block=64'],
  });
  const [first, chooser, , , , replacement] = cluster.nodes;
  expect(violation).toBe(undefined);
  expect(chooser?.program?.ranges).toEqual(['fd00:0:0:c8::/64']);
  expect(replacement?.program?.name).toBe('n4');
  const owners = first?.program?.list().map(({ member }) => member);
  expect(owners?.toSorted()).toEqual(['node-0', 'node-1', 'node-3', 'node-5']);
});

it('a run without the option ranges refuses blocks that are too large for containers', () => {
  const pools = [{ name: 'six', prefix: 'fd00::/60', blockLength: 64, subnet: 'block' as const }];
  expect(() => testing.check({ seeds: 1, pools })).toThrow(/too large for containers/);
});

const seeds = Array.from({ length: 100 }, (_, at) => at + 1);

it.each(sample(seeds, 25))(
  'ranges stay usable and never overlap under the faults of seed %i',
  (seed) => {
    expect(rangeSituations.chosenUnderFaults(testing, seed)).toBe(undefined);
  },
);

it.each(sample(seeds, 25))('a node leaves while one of five is off, with seed %i', (seed) => {
  expect(rangeSituations.leaveWhileOneIsOff(testing, seed)).toBe(undefined);
});

it.each(sample(seeds, 33))('a leave costs no node a range under the faults of seed %i', (seed) => {
  expect(rangeSituations.leaveUnderFaults(testing, seed)).toBe(undefined);
});
