import { expect, test } from 'vitest';
import type { CommandContext } from '../../cli/commands/types.ts';
import { testPools } from '../../network/testKernel.ts';
import { clientOf } from '../nodeLifecycle/testCluster.ts';
import { checkClusterAddresses, clusterAddressWarning } from './clusterAddresses.ts';

/** The Nodes have the addresses 192.0.2.1 and 192.0.2.2. */
const client = clientOf({ uids: ['a', 'b'] });
const context = {
  io: { env: { KUBERNETES_SERVICE_HOST: '10.244.0.1' } },
} as unknown as CommandContext;
const check = (spec: string) => checkClusterAddresses(context, client, testPools(spec));

test.each([
  ['pods=192.0.0.0/16', '192.0.2.1, the address of the Node a'],
  ['pods=192.0.0.0/16,exclude=192.0.2.1', '192.0.2.2, the address of the Node b'],
  ['pods=10.240.0.0/12', '10.244.0.1, the address of the Kubernetes API'],
  ['pods=10.244.0.0/16', '10.244.0.1, the address of the Kubernetes API'],
  ['pods=192.0.2.0/24,exclude=192.0.2.2', '192.0.2.1, the address of the Node a'],
])('refuses %s, and advises a pool that passes', async (spec, cause) => {
  const result = await check(spec);
  const message = result.ok ? '' : result.error.message;
  expect(message).toContain(cause);
  expect((await check(`pods=${/such as (\S+)\./.exec(message)?.[1]}`)).ok).toBe(true);
  expect(await clusterAddressWarning(context, client, testPools(spec))).toContain(cause);
});

test.each(['lan=192.0.2.0/24,routes=none', 'pods=192.0.0.0/16,exclude=192.0.2.0/24'])(
  'accepts %s',
  async (spec) => expect((await check(spec)).ok).toBe(true),
);
