import { expect, it } from 'vitest';
import { bootedNode } from '../reducer/testNode.ts';
import { queueIntent } from './queue.ts';

const commit = {
  kind: 'change',
  change: { kind: 'commit', pool: 'default', block: '10.0.0.64/26' },
} as const;

it('intents wait in the order in which they came, equal ones too', () => {
  const node = bootedNode();
  const publish = { kind: 'publish', entries: [] } as const;
  for (const intent of [commit, publish, commit]) queueIntent(node.turn(), intent);
  expect(node.queue).toEqual([commit, publish, commit]);
});

it('queued republish intents merge into one, without duplicate entries', () => {
  const node = bootedNode();
  queueIntent(node.turn(), { kind: 'republish', ids: ['1', '2'] });
  queueIntent(node.turn(), commit);
  queueIntent(node.turn(), { kind: 'republish', ids: ['2', '3'] });
  expect(node.queue).toEqual([{ kind: 'republish', ids: ['1', '2', '3'] }, commit]);
});
