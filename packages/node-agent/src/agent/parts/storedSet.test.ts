import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { must, refuse } from '@hedgerow/core';
import { signMember } from '@hedgerow/core/entries';
import { expect, it, onTestFinished } from 'vitest';
import { signerOf, verify } from '../../keys/index.ts';
import { openState, type Store } from '../../store/index.ts';
import { initCluster, storedGenesis } from '../birth/index.ts';
import { silent } from '../contract/index.ts';
import { CheckedVotes } from './checkedVotes.ts';
import { openSet } from './storedSet.ts';

it('a set that is loaded in parts has every entry on disk alone, compacted or not', () => {
  const stateDir = mkdtempSync(`${tmpdir()}/hedgerow-set-`);
  must(initCluster({ stateDir, cluster: 'test', pools: ['pods=10.9.0.0/16'] }));
  const state = must(openState(stateDir));
  onTestFinished(() => {
    state.store.close();
    rmSync(stateDir, { recursive: true });
  });
  const { store, key } = state;
  const { network } = store.identity;
  const genesis = storedGenesis(store.identity.genesis, network);
  const start = (on: Store) =>
    must(openSet({ ...state, store: on }, genesis, new CheckedVotes(verify, on, silent), silent))
      .replica;
  const first = start(store);
  const said = {
    network,
    member: key.member,
    name: 'a',
    zone: '',
    store: 's',
    nodeAddresses: [],
    dial: [],
  };
  const updates = Array.from({ length: 1100 }, (_, at) => {
    const update = first.prepare([
      signMember(signerOf(key), { ...said, sequence: at + 1 }),
    ]) as Uint8Array;
    first.receive(update);
    return update;
  });
  must(store.appendUpdates(updates));
  must(store.persistCheckpoint(Uint8Array.of(1)));
  const full: Store = { ...store, compact: () => refuse('storage-full', 'no room') };
  const areCompacted = [full, store, store].map((on) => {
    const again = start(on);
    expect(again.doc.getMap('entries').size).toBe(0);
    expect(Buffer.concat([...again.snapshot()]).equals(Buffer.concat([...first.snapshot()]))).toBe(
      true,
    );
    return must(store.loadUpdates()).length < 100;
  });
  expect(areCompacted).toEqual([false, true, true]);
});
