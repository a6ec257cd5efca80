import fc from 'fast-check';
import { expect, test } from 'vitest';
import { difference, History, keptMs, nothing } from './history.ts';
import type { Snapshot } from './snapshot.ts';

/** A snapshot in which these members own these pieces. */
const owned = (pieces: Readonly<Record<string, string>>): Snapshot => ({
  ...nothing,
  pieces: Object.fromEntries(
    Object.entries(pieces).map(([key, owner]) => [key, { owner, version: 1, disputed: false }]),
  ),
});

const snapshots = fc
  .dictionary(fc.constantFrom('p a', 'p b', 'p c', 'p d'), fc.constantFrom('alder', 'birch'))
  .map(owned);

test('a difference leads from one moment to the next, whatever they are', () => {
  fc.assert(
    fc.property(fc.array(snapshots, { minLength: 1, maxLength: 8 }), (moments) => {
      const [start = nothing] = moments;
      const history = new History({ start, startMs: 0, changes: [] });
      for (const [atMs, moment] of moments.entries()) {
        const change = difference(history.now, moment);
        if (change !== undefined) history.add({ atMs, ...change });
      }
      for (const [atMs, moment] of moments.entries()) expect(history.at(atMs)).toEqual(moment);
      // As it comes over the wire.
      const told = new History(JSON.parse(JSON.stringify(history.past)));
      expect(told.now).toEqual(moments.at(-1));
    }),
  );
});

test('nothing is different between equal moments', () => {
  expect(difference(owned({ 'p a': 'alder' }), owned({ 'p a': 'alder' }))).toBeUndefined();
});

test('after an hour a moment is forgotten, and what it began with stays true', () => {
  const history = new History();
  const add = (atMs: number, moment: Snapshot): void => {
    const change = difference(history.now, moment);
    if (change !== undefined) history.add({ atMs, ...change });
  };
  add(1, owned({ 'p a': 'alder' }));
  add(1000, owned({ 'p a': 'birch' }));
  add(keptMs + 500, owned({ 'p a': 'birch', 'p b': 'alder' }));
  expect(history.past.changes.length).toBe(2);
  expect(history.past.startMs).toBe(500);
  expect(history.at(600)).toEqual(owned({ 'p a': 'alder' }));
  expect(history.at(2000)).toEqual(owned({ 'p a': 'birch' }));
});

test('a storm of changes is cut short before it takes much memory', () => {
  const history = new History();
  for (let atMs = 1; atMs <= 12; atMs++) {
    const rows = Array.from({ length: 5000 }, (_, at) => [`p ${at}`, `owner ${atMs}`]);
    const change = difference(history.now, owned(Object.fromEntries(rows)));
    if (change !== undefined) history.add({ atMs, ...change });
  }
  expect(history.past.changes.length).toBe(10);
  expect(history.past.startMs).toBe(2);
  expect(history.past.start.pieces['p 7']?.owner).toBe('owner 2');
});
