// What a node keeps of a pool whose name was removed and added again.
import { expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signAddition } from '../../entries/index.ts';
import type { Pool } from '../../pool/types.ts';
import { bindingsOf } from '../names/index.ts';
import { announcements, founder, network } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';

const vms = { name: 'vms', prefix: '10.9.0.0/24', blockLength: 32, subnet: 'pool' } as const;

it('the sticky names of a removed pool do not return with its name, even from a peer that was off', () => {
  const node = bootedNode();
  const request = (pool: Pool): void => {
    const sequence = node.turn().env.replica.pools.nextSequence(pool);
    node.receiveGossip(signAddition(fakeSigner(founder), { network, sequence, pool }));
    node.advance(1_000);
  };
  const binding = { pool: 'vms', prefix: '10.9.0.7/32', version: 3, key: 'db', sinceMs: 1 };
  const bindingsAfterGossip = () => {
    node.receive('b', { type: 'names', bindings: [binding] });
    return bindingsOf(node.turn().state);
  };
  request({ ...vms, stickyMs: 60_000, disabled: true });
  node.receiveGossip(...announcements('b'));
  node.connect('b');
  expect(bindingsAfterGossip()).toEqual([binding]);
  request({ ...vms, epoch: 1 });
  request({ ...vms, stickyMs: 60_000, disabled: true, epoch: 2 });
  expect(node.pools.at(-1)).toMatchObject({ epoch: 2 });
  expect(bindingsAfterGossip()).toEqual([]);
});
