import { expect, it } from 'vitest';
import type { Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';

it('a requester that a donor refuses as rolled back reads its register again before it raises the alarm', () => {
  const cluster = new TestCluster([...'abc']);
  const node = cluster.node('b');
  const message: Message = {
    type: 'refusal',
    pool: 'default',
    reason: 'rolled-back',
    message: '',
    hint: { left: 0, better: [] },
    acknowledged: (node.estate.in.a ?? 0) + 1,
  };
  cluster.apply('b', { type: 'message', from: 'a', message });
  expect(node.alarms).toEqual([]);
  expect(node.receive('a', message)).toContain('alarm rolled-back');
});
