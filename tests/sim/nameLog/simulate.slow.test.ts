import { expect, it } from 'vitest';
import { isLinearizable, noAddress, type Operation } from './linearizable.ts';
import { simulateNameLog } from './simulate.ts';

it('the name log keeps its invariants under random faults', { timeout: 240_000 }, () => {
  for (let seed = 0; seed < 12; seed++) {
    const { violation, counts } = simulateNameLog(seed);
    expect(violation).toBeUndefined();
    expect(counts.get('answered calls')).toBeGreaterThan(20);
  }
});

it('a seed determines its run', () => {
  expect(simulateNameLog(3)).toEqual(simulateNameLog(3));
});

it('the checker lets an unanswered call take effect once, and only after its start', () => {
  const lostAt = (start: number): readonly Operation[] => [
    { type: 'allocate', start, end: start + 1, address: 'x' },
    { type: 'read', start: start + 2, end: start + 3, address: noAddress },
  ];
  expect(isLinearizable(lostAt(1))).toBe(false);
  expect(isLinearizable([...lostAt(1), { type: 'release', start: 0 }])).toBe(true);
  expect(isLinearizable([...lostAt(1), { type: 'release', start: 9 }])).toBe(false);
  expect(isLinearizable([...lostAt(1), ...lostAt(5), { type: 'release', start: 0 }])).toBe(false);
});

it('the checker lets no abandoned call take effect after a later change', () => {
  const lost: readonly Operation[] = [
    { type: 'allocate', start: 2, end: 4, address: 'x' },
    { type: 'read', start: 5, end: 6, address: noAddress },
  ];
  expect(isLinearizable([...lost, { type: 'release', start: 0, abandoned: 1 }])).toBe(false);
  expect(isLinearizable([...lost, { type: 'release', start: 0, abandoned: 3 }])).toBe(true);
});
