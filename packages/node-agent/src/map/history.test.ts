import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { diffSnapshots, emptySnapshot, History, retentionMs } from './history.ts';
import type { Snapshot } from './snapshot.ts';

/** A snapshot in which these members own these pieces. */
const owned = (pieces: Readonly<Record<string, string>>): Snapshot => ({
  ...emptySnapshot,
  pieces: Object.fromEntries(
    Object.entries(pieces).map(([key, owner]) => [key, { owner, version: 1, disputed: false }]),
  ),
});

const snapshots = fc
  .dictionary(fc.constantFrom('p a', 'p b', 'p c', 'p d'), fc.constantFrom('alder', 'birch'))
  .map(owned);

test("the map's history rebuilds any sequence of snapshots from their differences", async () => {
  await fc.assert(
    fc.property(fc.array(snapshots, { minLength: 1, maxLength: 8 }), (moments) => {
      const [start = emptySnapshot] = moments;
      const history = new History({ start, startMs: 0, changes: [] });
      for (const [atMs, moment] of moments.entries()) {
        const change = diffSnapshots(history.now, moment);
        if (change !== undefined) history.add({ atMs, ...change });
      }
      for (const [atMs, moment] of moments.entries()) expect(history.at(atMs)).toEqual(moment);
      // As it comes over the wire.
      const told = new History(JSON.parse(JSON.stringify(history.past)));
      expect(told.now).toEqual(moments.at(-1));
    }),
  );
});

test('equal snapshots have no difference', () => {
  expect(diffSnapshots(owned({ 'p a': 'alder' }), owned({ 'p a': 'alder' }))).toBeUndefined();
});

test("the map's history merges changes older than an hour into its first snapshot", () => {
  const history = new History();
  const add = (atMs: number, moment: Snapshot): void => {
    const change = diffSnapshots(history.now, moment);
    if (change !== undefined) history.add({ atMs, ...change });
  };
  add(1, owned({ 'p a': 'alder' }));
  add(1000, owned({ 'p a': 'birch' }));
  add(retentionMs + 500, owned({ 'p a': 'birch', 'p b': 'alder' }));
  expect(history.past.changes.length).toBe(2);
  expect(history.past.startMs).toBe(500);
  expect(history.at(600)).toEqual(owned({ 'p a': 'alder' }));
  expect(history.at(2000)).toEqual(owned({ 'p a': 'birch' }));
});

test("the map's history drops its oldest changes when it holds too many rows", () => {
  const history = new History();
  for (let atMs = 1; atMs <= 12; atMs++) {
    const rows = Array.from({ length: 5000 }, (_, at) => [`p ${at}`, `owner ${atMs}`]);
    const change = diffSnapshots(history.now, owned(Object.fromEntries(rows)));
    if (change !== undefined) history.add({ atMs, ...change });
  }
  expect(history.past.changes.length).toBe(10);
  expect(history.past.startMs).toBe(2);
  expect(history.past.start.pieces['p 7']?.owner).toBe('owner 2');
});
