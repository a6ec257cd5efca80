import { expect, it } from 'vitest';
import { remediesOf } from './remedies.ts';
import { announcements } from './testEntries.ts';
import { TestNode } from './testNode.ts';

const others = ['b', 'c', 'd', 'e', 'f', 'g'];

/** A node without guardians, two minutes after it restarted in a partial mesh. */
function restarted(connected: readonly string[]): TestNode {
  const tuning = { heartbeatMs: 10_000, meshUpTo: 4, neighbours: 2 };
  const node = new TestNode({ past: { bootNonce: 'start0' }, tuning });
  node.preload(...announcements('a', ...others));
  node.start();
  node.connect(...connected);
  for (let beat = 0; beat < 12; beat += 1) node.advance(tuning.heartbeatMs);
  return node;
}

it('the only survivor of a cluster too large for a full mesh advises a force-forget of all other members', () => {
  const { state, env } = restarted([]).turn();
  expect(state.booted).toBe(false);
  expect(remediesOf(state, env)).toEqual(
    ['check-others', 'reconnect', 'force-forget'].map((action) => ({ action, members: others })),
  );
});

it('a starting node that reaches one member does not dial all others', () => {
  const { state, env } = restarted(['b']).turn();
  expect(state.pendingDials.size).toBe(0);
  expect(remediesOf(state, env)).toEqual([]);
});
