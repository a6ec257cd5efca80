// The moving VM of docs/reference/pools.md, with real agents and the real plugin.
import { must } from '@hedgerow/core';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterEach, expect, it } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { callPod } from '../support/namedPods.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const page = openPage('reference/pools.md');
const wordsAfter = (text: string): readonly string[] => page.after(text).trim().split(' ').slice(1);
const { ipam } = JSON.parse(page.file('vms.json'));
const add = (node: TestNode, pod: string, waitMs = 20_000) =>
  callPod(node, 'ADD', pod, { ...ipam, waitMs });
const del = (node: TestNode, pod: string) => callPod(node, 'DEL', pod, ipam);
const [first, second, third] = [
  'virt-launcher-db-x7k2p',
  'virt-launcher-db-9wz4q',
  'virt-launcher-db-bb5cd',
];

it("a VM's sticky address follows it between nodes, or its ADD is refused with the reason", async () => {
  const home = createHome(cleanup);
  const alder = await createNode(cleanup, home, 'alder');
  const birch = await createNode(cleanup, home, 'birch');
  const token = await alder.init('default=10.76.0.0/22,block=28');
  let agent = alder.start();
  await agent.untilReady();
  await alder.json(...wordsAfter('Add a sticky pool of single-address blocks:'));
  await birch.join(token);
  const other = birch.start();
  await other.untilReady();
  const refusal = async (node: TestNode, pod: string, says: string): Promise<string> => {
    let said = '';
    await until(`the ADD is refused with "${says}"`, async () => {
      const { ok, answer } = await add(node, pod, 300);
      if (ok) await del(node, pod);
      said = `${answer?.code} ${answer?.msg}: ${answer?.details}`;
      return said.includes(says);
    });
    return said;
  };

  const address = addressOf(await add(alder, first));
  await until('birch knows the name', async () => {
    const { keptFor } = await birch.json<{ keptFor?: string }>('addr', 'show', address);
    return keptFor !== undefined;
  });
  expect(await refusal(alder, second, 'on this host still uses it')).toContain(`11 ${address}`);
  const moving = add(birch, second);
  await del(alder, first);
  expect(addressOf(await moving)).toBe(address);

  // Released, it is kept from other containers, and follows the name back.
  await del(birch, second);
  expect(addressOf(await add(birch, 'web-0'))).not.toBe(address);
  expect(addressOf(await add(alder, third))).toBe(address);
  await del(alder, third);
  expect(addressOf(await add(birch, first))).toBe(address);

  const allocatorOf = ({ place }: TestNode) =>
    must(openAllocator({ runDir: place.runDir, network: 'jobs' }));
  const wish = { attachment: 'one', pools: ipam.pools, stickyName: 'job', waitMs: 20_000 };
  const given = await allocatorOf(birch).allocate(wish);
  await until('alder knows the name', async () => {
    const shown =
      given.ok &&
      (await alder.json<{ keptFor?: string }>('addr', 'show', given.value[0]?.address ?? ''));
    return shown && shown.keptFor !== undefined;
  });
  allocatorOf(birch).release({ attachment: 'one' });
  expect(await allocatorOf(alder).allocate(wish)).toEqual(given);

  // Without its agent a node serves its own names, and does not give those of others another address.
  await agent.stop();
  allocatorOf(alder).release({ attachment: 'one' });
  expect(await allocatorOf(alder).allocate({ ...wish, attachment: 'two' })).toEqual(given);
  await refusal(alder, second, 'host birch');

  agent = alder.start();
  await agent.untilReady();
  await other.kill();
  await agent.stop();
  agent = alder.start();
  expect(await refusal(alder, second, 'host birch, is unreachable')).toContain(
    'forget it as `hedgerow doctor` says',
  );
  expect((await add(alder, 'web-1')).ok).toBe(true);

  const drop = [...wordsAfter('on any host:').slice(0, -1), address];
  expect(await alder.json(...drop)).toEqual({ address, pool: 'vms', wasInUse: true });
  expect(await alder.cli(...drop)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('does not follow a name'),
  });
  expect(addressOf(await add(alder, second))).not.toBe(address);
});
