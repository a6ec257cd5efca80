// How a node reacts to incoming entries.
import { expect, it } from 'vitest';
import { announcements, grantRecord } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { createPublisher } from '../reducer/testPublisher.ts';

it('a node stores new entries and emits events for them, and ignores a repeat', () => {
  const node = bootedNode({ member: 'b' });
  const update = createPublisher('c')(grantRecord('10.0.0.0/24', 'c'), ...announcements('c'));
  const effects = node.applyRaw({ type: 'gossip', from: 'c', update });
  const events = effects.flatMap((effect) => (effect.type === 'event' ? [effect.event.type] : []));
  expect(events).toEqual(['ownership', 'members']);
  expect(effects.map(({ type }) => type)).toContain('storeLater');
  expect(node.apply({ type: 'gossip', from: 'c', update })).toEqual([]);
});

it('a node synchronizes with the sender of an update whose earlier entries it lacks', () => {
  const node = bootedNode({ member: 'b' });
  node.connect('c');
  const publish = createPublisher('c');
  publish(...announcements('c'));
  const later = publish(grantRecord('10.0.0.0/24', 'c'));
  node.clock.nowMs += 1_000;
  expect(node.apply({ type: 'gossip', from: 'c', update: later })).toEqual(['c: syncVector']);
});
