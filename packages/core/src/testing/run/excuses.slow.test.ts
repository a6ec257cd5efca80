// `check` reports what documented limits excused, warns of duplicates, and fails on them under `strict`.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { action } from '../events/index.ts';
import { check } from './check.ts';
import { simulate } from './simulate.ts';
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

let warnings: string[] = [];
beforeEach(() => {
  warnings = [];
  vi.stubGlobal('console', { warn: (text: string) => warnings.push(text) });
});
afterEach(() => void vi.unstubAllGlobals());

it('check counts excused duplicates by limit over all runs, and warns of them once', () => {
  const { nodes, lastsMs, events } = script;
  const options = { nodes, lastsMs, actions: events.actions, faults: {}, workload: {}, pools };
  const { excused, excusedRuns } = check({ ...options, seeds: [1, 1] });
  const limit = 'S1: a running node was forgotten, with --now';
  expect([excused.get('S1'), excused.get(limit), excusedRuns]).toEqual([20, 20, 2]);
  expect(warnings).toEqual([expect.stringContaining(`${limit} (20)`)]);
});

it('a strict check fails on the duplicate, although another failure was excused earlier, and its script reproduces that', () => {
  let error: unknown;
  try {
    check({ script, pools, strict: true, shrink: { maxRuns: 4 } });
  } catch (thrown) {
    error = thrown;
  }
  if (!(error instanceof ViolationError)) throw new Error(`expected a violation, got ${error}`);
  expect(error.message).toMatch(
    /^S1 is broken.*is live on n\d and on n\d \(documented limit: a running node was forgotten/s,
  );
  expect(error.message).toMatch(/excused under S1: .*\n\nTo reproduce/);
  expect(simulate(error.script, { pools, strict: true }).violation).toEqual(error.violation);
});

it('a failure without a duplicate causes no warning, and fails a strict check unless it is tolerated', () => {
  const options = { script: scriptOf(mistake), pools, shrink: false } as const;
  expect(check(options).excused.has('S4: a forgotten node')).toBe(true);
  expect(warnings).toEqual([]);
  expect(() => check({ ...options, strict: true })).toThrow(/^S4 is broken/);
  expect(check({ ...options, strict: true, tolerated: ['S4'] }).excusedRuns).toBe(1);
});

it('a strict check passes if nothing was excused', () => {
  const done = check({ script: scriptOf(mistake.slice(0, 2)), pools, strict: true });
  expect(done).toMatchObject({ excused: new Map(), excusedRuns: 0 });
});

it('check refuses a strict that is no boolean', () => {
  expect(() => check({ strict: 'no' as never })).toThrow('strict must be true or false, not "no"');
});
