import { ok } from '@hedgerow/core';
import { expect, test } from 'vitest';
import type { KubernetesClient } from '../client/index.ts';
import { clearNetworkUnavailable, type Finding, writeConditions } from './conditions.ts';
import { clientOf, viewOf } from './testCluster.ts';

test('NetworkUnavailable is cleared only where it is set and the network works, and leaves HedgerowProblem alone', async () => {
  const paths: string[] = [];
  const client: KubernetesClient = {
    ...clientOf({ uids: [] }),
    request: async <T>(_: string, path: string) => ok(paths.push(path) as T),
  };
  const all = [...viewOf([], ['a', 'b', 'c', 'd', 'e']).nodes];
  const nodes = new Map(
    all.map(([name, node]) => [name, { ...node, isNetworkUnavailable: name !== 'a' }]),
  );
  const verdicts = new Map<string, Finding | 'healthy'>([
    ['a', 'healthy'],
    ['b', 'healthy'],
    ['c', { code: 'no-route', message: '' }],
    ['e', { code: 'pods-waiting', message: '', isDoubt: true }],
  ]);
  await clearNetworkUnavailable(client, verdicts, nodes);
  const cleared = paths.splice(0);
  expect(cleared).toEqual(
    ['b', 'e'].map((name) => expect.stringContaining(`/nodes/${name}/status`)),
  );
  await writeConditions(client, new Map(), verdicts, nodes);
  // With the same field manager, each write would remove the other's condition.
  expect(paths).toContainEqual(expect.stringContaining('/nodes/b/status'));
  expect(paths).not.toContain(cleared[0]);
});
