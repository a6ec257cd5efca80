// Requested addresses on three agents: dual stack, with single-address and larger blocks, through the plugin and the library.
import { must } from '@hedgerow/core';
import { afterAll, expect, it } from 'vitest';
import { openAllocator } from '../../packages/node-agent/src/containers/allocator/index.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { callCni } from '../support/cni.ts';
import { createNodes, formCluster, startReady, untilGuarded } from '../support/processCluster.ts';
import { hedgerowIpam, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());

const pools = ['default', 'six'];
/** Long, so that the answer on a busy machine is the same. */
const waitMs = 60_000;

/** The addresses that the plugin answers, or its message. */
async function call(
  verb: 'ADD' | 'DEL',
  { place }: TestNode,
  ips: readonly string[],
  wait = waitMs,
): Promise<string> {
  const ipam = { type: 'hedgerow-ipam', runDir: place.runDir, pools, waitMs: wait };
  const config = { cniVersion: '1.1.0', name: 'lan', ipam, args: { cni: { ips } } };
  const containerId = `c${ips[0]}`;
  const { answer } = await callCni({ plugin: hedgerowIpam, verb, containerId, config });
  return answer?.ips?.map(({ address }) => address.split('/')[0]).join() ?? answer?.msg ?? '';
}

const untilRefused = (node: TestNode, ips: readonly string[], why: RegExp) =>
  until(`the refusal matches ${why}`, async () => why.test(await call('ADD', node, ips, 700)));

it('a node obtains a free requested address from any owner, even a hung one, and explains each refusal', async () => {
  const nodes = await createNodes(cleanup, ['a', 'b', 'c']);
  const [a, b, c] = nodes;
  const specs = [
    'default=192.0.2.0/24,block=32,range=192.0.2.200-192.0.2.250,static=192.0.2.128/28,rest=1h',
    'six=fd97::/112,block=124,range=fd97::8000/113,static=fd97::100/120,rest=1h',
  ];
  const { started: agents } = await formCluster(nodes, specs, startReady);
  await untilGuarded(agents);

  const moving = ['192.0.2.130', 'fd97::111'];
  expect(await call('ADD', b, moving)).toBe(moving.join());
  await untilRefused(c, moving, /host b: .* a container there uses the address/);
  await call('DEL', b, moving);
  await untilRefused(c, moving, /host b: .* cooldown ends in 3\d{3} s/);
  expect(await call('ADD', b, moving)).toBe(moving.join());
  await call('DEL', b, moving);
  const waiting = call('ADD', c, moving);
  for (const pool of pools) await a.json('pool', 'set', pool, 'rest=0s');
  expect(await waiting).toBe(moving.join());

  const founders = ['192.0.2.131', 'fd97::121'];
  expect(await call('ADD', a, founders)).toBe(founders.join());
  const { pid } = agents[0] as AgentProcess;
  process.kill(pid, 'SIGSTOP');
  try {
    const unused = ['192.0.2.132', 'fd97::131'];
    expect(await call('ADD', b, unused)).toBe(unused.join());
    const allocator = must(openAllocator({ network: 'lib', runDir: c.place.runDir }));
    const requested = ['192.0.2.133', 'fd97::141'];
    const got = must(await allocator.allocate({ attachment: 'x', pools, requested, waitMs }));
    expect(got.map(({ address }) => address)).toEqual(requested);
    await untilRefused(b, founders, /host a: .* unreachable, and a container there may still use/);
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  await untilRefused(a, ['192.0.2.132', 'fd97::131'], /host b: .* a container there uses/);
});
