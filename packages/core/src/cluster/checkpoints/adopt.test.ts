// A node takes a checkpoint whose cut lies beyond the end of its own log, because its clone has published more.

import { expect, it } from 'vitest';
import { buildCheckpoint, type CheckpointBase } from '../../checkpoint/index.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { signRevocation } from '../../entries/index.ts';
import { adoptCheckpoint, computeBaseAt, currentCut } from '../../replica/checkpoints.ts';
import type { Update } from '../../replica/types.ts';
import { announcements, founder, network } from '../reducer/testEntries.ts';
import { TestNode } from '../reducer/testNode.ts';
import { emptyReplica } from '../reducer/testSets.ts';
import { beginCheckpointAdoption } from './adopt.ts';

function cloned() {
  const clone = emptyReplica(founder);
  clone.receive(clone.prepare(announcements(...'abcdefgh')) as Update);
  const checkpoint = buildCheckpoint(
    computeBaseAt(clone, currentCut(clone)) as CheckpointBase,
    1,
    new Map(),
  );
  const node = new TestNode();
  node.start();
  const body = { name: 'a', zone: '', store: 'sa', nodeAddresses: [], dial: [] };
  node.applyRaw({ type: 'announce', body, level: 2 });
  node.isDiskSlow = true;
  return {
    node,
    checkpoint,
    revoke(member: string) {
      const entries = [signRevocation(fakeSigner(founder), { network, member, sequence: 1 })];
      return node.applyRaw({ type: 'membership', entries }).map(({ type }) => type);
    },
    /** Returns the write of the checkpoint, if it starts at once. */
    startTaking() {
      const turn = node.turn();
      beginCheckpointAdoption(turn, checkpoint, false);
      return turn.effects.find((effect) => effect.type === 'persistCheckpoint');
    },
  };
}

it('a node keeps a revocation that the checkpoint lacks, both when it adopts the checkpoint and after a crash', () => {
  const { node, checkpoint, revoke, startTaking } = cloned();
  revoke('b');
  node.store();
  const write = startTaking();
  node.applyRaw({ type: 'checkpointStored' });
  expect(node.replica.checkpoint).toBe(checkpoint);
  expect(node.replica.admissions.isRevoked('b')).toBe(true);

  const restarted = emptyReplica(founder);
  adoptCheckpoint(restarted, checkpoint);
  restarted.receive(write?.update as Update);
  expect(restarted.mark()).toBe(node.replica.mark());
});

it('a node asks the shell to store the entries that an adopted checkpoint lacks', () => {
  const { node, revoke, startTaking } = cloned();
  revoke('b');
  node.store();
  const update = startTaking()?.update;
  expect(node.applyRaw({ type: 'checkpointStored' })).toContainEqual({
    type: 'storeLater',
    update,
  });
});

it('a node keeps a revocation that is being stored while it adopts a checkpoint', () => {
  const { node, checkpoint, revoke, startTaking } = cloned();
  revoke('b');
  expect(startTaking()).toBeUndefined();
  node.store();
  node.store();
  expect(node.replica.checkpoint).toBe(checkpoint);
  expect(node.replica.admissions.isRevoked('b')).toBe(true);
});

it.each([{}, { failure: 'disk full' }])(
  'a node delays publishing new entries until its checkpoint write has succeeded or failed: %o',
  (result) => {
    const { node, revoke, startTaking } = cloned();
    startTaking();
    expect(revoke('b')).not.toContain('persist');
    node.applyRaw({ type: 'checkpointStored', ...result });
    node.store();
    expect(node.replica.admissions.isRevoked('b')).toBe(true);
  },
);
