// Entries whose bytes are on a disk, and not in the doc.
import { describe, expect, test } from 'vitest';
import { encodeStateVector } from 'yjs';
import { buildCheckpoint, type CheckpointBase } from '../checkpoint/index.ts';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { adoptCheckpoint, computeBaseAt, currentCut } from './checkpoints.ts';
import { freshLedger, network } from './fixtures.ts';
import { makeYjs as make, publishSamples as publish } from './testReplicas.ts';
import { bytesOf } from './types.ts';
import { createYjsReplica, type YjsReplica } from './yjsReplica.ts';

describe('an update that was stored', () => {
  const stored: Uint8Array[] = [];
  const signer = fakeSigner('b');
  const readAgain = (at: number): Uint8Array => stored[at] ?? new Uint8Array();
  const options = { network, signer, storeId: 's', verify: fakeVerify, readAgain };
  const shelving = (): YjsReplica => createYjsReplica({ ...options, ledger: freshLedger() });
  const inMemory = ({ doc }: YjsReplica): number =>
    [...doc.getMap<Uint8Array>('entries').values()].reduce((sum, each) => sum + each.length, 0);

  test('is freed from memory, and its entries can still be read and sent', () => {
    const source = make('a');
    const replica = shelving();
    for (const update of publish(source, 0, 40)) {
      replica.receive(update);
      replica.shelve(update, stored.push(update) - 1);
    }
    expect(inMemory(replica)).toBe(0);
    expect(replica.ids().map((id) => replica.get(id))).toEqual(
      source.ids().map((id) => source.get(id)),
    );
    const other = make('c');
    expect(other.receive(bytesOf(replica.diff(other.vector()) as Uint8Array)).added).toHaveLength(
      source.size,
    );
    expect(other.hash()).toBe(source.hash());
    expect(replica.receive(stored[0] as Uint8Array)).toMatchObject({ added: [] });
    expect(replica.receive(stored[0] as Uint8Array).refused).toBeUndefined();
    expect(replica.vector()).toEqual(source.vector());
  });

  // Each transaction of Yjs goes through all logs of its doc: among 5,000 members that was half of what an update cost.
  test('is removed from the Yjs document, in any order of storing, and later entries can still be appended', () => {
    const source = make('a');
    const updates = publish(source, 0, 9);
    const replica = shelving();
    for (const update of updates) replica.receive(update);
    const numbers = updates.map((update) => stored.push(update) - 1);
    const shelve = (at: number) => replica.shelve(updates[at] as Uint8Array, numbers[at] as number);
    const keyCount = () => replica.doc.getMap('entries').size;
    for (const at of [4, 0, 1, 8, 3, 6, 7, 5]) shelve(at);
    expect(keyCount()).toBe(1);
    shelve(2);
    expect(replica.doc.store.clients.size).toBe(0);
    for (const update of publish(source, 9, 11)) replica.receive(update);
    expect(keyCount()).toBe(2);
    expect(replica.vector()).toEqual(encodeStateVector(replica.doc));
    expect([...replica.snapshot()]).toEqual([...source.snapshot()]);
  });

  test('is loaded in any order without entering the Yjs document or keeping a reference to its buffer', () => {
    const source = make('a');
    const copies = publish(source, 0, 1200).map(
      (update) => [update.slice(), stored.push(update) - 1] as const,
    );
    const numbers = new Map<Uint8Array, number>(copies.reverse());
    const replica = shelving();
    const numberOf = (update: Uint8Array) => numbers.get(update) as number;
    const loaded = replica.load(numbers.keys(), { numberOf, release: (update) => update.fill(0) });
    expect(loaded).toEqual({ places: source.size, problems: [] });
    expect([...numbers.keys()].every((update) => update.every((byte) => byte === 0))).toBe(true);
    expect(replica.doc.store.clients.size).toBe(0);
    for (const update of publish(source, 1200, 1210)) replica.receive(update);
    expect([...replica.snapshot()]).toEqual([...source.snapshot()]);
  });

  test('stays in memory if the stored bytes differ, or the replica cannot read from disk', () => {
    const [update] = publish(make('a'), 0, 1) as [Uint8Array];
    const replica = shelving();
    replica.receive(update);
    replica.shelve(update.slice(0, -9), 0);
    const before = inMemory(replica);
    expect(before).toBeGreaterThan(0);
    const alone = make('d');
    alone.receive(update);
    alone.shelve(update, 0);
    expect(inMemory(alone)).toBe(before);
  });

  test('is not confused with an earlier update whose storage number it reuses after a checkpoint', () => {
    const replica = shelving();
    const source = make('a');
    const store = (from: number, to: number) => {
      for (const update of publish(source, from, to)) {
        replica.receive(update);
        replica.shelve(update, stored.push(update) - 1);
      }
    };
    stored.length = 0;
    store(0, 3);
    const checkpoint = buildCheckpoint(
      computeBaseAt(replica, currentCut(replica)) as CheckpointBase,
      1,
      new Map(),
    );
    for (const each of [source, replica]) adoptCheckpoint(each, checkpoint);
    expect([...replica.snapshot()]).toEqual([]);
    stored.length = 0;
    store(3, 6);
    expect([...replica.snapshot()]).toEqual([...source.snapshot()]);
  });

  test('and cannot be read back is not sent to peers, and causes no exception', () => {
    const replica = shelving();
    const updates = publish(make('a'), 0, 3);
    for (const update of updates) replica.receive(update);
    for (const update of updates) replica.shelve(update, 1_000_000);
    const [id = ''] = replica.ids();
    expect(replica.has(id)).toBe(true);
    expect(replica.get(id)).toBe(undefined);
    expect(replica.diff(make('d').vector())).toBe(undefined);
    expect(replica.republish([id])).toBe(undefined);
    expect(replica.taken().size).toBe(0);
    expect(replica.receive(updates[0] as Uint8Array)).toMatchObject({ added: [] });
  });
});
