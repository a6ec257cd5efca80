import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { must, refuse } from '@hedgerow/core';
import { buildCheckpoint, type CheckpointBase } from '@hedgerow/core/internal/checkpoint';
import { signMember } from '@hedgerow/core/internal/entries';
import { adoptCheckpoint, computeBaseAt, currentCut } from '@hedgerow/core/internal/replica';
import { expect, it, onTestFinished } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import { signerOf, verify } from '../identity/keys/index.ts';
import { initCluster } from '../setup/initCluster.ts';
import { openState, type Store } from '../store/index.ts';
import { VerifiedVoteCache } from './checkedVotes.ts';
import { openReplicatedSet, storedGenesis } from './storedSet.ts';

it('a set is loaded from its checkpoint and the later entries, compacted or not', () => {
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
    must(
      openReplicatedSet(
        { store: on, signer: signerOf(key), verify },
        genesis,
        new VerifiedVoteCache(verify, on, silentLog),
        silentLog,
      ),
    ).replica;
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
  let sequence = 0;
  const publish = (count: number): void => {
    const updates = Array.from({ length: count }, () => {
      sequence += 1;
      const update = first.prepare([
        signMember(signerOf(key), { ...said, sequence }),
      ]) as Uint8Array;
      first.receive(update);
      return update;
    });
    must(store.appendUpdates(updates));
  };
  publish(200);
  const checkpoint = buildCheckpoint(
    computeBaseAt(first, currentCut(first)) as CheckpointBase,
    1,
    new Map(),
  );
  publish(200);
  const last = signMember(signerOf(key), { ...said, sequence: sequence + 1 });
  const carried = first.prepare([last]) as Uint8Array;
  first.abandon();
  must(store.persistCheckpoint(checkpoint.bytes, carried));
  adoptCheckpoint(first, checkpoint);
  first.receive(carried);
  expect(first.size).toBe(202);
  const full: Store = { ...store, compact: () => refuse('storage-full', 'no room') };
  const areCompacted = [full, store, store].map((on) => {
    const again = start(on);
    expect([again.checkpoint?.id, again.mark()]).toEqual([checkpoint.id, first.mark()]);
    expect(again.doc.getMap('entries').size).toBe(0);
    expect(Buffer.concat([...again.snapshot()]).equals(Buffer.concat([...first.snapshot()]))).toBe(
      true,
    );
    return must(store.loadUpdates()).length < 100;
  });
  expect(areCompacted).toEqual([false, true, true]);
});
