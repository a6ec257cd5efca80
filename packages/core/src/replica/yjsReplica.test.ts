// What only the Yjs replica has: its doc, its database, its snapshot.
import { describe, expect, test, vi } from 'vitest';
import { encodeStateVector } from 'yjs';
import { must } from '../result.ts';
import { grant } from './fixtures.ts';
import { maxUpdateBytes } from './limits.ts';
import { makeYjs as make, publishSamples as publish } from './testReplicas.ts';
import { bytesOf } from './types.ts';
import { decodeUpdate, encodeUpdate } from './wire.ts';
import type { YjsReplica } from './yjsReplica.ts';

/** The distinct entry ids in the Yjs document. */
function idsInDoc(replica: YjsReplica): string[] {
  const keys = [...replica.doc.getMap('entries').keys()];
  return [...new Set(keys.map((key) => key.slice(0, 64)))].sort();
}

test('the Yjs document has exactly the entries and the vector of the replica', () => {
  const [a, b] = [make('a'), make('b')];
  publish(a, 0, 30);
  publish(b, 20, 50);
  b.receive(bytesOf(a.diff(b.vector()) as Uint8Array));
  expect(idsInDoc(b)).toEqual(b.ids());
  expect(b.vector()).toEqual(encodeStateVector(b.doc));
  expect(b.size).toBeGreaterThan(40);
});

test('an update is sent without its map keys, and the receiver restores them', () => {
  const [a, b] = [make('a'), make('b')];
  for (const update of publish(a, 0, 5)) {
    const sent = bytesOf(a.sent(update));
    expect(update.length - sent.length).toBeGreaterThan(70);
    expect(b.receive(sent).update).toEqual(update);
  }
  expect(idsInDoc(b)).toEqual(a.ids());
});

test('an update can be sent together with earlier entries of its log, up to a size limit', () => {
  const [a, b, c] = [make('a'), make('b'), make('c')];
  const last = publish(a, 0, 5).at(-1) as Uint8Array;
  expect(b.receive(a.sent(last)).refused?.code).toBe('gap');
  expect(b.receive(a.sent(last, 2)).refused?.code).toBe('gap');
  expect(b.receive(a.sent(last, 0)).added).toHaveLength(5);
  expect(b.vector()).toEqual(a.vector());
  const much = publish(a, 5, 200).at(-1) as Uint8Array;
  expect(c.receive(a.sent(much, 0)).refused?.code).toBe('gap');
});

test('an update is refused if it would exceed the size limit once its keys are restored', () => {
  const structs = Array.from({ length: 4_000 }, (_, clock) => {
    return { client: 5, clock, key: '', value: new Uint8Array(180) };
  });
  const update = encodeUpdate(structs);
  expect(update.length).toBeLessThan(maxUpdateBytes);
  expect(make('a').receive(update).refused?.message).toContain('too long');
});

test('Yjs logs no client id warning when a replica receives its own log', () => {
  const shout = vi.spyOn(console, 'log').mockImplementation(() => {});
  const [a, again] = [make('a'), make('a')];
  publish(a, 0, 5);
  again.receive(bytesOf(a.diff(again.vector()) as Uint8Array));
  expect([a.doc.clientID, again.doc.clientID]).toEqual([0, 0]);
  expect(shout).not.toHaveBeenCalled();
  shout.mockRestore();
});

test('plain updates are refused', () => {
  const plain = { places: [] };
  expect(make('a').receive(plain)).toMatchObject({ refused: { code: 'invalid' } });
  expect(() => bytesOf(plain)).toThrow('has no bytes');
});

test('an update with different bytes for a known position is still validated', () => {
  const [a, b] = [make('a'), make('b')];
  const [update] = publish(a, 0, 1);
  const structs = decodeUpdate(update as Uint8Array);
  const changed = structs.ok ? structs.value.map((struct) => ({ ...struct })) : [];
  for (const struct of changed)
    struct.value = struct.value.map((byte, at) => byte ^ (at === 90 ? 1 : 0));
  b.receive(update as Uint8Array);
  expect(b.receive(encodeUpdate(changed))).toMatchObject({ refused: { code: 'invalid' } });
  expect(b.receive(update as Uint8Array).refused).toBeUndefined();
});

describe('a restart', () => {
  test('from the stored updates, in any order, gives the same replica', () => {
    const before = make('a');
    const stored = publish(before, 0, 40);
    const after = make('a');
    const loaded = after.load([...stored.reverse(), ...stored]);
    expect(loaded).toEqual({ places: before.size, problems: [] });
    expect(after.hash()).toBe(before.hash());
    expect(after.vector()).toEqual(before.vector());
    expect(after.view.canonicalBytes()).toEqual(before.view.canonicalBytes());
    expect(idsInDoc(after)).toEqual(before.ids());
    const next = make('b');
    publish(after, 40, 45);
    expect(next.receive(bytesOf(after.diff(next.vector()) as Uint8Array)).refused).toBeUndefined();
    expect(next.hash()).toBe(after.hash());
  });

  test('on damaged updates keeps the log up to the first gap, and reports the loss', () => {
    const stored = publish(make('a'), 0, 10);
    const damaged = stored.map((update, at) => (at === 6 ? update.subarray(0, 50) : update));
    const after = make('a');
    const loaded = after.load(damaged);
    expect(loaded.places).toBe(6);
    expect(loaded.problems).toHaveLength(2);
    expect(after.size).toBe(6);
  });

  test('skips an entry with a damaged id, and can still compute its hash', () => {
    const [first, second] = publish(make('a'), 0, 2) as [Uint8Array, Uint8Array];
    const structs = must(decodeUpdate(second));
    const damaged = encodeUpdate(
      structs.map((each) => ({ ...each, key: `g${each.key.slice(1)}` })),
    );
    const after = make('a');
    expect(after.load([first, damaged]).places).toBe(1);
    expect(after.hash()).toHaveLength(64);
  });

  test('from a snapshot gives the same replica', () => {
    const before = make('a');
    const many = Array.from({ length: 3000 }, (_, n) => grant(n));
    for (let left = true; left;) {
      const update = before.prepare(many);
      if (update !== undefined) before.receive(update);
      left = update !== undefined;
    }
    const parts = [...before.snapshot()];
    expect(parts.length).toBeGreaterThan(1);
    expect(parts.every((part) => part.length <= maxUpdateBytes)).toBe(true);
    const after = make('a');
    expect(after.load(parts)).toEqual({ places: 3000, problems: [] });
    expect([after.hash(), after.vector()]).toEqual([before.hash(), before.vector()]);
  });

  test('with nothing stored gives an empty replica', () => {
    expect(make('a').load([])).toEqual({ places: 0, problems: [] });
    expect([...make('a').snapshot()]).toEqual([]);
  });
});

test('for a partly accepted update, receive returns only the accepted part for storing', () => {
  const [before, a, b] = [make('a'), make('a'), make('b')];
  const [old] = publish(before, 0, 1);
  b.receive(old as Uint8Array);
  publish(a, 1, 3);
  const received = b.receive(bytesOf(a.diff(make('x').vector()) as Uint8Array));
  expect(received.refused?.code).toBe('taken');
  const kept = decodeUpdate(bytesOf(received.update as Uint8Array));
  expect(kept.ok && kept.value.map(({ clock }) => clock)).toEqual([1]);
});
