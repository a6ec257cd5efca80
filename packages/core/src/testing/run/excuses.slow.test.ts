// `check` counts what documented limits excused. It fails on the duplicates among that, and under `strict` on all of it.
import { expect, it } from 'vitest';
import { action } from '../events/index.ts';
import { check } from './check.ts';
import { ViolationError } from './violationError.ts';

const minute = 60_000;
const pools = ['default=10.210.0.0/25,block=28'];
const mistake = [
  action(minute, 'add', { node: 3, count: 10 }),
  action(2 * minute, 'partition', { apart: [3], lastsMs: 20 * minute }),
  action(6 * minute, 'wrongForget', { node: 0, other: 3, now: 1 }),
];
const reuse = action(10 * minute, 'add', { node: 0, count: 200 });
const scriptOf = (actions: typeof mistake) => ({
  seed: 1,
  nodes: 4,
  lastsMs: 11 * minute,
  events: { actions, net: [], writeErrors: 0 },
});
const script = scriptOf([...mistake, reuse]);

const limit = 'a running node was forgotten';

function failure(options: Parameters<typeof check>[0]): ViolationError {
  try {
    check({ pools, shrink: false, ...options });
  } catch (error) {
    if (error instanceof ViolationError) return error;
    throw error;
  }
  throw new Error('no invariant was violated');
}

it('check fails on an excused duplicate, although another failure was excused earlier, and its script reproduces that', () => {
  const error = failure({ script, shrink: { maxRuns: 2 } });
  expect(error.message).toMatch(
    /^S1 is broken.*is live on n\d and on n\d \(documented limit: a running node was forgotten/s,
  );
  expect(error.message).toContain(`pass tolerated: ["${limit}"]`);
  expect(error.message).toMatch(/excused under S1: .*\n\nTo reproduce/);
  const again = failure({ script: error.script, strict: true, tolerated: ['a cloned node'] });
  expect(again.violation).toEqual(error.violation);
});

it('check counts the duplicates of a tolerated limit over all runs', () => {
  const { nodes, lastsMs, events } = script;
  const options = { nodes, lastsMs, actions: events.actions, faults: {}, workload: {}, pools };
  const { excused, excusedRuns } = check({ ...options, seeds: [1, 1], tolerated: [limit] });
  const counts = [excused.get('S1'), excused.get(`S1: ${limit}, with --now`), excusedRuns];
  expect(counts).toEqual([20, 20, 2]);
});

it('a failure without a duplicate fails only a strict check, unless it is tolerated', () => {
  const options = { script: scriptOf(mistake), pools };
  expect(check(options).excused.has('S4: a forgotten node')).toBe(true);
  expect(failure({ ...options, strict: true }).violation.invariant).toBe('S4');
  expect(check({ ...options, strict: true, tolerated: ['S4'] }).excusedRuns).toBe(1);
});

it('a strict check passes if nothing was excused', () => {
  const done = check({ script: scriptOf(mistake.slice(0, 2)), pools, strict: true });
  expect(done).toMatchObject({ excused: new Map(), excusedRuns: 0 });
});

it('check refuses a strict that is no boolean', () => {
  expect(() => check({ strict: 'no' as never })).toThrow('strict must be true or false, not "no"');
});
