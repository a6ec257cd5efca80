import { ok } from '@hedgerow/core';
import { expect, test } from 'vitest';
import type { KubernetesClient } from '../client/index.ts';
import { createAddressAdoption } from './lateAddresses.ts';
import { clientOf, viewOf } from './testCluster.ts';

const [internal, external] = ['10.0.0.2', '203.0.113.2'];
const fromKubernetes = { valueFrom: { fieldRef: {} } };

/** Returns the pods that three rounds delete, after a first one in which the Node had no address. */
async function deletedPods(announced: string[], variable: object): Promise<readonly string[]> {
  const deleted: string[] = [];
  const pod = {
    metadata: { name: 'agent-a' },
    spec: { containers: [{ env: [{ name: 'HEDGEROW_NODE_ADDRESS', ...variable }] }] },
    status: { phase: 'Running', hostIPs: [{ ip: internal }] },
  };
  const client: KubernetesClient = {
    ...clientOf({ uids: [] }),
    async request<T>(method: string, path: string) {
      if (method === 'DELETE') deleted.push(path);
      return ok({ items: [pod] } as T);
    },
  };
  const adopt = createAddressAdoption(client, async () =>
    ok([{ name: 'a', state: 'here', nodeAddresses: announced }]),
  );
  const { nodes } = viewOf([], ['a']);
  await adopt(nodes);
  expect(deleted).toEqual([]);
  const addresses = [internal, external];
  const withAddresses = new Map([...nodes].map(([name, node]) => [name, { ...node, addresses }]));
  for (let round = 0; round < 3; round += 1) await adopt(withAddresses);
  return deleted;
}

test.each([[[external]], [[external, internal]]])(
  'restarts an agent that guessed %j once its Node has an address, and only once',
  async (announced) => {
    expect(await deletedPods(announced, fromKubernetes)).toEqual([
      '/api/v1/namespaces/hedgerow/pods/agent-a',
    ]);
  },
);

test("spares an agent that has the Node's address, or one that the user chose", async () => {
  expect(await deletedPods([internal], fromKubernetes)).toEqual([]);
  expect(await deletedPods([external], { value: external })).toEqual([]);
});
